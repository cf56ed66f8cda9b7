//! Writes the picture of a run, a page for the browser. The runner does this for every failure that
//! it reports.

pub(crate) mod captions;

use crate::report::language::language_of_user;
use crate::report::step_notes;
use crate::report::text::printable_up_to;
use crate::run::artifacts::REPORT_FILE;
use crate::run::origin::Origin;
use crate::run::user_files;
use course::{Result, Run, RunVerdict, Test, root};
use std::fs;
use std::path::{Path, PathBuf};
use viewer::diagnosis::Diagnosis;
use viewer::{Commentary, Picture};

const MAX_COMMENT_CHARACTERS: usize = 600;

const PICTURE_FILE: &str = "picture.html";

/// The pictures of all releases have this policy near their start.
const PICTURE_MARK: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src";

/// Draws a failure that has just happened into its folder. Returns the path of the page.
pub(crate) fn draw(folder: &Path, test: &Test, run: &Run, diagnosis: Diagnosis) -> Result<PathBuf> {
    let mut picture = Picture::read(folder)?;
    picture.commentary = commentary(Some(&Origin::current(test)), run);
    let notes = |trace| step_notes::for_picture(trace, None, Some(diagnosis.cause), folder, root());
    picture.notes = picture.trace.as_mut().and_then(notes);
    picture.commentary.diagnosis = Some(diagnosis);
    write(picture, folder)
}

/// Returns the name of a run, and the comments of its scenario.
pub(crate) fn commentary(origin: Option<&Origin>, run: &Run) -> Commentary {
    let current = origin.filter(|origin| origin.has_same_scenario);
    let file = current.and_then(|origin| origin.test.scenario.as_ref());
    let comments = file.map(|file| captions::of(file, language_of_user())).unwrap_or_default();
    let shortened = |text: &String| printable_up_to(text, MAX_COMMENT_CHARACTERS).into_owned();
    Commentary {
        name: origin.map(|origin| origin.test.name.clone()),
        has_passed: run.verdict == RunVerdict::Pass,
        comments: comments.iter().map(shortened).collect(),
        ..Commentary::default()
    }
}

pub(crate) fn page_of(source: &Path) -> PathBuf {
    if source.is_dir() { source.join(PICTURE_FILE) } else { source.with_extension("html") }
}

pub(crate) fn write(mut picture: Picture, source: &Path) -> Result<PathBuf> {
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
