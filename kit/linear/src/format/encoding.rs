//! Decodes a file to text.

use super::Malformed;
use super::log::LogEvent;
use encoding_rs::UTF_8;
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

/// Decodes UTF-8, or UTF-16 with a byte order mark. Other bytes become U+FFFD, and the second
/// result then describes the first of them.
#[inline]
pub(super) fn decode(bytes: &[u8]) -> Result<(Cow<'_, str>, Option<Malformed>), Malformed> {
    if let Some((_, program)) = COMPRESSORS.iter().find(|(start, _)| bytes.starts_with(start)) {
        let problem = format!(
            "the file is compressed: unpack it, as in `{program} FILE | cargo lab linear -`"
        );
        return Err(Malformed::at(1, problem));
    }
    let (mut text, encoding, is_damaged) = UTF_8.decode(bytes);
    if text.chars().take(2).any(|character| character == '\0') {
        let problem = "the file is binary, or UTF-16 without a byte order mark: save it as UTF-8";
        return Err(Malformed::at(1, problem));
    }
    if text.contains('\r') && !text.contains('\n') {
        text = Cow::Owned(text.replace('\r', "\n"));
    }
    let damage = is_damaged.then(|| {
        let before = text.lines().take_while(|line| !line.contains(REPLACEMENT_CHARACTER));
        let problem = format!("a byte is not {}: save the file as UTF-8", encoding.name());
        Malformed::at(before.count() as u64 + 1, problem)
    });
    Ok((text, damage))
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
