//! Writes the picture of a run, a page for the browser. The runner does this for every failure that
//! it reports.

pub mod captions;
pub mod commentary;

use crate::exit::CommandError;
use crate::run::artifacts::REPORT_FILE;
use crate::run::origin::Origin;
use crate::{step_notes, user_files};
use course::{Run, Test, root};
use explain::Finding;
use std::fs;
use std::path::{Path, PathBuf};
use viewer::Picture;

const PICTURE_FILE: &str = "picture.html";

/// The pictures of all releases have this policy near their start.
const PICTURE_MARK: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src";

/// Draws a failure that has just happened into its folder. Returns the path of the page.
pub fn draw(
    folder: &Path,
    test: &Test,
    run: &Run,
    findings: &[Finding],
) -> Result<PathBuf, String> {
    let origin = Origin::current(test);
    let commentary = commentary::of(Some(&origin), run, findings);
    let mut picture = Picture { commentary, ..Picture::read(folder)? };
    picture.notes = picture.trace.as_mut().and_then(|trace| step_notes::of(trace, folder, root()));
    write(picture, folder).map_err(|error| error.message)
}

pub fn page_of(source: &Path) -> PathBuf {
    if source.is_dir() { source.join(PICTURE_FILE) } else { source.with_extension("html") }
}

pub fn write(mut picture: Picture, source: &Path) -> Result<PathBuf, CommandError> {
    let page = page_of(source);
    if !picture.commentary.has_passed {
        picture.failure = fs::read_to_string(source.join(REPORT_FILE)).ok().and_then(first_line);
    }
    user_files::write(&page, &picture.html(), PICTURE_MARK)?;
    Ok(page)
}

fn first_line(report: String) -> Option<String> {
    report.lines().next().filter(|line| !line.trim().is_empty()).map(str::to_owned)
}
