//! Decodes a file to text, in the encodings that editors and other systems use.

use super::Malformed;
use super::log::LogEvent;
use std::borrow::Cow;
use std::char::REPLACEMENT_CHARACTER;

/// The first bytes of compressed files, each with the command that prints the contents.
const COMPRESSORS: [(&[u8], &str); 5] = [
    (b"\x1F\x8B", "gzip -dc"),
    (b"BZh91AY", "bzip2 -dc"),
    (b"\xFD7zXZ", "xz -dc"),
    (b"\x28\xB5\x2F\xFD", "zstd -dc"),
    (b"PK\x03\x04", "unzip -p"),
];

/// Decodes UTF-8 or UTF-16, with or without a byte order mark. Bytes that are not UTF-8 become
/// U+FFFD, and the second result then describes the first of them.
#[inline]
pub(super) fn decode(bytes: &[u8]) -> Result<(Cow<'_, str>, Option<Malformed>), Malformed> {
    if let Some((_, program)) = COMPRESSORS.iter().find(|(start, _)| bytes.starts_with(start)) {
        let problem = format!(
            "the file is compressed: unpack it, as in `{program} FILE | cargo lab linear -`"
        );
        return Err(Malformed::at(1, problem));
    }
    let mut damage = None;
    let text = match bytes {
        [0xFF, 0xFE, rest @ ..] => decode_utf_16(rest, u16::from_le_bytes)?,
        [0xFE, 0xFF, rest @ ..] => decode_utf_16(rest, u16::from_be_bytes)?,
        // A history begins with an ASCII character, so the position of the zero byte shows the byte
        // order.
        [first, 0, ..] if *first != 0 => decode_utf_16(bytes, u16::from_le_bytes)?,
        [0, second, ..] if *second != 0 => decode_utf_16(bytes, u16::from_be_bytes)?,
        _ => {
            let bytes = bytes.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(bytes);
            decode_utf_8(bytes).unwrap_or_else(|malformed| {
                damage = Some(malformed);
                String::from_utf8_lossy(bytes)
            })
        }
    };
    let has_old_line_ends = text.contains('\r') && !text.contains('\n');
    Ok((if has_old_line_ends { Cow::Owned(text.replace('\r', "\n")) } else { text }, damage))
}

/// Refuses an operation in which [`decode`] has replaced bytes, because different values would then
/// look equal. Replaced bytes do no harm in errors, in other messages or in a nemesis's events.
#[inline]
pub(super) fn reject_undecodable_operations(entries: &[LogEvent<'_>]) -> Result<(), Malformed> {
    let is_replaced = |entry: &&LogEvent<'_>| {
        let mut values = entry.key.iter().chain([&entry.value]);
        let is_used = entry.process.parse::<u64>().is_ok()
            && matches!(entry.outcome.trim_start_matches(':'), "invoke" | "ok");
        entry.process.contains(REPLACEMENT_CHARACTER)
            || is_used && values.any(|value| value.to_string().contains(REPLACEMENT_CHARACTER))
    };
    let problem = "a byte of this operation is not UTF-8: save the file as UTF-8";
    entries.iter().find(is_replaced).map_or(Ok(()), |entry| Err(Malformed::at(entry.line, problem)))
}

#[inline]
fn decode_utf_8(bytes: &[u8]) -> Result<Cow<'_, str>, Malformed> {
    std::str::from_utf8(bytes).map(Cow::Borrowed).map_err(|error| {
        let before = &bytes[..error.valid_up_to()];
        let line = 1 + before.iter().filter(|&&byte| byte == b'\n').count() as u64;
        let byte = bytes[error.valid_up_to()];
        let problem = format!("byte 0x{byte:02X} is not UTF-8: save the file as UTF-8");
        Malformed::at(line, problem)
    })
}

#[inline]
fn decode_utf_16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<Cow<'static, str>, Malformed> {
    let units = bytes.chunks_exact(2).map(|pair| unit([pair[0], pair[1]]));
    let mut text = String::with_capacity(bytes.len() / 2);
    for decoded in char::decode_utf16(units) {
        text.push(decoded.map_err(|_| {
            let line = 1 + text.matches('\n').count() as u64;
            Malformed::at(line, "this is not UTF-16: save the file as UTF-8")
        })?);
    }
    Ok(Cow::Owned(text))
}
