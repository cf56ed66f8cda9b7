//! Completes the picture of a scenario with the harm of its failure, and prints how it ends,
//! because the terminal may have no browser.

use super::film::{self, Sequel};
use crate::report::color::Colors;
use crate::report::diagnosis::{Diagnosis, Label, Section, draw_sections};
use crate::report::failure::rest_of_message;
use crate::report::language::say;
use crate::report::{step_notes, terminal};
use crate::run::origin::Origin;
use course::{CauseId, Course, Exit, Result, Run, Statement, root};
use std::io::{IsTerminal, stderr};
use viewer::Picture;

const WIDTH: usize = 80;

/// `diagnosis` is `None` if the run has passed. Returns what the page says instead.
pub(crate) fn complete(
    course: &Course,
    picture: &mut Picture,
    origin: &Origin,
    run: &Run,
    diagnosis: Option<Diagnosis>,
) -> Result<Option<Diagnosis>> {
    let is_of_guide = course.test(&origin.test.name).is_some_and(|(part, _)| part.has_examples());
    picture.commentary.is_lesson = is_of_guide && origin.warning().is_none();
    let mut summary = String::new();
    let shown = match diagnosis {
        Some(mut diagnosis) => {
            add_harm(course, picture, origin, run, &mut diagnosis)?;
            let mut printed = diagnosis.clone();
            // The terminal would show these lines as they are now.
            printed.quotes.retain(|_| origin.has_same_code);
            let mut screen = terminal::screen_up_to(WIDTH);
            screen.wraps_at = screen.wraps_at.filter(|_| stderr().is_terminal());
            summary = printed.draw(Colors::plain(), screen);
            Some(diagnosis)
        }
        None if picture.commentary.is_lesson => {
            let outcome = no_harm(picture);
            summary = draw_sections(&[Section::new(&outcome.headline)], WIDTH);
            Some(outcome)
        }
        None => None,
    };
    let invitation = say!(
        "Open this page in a browser, and press Play:",
        "在浏览器里打开这个页面，然后按 Play："
    );
    eprintln!("{}  {}, seed {}\n{summary}{invitation}", run.word(), origin.test.name, run.seed);
    Ok(shown)
}

fn no_harm(picture: &Picture) -> Diagnosis {
    let mut outcome = Diagnosis::new(say!(
        "Nothing went wrong in this run. If you expected a failure, either the rule is still in \
         your code, or the scenario's faults do not affect your design with this seed.",
        "这次运行没有出任何问题。如果你本以为会出错，那么要么这条规则还在你的代码里，\
         要么在这个种子下，场景里的故障对你的设计没有影响。"
    ));
    outcome.sections.extend(picture.commentary.comments.first().map(Section::new));
    outcome
}

fn add_harm(
    course: &Course,
    picture: &mut Picture,
    origin: &Origin,
    run: &Run,
    diagnosis: &mut Diagnosis,
) -> Result<()> {
    let played_on = match play_on(course, picture, origin, run, diagnosis) {
        Ok(played_on) => played_on,
        Err(error) if matches!(error.exit, Exit::Interrupted(_)) => return Err(error),
        Err(error) => {
            eprintln!("warning: the picture ends at the failure: {}", error.message);
            None
        }
    };
    // Only the values of a lesson are short enough for this sentence.
    if let Some(wrong_read) = picture.wrong_read().filter(|_| picture.commentary.is_lesson) {
        diagnosis.harm = Some(wrong_read);
    } else if let Some(harmed) = &played_on {
        diagnosis.harm = Statement::of(harmed).map(|statement| statement.observed);
    }
    let last = played_on.as_ref().unwrap_or(run);
    // The checker's lines have the values that the clients got.
    let values = rest_of_message(last).filter(|_| last.failure_cause().is(CauseId::Linearizable));
    let is_new =
        |values: &Section| diagnosis.sections.iter().all(|it| it.heading != values.heading);
    if let Some(values) = values.filter(is_new).filter(|_| picture.wrong_read().is_none()) {
        diagnosis.sections.push(values);
    }
    if let Some(expected) = played_on.as_ref().and_then(|run| Statement::of(run)?.expected) {
        diagnosis.remarks.retain(|group| !matches!(group[..], [(Label::Expected, _)]));
        diagnosis.remark(Label::Expected, expected);
    }
    Ok(())
}

/// Replaces the events of a failed scenario with those of its film, if the film shows a harm.
/// Returns the run that has ended in this harm.
fn play_on(
    course: &Course,
    picture: &mut Picture,
    origin: &Origin,
    run: &Run,
    diagnosis: &Diagnosis,
) -> Result<Option<Run>> {
    let failed = picture.trace.as_mut().filter(|_| film::can_play_on(origin, run));
    let (Some(failed), Some(folder)) = (failed, &run.files) else { return Ok(None) };
    match film::play_on(course, origin, folder, run, failed)? {
        Sequel::Harm(mut film, played_on) => {
            let cause = Some(diagnosis.moment);
            picture.notes = step_notes::for_picture(failed, Some(&mut film), cause, folder, root());
            picture.trace = Some(*film);
            picture.commentary.rule_broken_at = Some(film::time_of_failure(run));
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
