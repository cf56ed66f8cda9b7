//! Turns the bytes of a file's name into text. Archives from Windows may use a local encoding, such
//! as GBK, without saying which. The bytes of such a name become `%D5%C5`, so names stay distinct.
//! The names of students are then read as GBK, if the whole class looks like it.

use encoding_rs::GBK;
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

/// The bytes from 0x80 in code page 437, the default of zip, up to its last Latin letter but `ß`.
const CP437_LATIN_LETTERS: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑ";

pub fn decode_os_name(name: &OsStr) -> String {
    decode_or_escape(name.as_bytes())
}

/// Returns a name as text without control characters.
pub fn decode_or_escape(name: &[u8]) -> String {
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
pub fn decode_zip_name(name: &[u8]) -> String {
    let latin = |byte: &u8| match byte {
        b' '..=b'~' if *byte != b'\\' => Some(char::from(*byte)),
        0xe1 => Some('ß'),
        _ => CP437_LATIN_LETTERS.chars().nth(usize::from(byte.checked_sub(0x80)?)),
    };
    let decoded: Option<String> = name.iter().map(latin).collect();
    decoded.filter(|_| str::from_utf8(name).is_err()).unwrap_or_else(|| decode_or_escape(name))
}

/// Decodes the names of a class as GBK, if that gives distinct Chinese names. Returns a notice if
/// any name is not UTF-8, because other encodings can look like GBK.
pub fn decode_class(names: &mut [String]) -> Option<String> {
    let at = names.iter().position(|name| is_escaped(name))?;
    let decode = |name: &String| match is_escaped(name) {
        true => decode_chinese_name(&unescaped(name)),
        // Some names in GBK are valid UTF-8 by chance, as characters of two bytes each.
        false if name.chars().any(|it| it.len_utf8() > 2) => Some(name.clone()),
        false => decode_chinese_name(name.as_bytes()).or_else(|| Some(name.clone())),
    };
    let decoded: Option<Vec<String>> = names.iter().map(decode).collect();
    let decoded = decoded.filter(|all| all.iter().collect::<BTreeSet<_>>().len() == all.len());
    let how = if decoded.is_some() { "read as GBK" } else { "shown as bytes" };
    names.iter_mut().zip(decoded.into_iter().flatten()).for_each(|(name, it)| *name = it);
    let advice = "For another encoding, convert the names to UTF-8 and grade the folder";
    Some(format!("names that are not UTF-8 are {how}, such as {}. {advice}", names[at]))
}

/// Decodes GBK. A Chinese name has two adjacent characters, unlike `Müller` in Latin-1.
pub fn decode_chinese_name(bytes: &[u8]) -> Option<String> {
    let name = GBK.decode_without_bom_handling_and_without_replacement(bytes)?;
    let is_chinese = |it: char| ('\u{4e00}'..='\u{9fff}').contains(&it);
    let has_two = name.split(|it| !is_chinese(it)).any(|run| run.chars().count() >= 2);
    has_two.then(|| name.into_owned())
}

/// Whether a name contains a byte that could not be decoded.
fn is_escaped(name: &str) -> bool {
    str::from_utf8(&unescaped(name)).is_err()
}

/// Returns the bytes of a name. Control characters stay escaped.
fn unescaped(name: &str) -> Vec<u8> {
    let mut pieces = name.split('%');
    let mut bytes = pieces.next().unwrap_or_default().as_bytes().to_vec();
    for piece in pieces {
        match piece.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(byte @ (b'\\' | 0x80..)) => {
                bytes.extend([byte].iter().chain(&piece.as_bytes()[2..]))
            }
            _ => bytes.extend(b"%".iter().chain(piece.as_bytes())),
        }
    }
    bytes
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
            assert_eq!(decode_zip_name(name), expected);
            assert_eq!(is_escaped(expected), expected.starts_with('%'));
        }
    }

    #[test]
    fn a_class_is_read_as_gbk_only_if_all_its_names_fit() {
        let zhang: &[u8] = b"\xd5\xc5\xc8\xfd";
        for (other, expected, how) in [
            ("José 5%".as_bytes(), ["张三", "José 5%"], "read as GBK, such as 张三"),
            ("李四".as_bytes(), ["张三", "李四"], "read as GBK"),
            // This name is valid UTF-8, and the next one ends with the byte of a backslash.
            (b"\xd6\xa3\xce\xb0_7", ["张三", "郑伟_7"], "read as GBK"),
            (b"\xcd\xf5\xd5\x5c", ["张三", "王誠"], "read as GBK"),
            (b"M\xfcller", ["%D5%C5%C8%FD", "M%FCller"], "shown as bytes"),
            ("张三".as_bytes(), ["%D5%C5%C8%FD", "张三"], "shown as bytes"),
        ] {
            let mut names = [zhang, other].map(decode_or_escape);
            let notice = decode_class(&mut names).expect("a name is not UTF-8");
            assert_eq!(names, expected);
            assert!(notice.contains(how), "{notice}");
        }
        assert_eq!(decode_class(&mut [String::from("Иван")]), None);
    }
}
