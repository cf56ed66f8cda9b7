//! Checks that a value contains every element that clients appended, once and in order.
//!
//! A value made only by appends is a sequence of elements, so a single pass from left to right is
//! enough. The course searches the whole value for each element instead. That takes quadratic time,
//! and misses text that no client appended.

use crate::cluster::Cluster;
use harness::{CauseId, CheckFailure};
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// Values of up to this many bytes are shown in full.
const SHOWN_IN_FULL_BYTES: usize = 40;

/// The result of a get shows this many of the value's last characters.
const SHOWN_END_CHARS: usize = 16;

/// An excerpt of a longer value shows this many bytes before and after the position in question.
const EXCERPT_BYTES_BEFORE: usize = 12;
const EXCERPT_BYTES_AFTER: usize = 20;

/// A failure's cause quotes this many characters of a value that is too long.
const SURPLUS_CHARS: usize = 40;

/// The text that client `client` appends as its element `number`, counted from 0.
pub fn element(client: usize, number: usize) -> String {
    format!("x {client} {number} y")
}

struct AppendError {
    property: CauseId,
    what: String,
    /// The element in question, with its name in the failure's cause.
    element: Option<(&'static str, String)>,
}

impl Cluster {
    /// Checks that the key's value contains every element that was appended. `appended` pairs each
    /// client with the number of elements that it appended.
    #[track_caller]
    pub fn check_appends(
        &self,
        key: &str,
        value: &str,
        appended: impl IntoIterator<Item = (usize, usize)>,
    ) {
        if let Err(AppendError { property, what, element }) = check_appends(value, appended) {
            let length = value.len();
            let what = format!("key {key:?} has a value of {length} bytes, and {what}");
            self.shared.fail_at_read(key, CheckFailure::new(property, what).with_value(element));
        }
    }
}

/// For each client, the number of the element that is due next, and how many elements it appended.
type ElementCounts = BTreeMap<usize, (usize, usize)>;

/// Checks that the value consists of these clients' elements, each once and in the order of their
/// numbers.
fn check_appends(
    value: &str,
    appended: impl IntoIterator<Item = (usize, usize)>,
) -> Result<(), AppendError> {
    let counts = appended.into_iter();
    let mut progress: ElementCounts = counts.map(|(client, count)| (client, (0, count))).collect();
    let mut place = 0;
    while place < value.len() {
        place += take_element(value, place, &mut progress)?;
    }
    // The value has ended, so any element that is still due is missing.
    let missing = progress.iter().find(|(_, (next, count))| next < count);
    let Some((client, (next, _))) = missing else { return Ok(()) };
    let missing = element(*client, *next);
    let what = format!("the append of {missing:?} is missing");
    Err(AppendError {
        property: CauseId::ReadsLastWrite,
        what,
        element: Some(("missing_append", missing)),
    })
}

/// Reads the element at `place`. Returns its length in bytes.
fn take_element(
    value: &str,
    place: usize,
    progress: &mut ElementCounts,
) -> Result<usize, AppendError> {
    let wrong = |what| AppendError { property: CauseId::AppendsOnceInOrder, what, element: None };
    let foreign = || {
        let excerpt = excerpt(value, place);
        wrong(format!("no client appended the text at byte {place}: {excerpt}"))
    };
    // Only whole elements precede `place`, so it is a character boundary.
    let rest = &value[place..];
    let (client, number) = read_element(rest).ok_or_else(foreign)?;
    let (next, count) = progress.get_mut(&client).ok_or_else(foreign)?;
    let (found, due) = (element(client, number), element(client, *next));
    match number.cmp(next) {
        _ if number >= *count => Err(foreign()),
        Ordering::Equal => {
            *next += 1;
            Ok(found.len())
        }
        Ordering::Less => {
            let what = format!(
                "the append of {found:?} was applied twice, the second time at byte {place}"
            );
            Err(AppendError { element: Some(("repeated_append", found)), ..wrong(what) })
        }
        // The element that is due appears later in the value, or not at all.
        Ordering::Greater if rest.contains(&due) => Err(wrong(format!(
            "appends are out of order: {found:?} is at byte {place}, before {due:?}"
        ))),
        Ordering::Greater => {
            let what = format!("the append of {due:?} is missing");
            Err(AppendError { element: Some(("missing_append", due)), ..wrong(what) })
        }
    }
}

/// Parses the element at the start of the text. Returns its client and its number.
fn read_element(text: &str) -> Option<(usize, usize)> {
    let (client, rest) = text.strip_prefix("x ")?.split_once(' ')?;
    let (number, _) = rest.split_once(" y")?;
    let (client, number) = (client.parse().ok()?, number.parse().ok()?);
    // Parsing also accepts numbers that clients never write, such as `+1` or `01`.
    text.starts_with(&element(client, number)).then_some((client, number))
}

/// Returns a short value in full. Of a longer one, returns the latest appends and the length.
pub(crate) fn describe_value(value: &str) -> String {
    match value.char_indices().nth_back(SHOWN_END_CHARS - 1) {
        Some((start @ 1.., _)) => format!("..{:?} ({} bytes)", &value[start..], value.len()),
        _ => format!("{value:?}"),
    }
}

/// Describes in one line how two values differ, no matter how long they are.
pub(crate) fn describe_difference(expected: &str, found: &str) -> String {
    if expected.len() <= SHOWN_IN_FULL_BYTES && found.len() <= SHOWN_IN_FULL_BYTES {
        return format!("got {found:?}, expected {expected:?}");
    }
    let pairs = expected.bytes().zip(found.bytes());
    let same = pairs.take_while(|(one, other)| one == other).count();
    let (lacks, has) = (excerpt(expected, same), excerpt(found, same));
    let (long, longer) = (expected.len(), found.len());
    format!(
        "got {longer} bytes, expected {long}; they differ from byte {same} on: got {has}, \
         expected {lacks}"
    )
}

/// Returns the position in `expected` of a write that `found` lacks, or that it repeats. For a
/// repetition, this is only a guess, for programs that read results. Reports use [`surplus`].
pub(crate) fn spoiled_byte(expected: &str, found: &str) -> Option<usize> {
    let same = expected.bytes().zip(found.bytes()).take_while(|(one, other)| one == other).count();
    if found.len() <= expected.len() {
        return Some(same).filter(|same| *same > 0);
    }
    // Writes may begin alike, so the values may part in the middle of the repetition.
    let (before, after) = found.as_bytes().split_at(same);
    (0..same.saturating_sub(2)).rfind(|start| after.starts_with(&before[*start..]))
}

/// If `found` is longer than `expected`, returns the byte at which they part, and the text there.
pub(crate) fn surplus(expected: &str, found: &str) -> Option<(usize, String)> {
    let pairs = expected.chars().zip(found.chars());
    let common = pairs.take_while(|(one, other)| one == other);
    let same: usize = common.map(|(one, _)| one.len_utf8()).sum();
    let text = found[same..].chars().take(SURPLUS_CHARS).collect();
    (found.len() > expected.len()).then_some((same, text))
}

/// A few characters around this position, in quotes.
fn excerpt(text: &str, place: usize) -> String {
    let (start, end) =
        (place.saturating_sub(EXCERPT_BYTES_BEFORE), (place + EXCERPT_BYTES_AFTER).min(text.len()));
    let piece = String::from_utf8_lossy(&text.as_bytes()[start.min(end)..end]);
    let (before, after) = (ellipsis_if(start > 0), ellipsis_if(end < text.len()));
    format!("\"{before}{}{after}\"", piece.escape_debug())
}

fn ellipsis_if(cut: bool) -> &'static str {
    if cut { "..." } else { "" }
}

#[cfg(test)]
mod tests;
