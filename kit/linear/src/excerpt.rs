//! Excerpts of long values, around the byte at which they differ from others.

use std::borrow::Cow;

/// The number of bytes shown before the point of interest.
const BYTES_BEFORE: usize = 24;
const BYTES_AFTER: usize = 40;

/// The length up to which a value is shown in full.
const MAX_UNABRIDGED_BYTES: usize = 72;

/// Quotes a value. If the value is long, shows only the bytes around `point`, and says how many
/// bytes are omitted.
pub(crate) fn excerpt(value: &[u8], point: usize) -> String {
    if value.len() <= MAX_UNABRIDGED_BYTES {
        return quoted(value);
    }
    let point = point.min(value.len());
    let from = floor_char_boundary(
        value,
        point.saturating_sub(
            BYTES_BEFORE.max(MAX_UNABRIDGED_BYTES - (value.len() - point).min(BYTES_AFTER)),
        ),
    );
    let to = floor_char_boundary(value, (point + BYTES_AFTER).min(value.len()));
    let (before, after) = (from, value.len() - to);
    let mut text = String::new();
    if before > 0 {
        text += &format!("({before} bytes)..");
    }
    text += &quoted(&value[from..to]);
    if after > 0 {
        text += &format!("..({after} bytes)");
    }
    text
}

/// The maximum number of characters that the viewer shows of a state.
const MAX_TAIL_CHARS: usize = 60;

/// Returns the end of a value, because that is the part that changed last.
pub(crate) fn tail(value: &str) -> Cow<'_, str> {
    match value.char_indices().rev().nth(MAX_TAIL_CHARS - 1) {
        None | Some((0, _)) => Cow::Borrowed(value),
        Some((from, first)) => Cow::Owned(format!("…{}", &value[from + first.len_utf8()..])),
    }
}

fn quoted(bytes: &[u8]) -> String {
    format!("{:?}", String::from_utf8_lossy(bytes))
}

/// Moves `at` back to the nearest start of a character.
fn floor_char_boundary(value: &[u8], mut at: usize) -> usize {
    while at > 0 && at < value.len() && value[at] & 0xC0 == 0x80 {
        at -= 1;
    }
    at
}

#[cfg(test)]
mod tests;
