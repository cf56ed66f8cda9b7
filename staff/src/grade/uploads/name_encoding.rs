//! Turns the bytes of a file's name into text. Archives from Windows may use a local encoding, such
//! as GBK, without saying which. The bytes of such a name become `%D5%C5`, so names stay distinct.
//! The encoding of the students' names is then guessed from the whole class.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

pub(crate) fn guess_encoding(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(None, Utf8Detection::Allow)
}

pub(crate) fn decode_os_name(name: &OsStr) -> String {
    decode_or_escape(name.as_bytes())
}

/// Returns a name as text without control characters.
pub(crate) fn decode_or_escape(name: &[u8]) -> String {
    if let Some(text) = str::from_utf8(name).ok().filter(|it| !it.contains(char::is_control)) {
        return text.to_owned();
    }
    let escaped = |byte: &u8| match byte {
        b' '..=b'~' if *byte != b'\\' => char::from(*byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    name.iter().map(escaped).collect()
}

/// Decodes the names of a class that are not UTF-8, unless two names would become equal. Returns a
/// notice if there are any, because the encoding is a guess.
pub(crate) fn decode_class(names: &mut [String]) -> Option<String> {
    let at = names.iter().position(|name| is_escaped(name))?;
    let escaped = Vec::from_iter(names.iter().filter(|it| is_escaped(it)).map(|it| unescaped(it)));
    let encoding = guess_encoding(&escaped.join(&b'\n'));
    // If most names have a local encoding, the others are valid UTF-8 only by chance.
    let is_local = 2 * escaped.len() > names.iter().filter(|it| !unescaped(it).is_ascii()).count();
    let decode = |name: &String| match is_local || is_escaped(name) {
        true => encoding.decode_without_bom_handling(&unescaped(name)).0.into_owned(),
        false => name.clone(),
    };
    let decoded: Vec<String> = names.iter().map(decode).collect();
    let mut how = String::from("shown as bytes");
    if BTreeSet::from_iter(&decoded).len() == names.len() {
        names.clone_from_slice(&decoded);
        how = format!("read as {}", encoding.name());
    }
    let advice = "If that is wrong, convert the names to UTF-8 and grade the folder";
    Some(format!("names that are not UTF-8 are {how}, such as {}. {advice}", names[at]))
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
            (b"\xd5\xc5\xc8\xfd_101", "%D5%C5%C8%FD_101"),
            (b"eve\x1b[2J", "eve%1B[2J"),
        ] {
            assert_eq!(decode_or_escape(name), expected);
            assert_eq!(is_escaped(expected), expected.starts_with('%'));
        }
    }

    #[test]
    fn a_class_is_decoded_if_its_names_stay_distinct() {
        let zhang: &[u8] = b"\xd5\xc5\xc8\xfd";
        for (saved, expected, how) in [
            ([zhang, "José 5%".as_bytes()], ["张三", "José 5%"], "read as GBK, such as 张三"),
            // The second name ends with the byte of a backslash.
            ([zhang, b"\xcd\xf5\xd5\x5c"], ["张三", "王誠"], "read as GBK"),
            ([b"\xb1\xe8\xb9\xce\xc1\xd8", b"ann"], ["김민준", "ann"], "read as EUC-KR"),
            ([b"M\xfcller", b"Jos\xe9"], ["Müller", "José"], "read as windows-1252"),
            ([zhang, "张三".as_bytes()], ["%D5%C5%C8%FD", "张三"], "shown as bytes"),
        ] {
            let mut names = saved.map(decode_or_escape);
            let notice = decode_class(&mut names).expect("a name is not UTF-8");
            assert_eq!(names, expected);
            assert!(notice.contains(how), "{notice}");
        }
        // The last name is valid UTF-8 too.
        let mut names = [zhang, b"\xc0\xee\xcb\xc4", b"\xd6\xa3\xce\xb0"].map(decode_or_escape);
        assert!(decode_class(&mut names).is_some());
        assert_eq!(names, ["张三", "李四", "郑伟"]);
        assert_eq!(decode_class(&mut [String::from("Иван")]), None);
    }
}
