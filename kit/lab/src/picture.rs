//! `lab picture`: draws a kept failure, a file of events or a history as a page for the browser.
//! The runner does this for every failure that it reports.

use crate::exit::CommandError;
use crate::text::short;
use std::fs;
use std::path::{Path, PathBuf};
use viewer::Picture;

const PICTURE_FILE: &str = "picture.html";

/// Draws a file or the folder of a run. Returns the path of the page, as a line of text.
pub fn picture(path: &Path) -> Result<String, CommandError> {
    Ok(format!("{}\n", short(&draw(path)?).display()))
}

/// Draws a page into the folder of a run, or next to a file. Returns the path of the page.
pub fn draw(path: &Path) -> Result<PathBuf, String> {
    let mut picture = Picture::read(path)?;
    let page = match path.is_dir() {
        true => path.join(PICTURE_FILE),
        false => path.with_extension("html"),
    };
    picture.failure = fs::read_to_string(path.join("report.txt")).ok().and_then(first_line);
    fs::write(&page, picture.html()).map_err(|error| format!("{}: {error}", page.display()))?;
    Ok(page)
}

fn first_line(report: String) -> Option<String> {
    report.lines().next().filter(|line| !line.trim().is_empty()).map(str::to_owned)
}

#[test]
fn a_file_that_does_not_fit_in_memory_is_refused() {
    let directory = crate::sample::TempDirectory::new("large-picture");
    let large = directory.join("large.jsonl");
    let file = fs::File::create(&large).expect("the directory is writable");
    file.set_len(2 << 30).expect("a file may have holes");
    let refused = draw(&large).expect_err("the file is too large");
    assert!(refused.contains("2048 MiB is too large (limit 256 MiB): `head -c 200M FILE"));
}

#[test]
fn a_history_without_an_end_is_refused() {
    let directory = crate::sample::TempDirectory::new("endless-picture");
    let endless = directory.join("endless.json");
    std::os::unix::fs::symlink("/dev/zero", &endless).expect("the directory is writable");
    let refused = draw(&endless).expect_err("the history is too large");
    assert!(refused.contains("too large (limit 256 MiB): write it again"), "{refused}");
}
