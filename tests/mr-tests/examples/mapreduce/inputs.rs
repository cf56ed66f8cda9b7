//! Copies the user's files into a new folder, so that a solution's clean-up cannot touch them.

use std::ffi::OsString;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

/// A copy keeps this many characters of its name, so that a solution can still add to it.
const NAME_CHARACTERS: usize = 40;

/// The input of a job without `FILES`, which the guide shows.
const EXAMPLE: [(&str, &str); 3] =
    [("a.txt", "the ant"), ("b.txt", "the tiger"), ("c.txt", "the ant")];

pub struct Input {
    /// The file as the user has named it.
    pub original: String,
    /// The name of the copy.
    pub name: String,
    pub text: String,
}

impl Input {
    fn new(number: usize, file: &Path, text: String) -> Input {
        Input { original: file.display().to_string(), name: name_of_copy(number, file), text }
    }
}

fn announce_example() -> Vec<Input> {
    println!("the input is this example; name your own files as in FILES=\"docs/*.md\"");
    let mut inputs = Vec::new();
    for (number, (name, line)) in EXAMPLE.into_iter().enumerate() {
        println!("  {name}: {line}");
        inputs.push(Input::new(number, Path::new(name), format!("{line}\n")));
    }
    inputs
}

/// Copies the files, or the example if there are none. After an error, the folder is as it was.
pub fn copy(files: &[OsString], folder: &Path) -> Result<Vec<Input>, String> {
    let mut inputs = if files.is_empty() { announce_example() } else { Vec::new() };
    for (number, file) in files.iter().map(Path::new).enumerate() {
        let text = read(file).map_err(|problem| format!("{}: {problem}", file.display()))?;
        inputs.push(Input::new(number, file, text));
    }
    let shown = folder.display();
    let parent = fs::create_dir_all(folder.parent().unwrap_or(folder));
    parent.and_then(|()| fs::create_dir(folder)).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => format!("{shown} exists already: name a new folder with OUT"),
        _ => format!("cannot create {shown}: {error}"),
    })?;
    for Input { name, text, .. } in &inputs {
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
    let (text, _, is_damaged) = encoding_rs::UTF_8.decode(&bytes);
    let problem =
        "this file is binary, or its text is not UTF-8; leave it out, or save it as UTF-8";
    if is_damaged || text.contains('\0') { Err(problem.into()) } else { Ok(text.into_owned()) }
}
