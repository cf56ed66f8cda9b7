//! `lab picture`: draws a run, a file of events or a history as a page for the browser.

mod film;
mod lesson;

use crate::exit::{CommandError, Exit};
use crate::findings::{KeptRun, run_in};
use crate::language::say;
use crate::other_programs::Program;
use crate::picture::{commentary, page_of, write};
use crate::report::color::Colors;
use crate::report::diagnosis::{Diagnosis, Label, Section, draw_sections};
use crate::report::failure::rest_of_message;
use crate::report::screen::Screen;
use crate::run::origin::Origin;
use crate::{step_notes, user_files};
use course::{CauseId, Course, Run, RunVerdict, Statement, root};
use film::Sequel;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use viewer::{Harm, Picture};

/// Draws a file or the folder of a run. Returns the path of the page.
pub fn picture(course: &Course, path: &Path) -> Result<PathBuf, CommandError> {
    if path == Path::new("-") {
        let problem = "a picture is written next to its file: save the input, and name that file";
        return Err(String::from(problem).into());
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
    let run = run_in(folder);
    if let Some(run) = &run {
        let mut findings = Vec::new();
        if run.verdict != RunVerdict::Pass {
            let kept = KeptRun::of(Run { files: Some(folder.to_owned()), ..run.clone() });
            findings = explain::explain(&KeptRun { sources: sources.clone(), ..kept }.evidence());
        }
        picture.commentary = commentary::of(origin.as_ref(), run, &findings);
    }
    picture.commentary.warning = match &origin {
        Some(origin) => origin.warning(),
        None => folder.is_dir().then(|| String::from("This run may be from other code")),
    };
    let page = page_of(path);
    picture.notes = (picture.trace.as_mut())
        .and_then(|trace| step_notes::of(trace, &page.with_file_name(""), &sources));
    if let (Some(origin), Some(run)) = (&origin, &run)
        && origin.test.scenario.is_some()
    {
        complete_film(course, &mut picture, origin, folder, run)?;
    }
    write(picture, path)
}

/// Adds the harm and the lesson to the picture of a scenario, and prints them.
fn complete_film(
    course: &Course,
    picture: &mut Picture,
    origin: &Origin,
    folder: &Path,
    run: &Run,
) -> Result<(), CommandError> {
    let played_on = match add_harm(course, picture, origin, folder, run) {
        Ok(played_on) => played_on,
        Err(error) if matches!(error.exit, Exit::Interrupted(_)) => return Err(error),
        Err(error) => {
            eprintln!("warning: the picture ends at the failure: {}", error.message);
            None
        }
    };
    let is_of_guide = course.test(&origin.test.name).is_some_and(|(part, _)| part.has_examples());
    if is_of_guide && origin.warning().is_none() {
        let harmed = if film::can_play_on(origin, run) { played_on.as_ref() } else { Some(run) };
        picture.commentary.lesson = lesson::of(run, harmed, picture);
    }
    eprint!("{}", summary_of_film(picture, origin, run, played_on.as_ref().unwrap_or(run)));
    Ok(())
}

/// Says how a film ends, because the terminal may have no browser. `last` is the run that it shows.
fn summary_of_film(picture: &Picture, origin: &Origin, run: &Run, last: &Run) -> String {
    let mut text = format!("{}  {}, seed {}\n", run.word(), origin.test.name, run.seed);
    let commentary = &picture.commentary;
    let screen = Screen::new(80, None);
    if let Some(what) = &commentary.what {
        let mut diagnosis = Diagnosis::new(what);
        match commentary.lesson.as_ref().and_then(|_| picture.wrong_read()) {
            Some(sentence) => diagnosis.remark(Label::Harm, sentence),
            // The checker's lines have the values that the clients got.
            None if last.failure_cause().is(CauseId::Linearizable) => {
                diagnosis.sections.extend(rest_of_message(last));
            }
            None => {}
        }
        if let Some(harm) = &commentary.harm {
            diagnosis.remark(Label::Harm, &harm.what);
        }
        text += &diagnosis.draw(Colors::plain(), screen);
    } else if let Some(lesson) = &commentary.lesson {
        text += &draw_sections(&[Section::new(&lesson.outcome)], screen.width);
    }
    text + &say!(
        "Open this page in a browser, and press Play:\n",
        "在浏览器里打开这个页面，然后按 Play：\n"
    )
}

/// Replaces the events of a failed scenario with those of its film, if the film shows a harm.
/// Returns the run that has ended in this harm.
fn add_harm(
    course: &Course,
    picture: &mut Picture,
    origin: &Origin,
    folder: &Path,
    run: &Run,
) -> Result<Option<Run>, CommandError> {
    let Some(failed) = picture.trace.as_mut().filter(|_| film::can_play_on(origin, run)) else {
        return Ok(None);
    };
    match film::play_on(course, origin, folder, run, failed)? {
        Sequel::Harm(mut film, played_on) => {
            let what = Statement::of(&played_on).map(|what| what.to_string()).unwrap_or_default();
            picture.notes = step_notes::of_film(failed, &mut film, folder, root());
            picture.trace = Some(*film);
            let rule_broken_at = film::time_of_failure(run);
            picture.commentary.harm =
                Some(Harm { what: commentary::shortened(&what), rule_broken_at });
            return Ok(Some(*played_on));
        }
        Sequel::NoHarm => {
            picture.commentary.warning = Some(say!(
                "If this run plays on, nothing else goes wrong. Try another SEED or scenario",
                "这次运行继续下去没有再出别的问题。请换一个 SEED 或场景试试"
            ));
        }
        Sequel::Unknown => {}
    }
    Ok(None)
}

/// Whether a file is none of those that can be drawn directly: events, or the view of a history.
fn may_be_history(path: &Path) -> bool {
    let start = user_files::start_of(path);
    let is_ours = String::from_utf8_lossy(&start).contains("\"raftlab_");
    !start.is_empty() && !is_ours && Picture::read(path).is_err()
}

/// Lets the checker read a history in any of its formats, and returns the picture of its view.
fn check_history(path: &Path) -> Result<Picture, CommandError> {
    let mut linear = Program::build("linear", "linear")?;
    let view = linear.artifacts.invocation_folder.join("view.json");
    linear.command.arg("--view").arg(&view).arg("--").arg(path).stdout(Stdio::null());
    let status = linear.command.status().map_err(|error| linear.cannot_start(&error))?;
    if view.exists() {
        return Ok(Picture::read(&view)?);
    }
    let path = path.display();
    if status.code() == Some(Exit::Usage.code().into()) {
        return Err(format!("{path} contains no events or history to draw: see above").into());
    }
    Err(CommandError::kit_fault(format!("the checker of {path} ended with {status}")))
}

#[test]
fn a_file_that_does_not_fit_in_memory_is_refused() {
    let directory = crate::sample::TempDirectory::new("large-picture");
    let large = directory.join("large.jsonl");
    let file = std::fs::File::create(&large).expect("the directory is writable");
    file.set_len(2 << 30).expect("a file may have holes");
    let refused = Picture::read(&large).expect_err("the file is too large");
    assert!(refused.contains("2048 MiB is too large (limit 256 MiB): `head -c 200M FILE"));
}

#[test]
fn a_history_without_an_end_is_refused() {
    let directory = crate::sample::TempDirectory::new("endless-picture");
    let endless = directory.join("endless.json");
    std::os::unix::fs::symlink("/dev/zero", &endless).expect("the directory is writable");
    let refused = Picture::read(&endless).expect_err("the history is too large");
    assert!(refused.contains("too large (limit 256 MiB): write it again"), "{refused}");
}
