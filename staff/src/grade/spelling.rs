//! Turns the bytes of a file's name into text. Archives from Windows may use a local encoding, such
//! as GBK, without saying which. The bytes of such a name become `%D5%C5`, so names stay distinct.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

/// The bytes from 0x80 in code page 437, the default of zip, up to its last Latin letter but `ß`.
const LATIN: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑ";

pub fn on_disk(name: &OsStr) -> String {
    text(name.as_bytes())
}

/// Returns a name as text without control characters.
pub fn text(name: &[u8]) -> String {
    if let Some(text) = str::from_utf8(name).ok().filter(|it| !it.contains(char::is_control)) {
        return text.to_owned();
    }
    let escaped = |byte: &u8| match byte {
        b' '..=b'~' if *byte != b'\\' => char::from(*byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    name.iter().map(escaped).collect()
}

/// Returns a name in a zip as text. Code page 437 counts only if it gives Latin letters.
pub fn in_zip(name: &[u8]) -> String {
    let latin = |byte: &u8| match byte {
        b' '..=b'~' if *byte != b'\\' => Some(char::from(*byte)),
        0xe1 => Some('ß'),
        _ => LATIN.chars().nth(usize::from(byte.checked_sub(0x80)?)),
    };
    let decoded: Option<String> = name.iter().map(latin).collect();
    decoded.filter(|_| str::from_utf8(name).is_err()).unwrap_or_else(|| text(name))
}

/// Whether a name contains a byte that could not be decoded.
pub fn is_escaped(name: &str) -> bool {
    let is_byte =
        |it: &[u8]| matches!(it, [b'%', b'8' | b'9' | b'A'..=b'F', b'0'..=b'9' | b'A'..=b'F']);
    name.as_bytes().windows(3).any(is_byte)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_decoded_or_escaped() {
        for (name, expected) in [
            ("张三 100%".as_bytes(), "张三 100%"),
            (b"Jos\x82 M\x81ller \xa5 \xe1", "José Müller Ñ ß"),
            (b"\xd5\xc5\xc8\xfd_101", "%D5%C5%C8%FD_101"),
            (b"eve\x1b[2J", "eve%1B[2J"),
        ] {
            assert_eq!(in_zip(name), expected);
            assert_eq!(is_escaped(expected), expected.starts_with('%'));
        }
    }
}
