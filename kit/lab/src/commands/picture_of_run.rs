//! `lab picture`: draws a run, a file of events or a history as a page for the browser.

mod film;
mod scenario;

use crate::cli::requests::ShownRun;
use crate::commands::other_programs::Program;
use crate::commands::shown_run;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::Diagnosis;
use crate::report::failure::{Failure, diagnose_without_code};
use crate::report::findings::run_in;
use crate::report::language::language_of_user;
use crate::report::picture::{commentary, page_of, write};
use crate::report::step_notes;
use crate::run::origin::Origin;
use crate::run::select::select;
use crate::run::session::Session;
use crate::run::user_files;
use course::{Course, Error, Exit, Result, Run, RunVerdict, root};
use explain::Language;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::slice::from_ref;
use viewer::Picture;

/// Draws a file or the folder of a run. Returns the path of the page.
pub(crate) fn picture(course: &Course, shown: &ShownRun) -> Result<PathBuf> {
    let path = &shown_run::find(course, shown)?;
    if path == Path::new("-") {
        let problem = "a picture is written next to its file: save the input, and name that file";
        return Err(Error::usage(problem));
    }
    user_files::refuse_compressed(path)?;
    let mut picture =
        if may_be_history(path) { check_history(path)? } else { Picture::read(path)? };
    let folder = if path.file_name() == Some(trace::file::NAME.as_ref()) {
        &path.with_file_name("")
    } else {
        path
    };
    let origin = Origin::read(course, folder);
    // The lines of other code would be the wrong ones, and no source is found below a file.
    let is_current = origin.as_ref().is_some_and(|origin| origin.has_same_code);
    let sources = if is_current { root().to_owned() } else { folder.join(trace::file::NAME) };
    let run = run_in(folder).map(|run| Run { files: Some(folder.to_owned()), ..run });
    let mut diagnosis = None;
    if let Some(run) = &run {
        picture.commentary = commentary(origin.as_ref(), run);
        if run.verdict != RunVerdict::Pass {
            diagnosis = Some(diagnose(course, shown, origin.as_ref(), folder, run)?);
        }
    }
    picture.commentary.warning = match &origin {
        Some(origin) => origin.warning(),
        None => folder.is_dir().then(|| String::from("This run may be from other code")),
    };
    let beside = page_of(path).with_file_name("");
    let cause = diagnosis.as_ref().map(|diagnosis| diagnosis.moment);
    let notes = |trace| step_notes::for_picture(trace, None, cause, &beside, &sources);
    picture.notes = picture.trace.as_mut().and_then(notes);
    if let (Some(origin), Some(run)) = (&origin, &run)
        && origin.test.scenario.is_some()
    {
        diagnosis = scenario::complete(course, &mut picture, origin, run, diagnosis)?;
    }
    picture.commentary.diagnosis = diagnosis.as_ref().map(Diagnosis::for_page);
    write(picture, path)
}

/// Returns the diagnosis that the terminal has shown for a run, or else would show.
fn diagnose(
    course: &Course,
    shown: &ShownRun,
    origin: Option<&Origin>,
    folder: &Path,
    run: &Run,
) -> Result<Diagnosis> {
    if let Some(kept) = Diagnosis::kept_in(folder, language_of_user()) {
        return Ok(kept);
    }
    let Some(origin) = origin.filter(|origin| origin.warning().is_none()) else {
        let mut languages = [Language::English, Language::Chinese].into_iter();
        let kept = languages.find_map(|language| Diagnosis::kept_in(folder, language));
        return Ok(kept.unwrap_or_else(|| diagnose_without_code(run)));
    };
    let arguments = shown_run::arguments_of_replay(shown, None);
    let session = Session::begin(&arguments, select(course, from_ref(&origin.test.name))?)?;
    let selected = &session.tests[0];
    let mut run = run.clone();
    if run.simulated.is_some() {
        let built = session.build(session.profile())?;
        Inquiry { session: &session, built: &built, selected }.simulate(&mut run);
    }
    let diagnosis = Failure::new(selected, &run).report(session.screen().width).diagnosis;
    Ok(Diagnosis { again: None, next: None, ..diagnosis })
}

/// Whether a file is none of those that can be drawn directly: events, or the view of a history.
fn may_be_history(path: &Path) -> bool {
    let start = user_files::start_of(path);
    let is_ours = String::from_utf8_lossy(&start).contains("\"raftlab_");
    !start.is_empty() && !is_ours && Picture::read(path).is_err()
}

/// Lets the checker read a history in any of its formats, and returns the picture of its view.
fn check_history(path: &Path) -> Result<Picture> {
    let mut linear = Program::build("linear", "linear")?;
    let view = linear.artifacts.invocation_folder.join("view.json");
    linear.command.arg("--view").arg(&view).arg("--").arg(path).stdout(Stdio::null());
    let status = linear.command.status().map_err(|error| linear.cannot_start(&error))?;
    if view.exists() {
        return Picture::read(&view);
    }
    let path = path.display();
    if status.code() == Some(Exit::Usage.code().into()) {
        return Err(Error::usage(format!(
            "{path} contains no events or history to draw: see above"
        )));
    }
    Err(Error::kit_fault(format!("the checker of {path} ended with {status}")))
}

#[test]
fn a_file_that_does_not_fit_in_memory_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path();
    let large = directory.join("large.jsonl");
    let file = std::fs::File::create(&large).expect("the directory is writable");
    file.set_len(2 << 30).expect("a file may have holes");
    let refused = Picture::read(&large).expect_err("the file is too large");
    assert!(refused.message.contains("2048 MiB is too large (limit 256 MiB): `head -c 200M FILE"));
}

#[test]
fn a_history_without_an_end_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path();
    let endless = directory.join("endless.json");
    std::os::unix::fs::symlink("/dev/zero", &endless).expect("the directory is writable");
    let refused = Picture::read(&endless).expect_err("the history is too large");
    assert!(refused.message.contains("too large (limit 256 MiB): write it again"), "{refused}");
}
