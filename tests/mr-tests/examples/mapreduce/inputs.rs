//! Copies the user's files into a new folder, so that a solution's clean-up cannot touch them.

use std::ffi::OsString;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

/// A copy keeps this many characters of its name, so that a solution can still add to it.
const NAME_CHARACTERS: usize = 40;

/// Returns the name and the text of each copy. After an error, the folder is as it was.
pub fn copy(files: &[OsString], folder: &Path) -> Result<Vec<(String, String)>, String> {
    let mut inputs = Vec::new();
    for (number, file) in files.iter().map(Path::new).enumerate() {
        let text = read(file).map_err(|problem| format!("{}: {problem}", file.display()))?;
        inputs.push((name_of_copy(number, file), text));
    }
    let shown = folder.display();
    let parent = fs::create_dir_all(folder.parent().unwrap_or(folder));
    parent.and_then(|()| fs::create_dir(folder)).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => format!("{shown} exists already: name a new folder with OUT"),
        _ => format!("cannot create {shown}: {error}"),
    })?;
    for (name, text) in &inputs {
        if let Err(error) = fs::write(folder.join(name), text) {
            let _ = fs::remove_dir_all(folder);
            return Err(format!("cannot copy {name} to {shown}: {error}"));
        }
    }
    Ok(inputs)
}

/// The number keeps equal names apart, and sets them apart from the files of the solution.
fn name_of_copy(number: usize, file: &Path) -> String {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let plain = name.chars().filter(|letter| !letter.is_control() && *letter != '\\');
    format!("{number}-{}", String::from_iter(plain.take(NAME_CHARACTERS)))
}

fn read(file: &Path) -> Result<String, String> {
    if !fs::metadata(file).map_err(|error| error.to_string())?.is_file() {
        return Err(String::from("this is not a file; name files, as in FILES=\"notes/*.txt\""));
    }
    let bytes = fs::read(file).map_err(|error| error.to_string())?;
    let text = match &bytes[..] {
        [0xff, 0xfe, rest @ ..] => from_utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => from_utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => String::from_utf8(rest.to_vec()).ok(),
    };
    let problem =
        "this file is binary, or its text is not UTF-8; leave it out, or save it as UTF-8";
    text.filter(|text| !text.contains('\0')).ok_or_else(|| String::from(problem))
}

fn from_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (pairs, []) = bytes.as_chunks() else { return None };
    char::decode_utf16(pairs.iter().copied().map(unit)).map(Result::ok).collect()
}
