//! `lab hint` prints what the guide says about a test, in three levels: what the test does, the
//! hints of its part, and common mistakes. After a failure, the first level is about that failure.
//! While a step needs work, the hints are those of that [`step`].

use crate::cli::requests::Place;
use crate::learner::guide::{Page, strip_markdown, words_of_step};
use crate::learner::next::describe_failure;
use crate::learner::own_code::save_times;
use crate::learner::position::{current_part, current_step, failed_test, failure_in_step};
use crate::learner::progress::Progress;
use crate::learner::steps::{check_number, is_reached, with_tasks};
use crate::learner::tasks::{Task, open};
use crate::report::failure::own_protocol;
use crate::report::findings::{KeptRun, run_in};
use crate::report::language::language_of_user;
use crate::report::terminal;
use crate::report::text::{printable, wrapped};
use crate::run::artifacts::OUTCOME_FILE;
use crate::run::kept_runs;
use crate::run::origin::Origin;
use crate::run::select::{SelectedTest, part_named, parts_of, select};
use crate::run::unit_tests::UnitFailure;
use course::{
    Cause, CauseKind, Course, Error, Exit, Hint, MAKE, Part, Result, Run, RunVerdict, Test,
    edition, root,
};
use explain::Language;
use std::slice::from_ref;
use textwrap::core::display_width;

mod mistakes;
mod step;

/// Returns the hints for the tests that the words name, or else for the learner's position.
pub(crate) fn of(course: &Course, words: &[String], place: &Place, level: u32) -> Result<String> {
    if !words.is_empty() {
        return of_tests(course, words, level);
    }
    let part = place.part_in(course)?.unwrap_or_else(|| current_part(course));
    if let Some(number) = place.step {
        check_number(part, number)?;
        if let Some(test) = &place.unit_test {
            return Ok(step::hint(part, number, Some(test), level, language_of_user()));
        }
        return Ok(of_step(part, number, failure_in_step(part, number)?.as_ref(), level));
    }
    if let Some(step) = kept_runs::failed_step().filter(|_| place.part.is_none()) {
        let part = part_named(course, &step.part)?;
        check_number(part, step.number)?;
        return Ok(of_step(part, step.number, Some(&step.failure), level));
    }
    // A learner who has turned to a part on request has left the other failures behind.
    let is_in_part = |test: &str| course.test(test).is_some_and(|(its, _)| its.key == part.key);
    let is_meant = |test: &String| place.part.is_none() && (!part.on_request || is_in_part(test));
    if let Some(test) = failure_since_last_save().filter(is_meant) {
        return of_tests(course, &[test], level);
    }
    let current = current_step(course, part)?;
    let progress = Progress::kept();
    if let Some(current) = current {
        if let Some(test) = current.graded_test.filter(|it| progress.failure_of(it).is_some()) {
            return of_tests(course, &[test], level);
        }
        let part = part_named(course, &current.part)?;
        check_number(part, current.number)?;
        return Ok(of_step(part, current.number, current.failure.as_ref(), level));
    }
    let latest = kept_runs::latest_test_and_run().map(|(test, _)| test);
    let latest = latest.filter(|test| is_meant(test) && progress.failure_of(test).is_some());
    let test = latest.as_deref().or(failed_test(course, part, &progress));
    of_tests(course, &[test.unwrap_or(&part.tests[0].name).to_owned()], level)
}

/// The hints are about the step's failed unit test, or else about its failed graded test.
fn of_step(part: &Part, number: usize, failure: Option<&UnitFailure>, level: u32) -> String {
    let progress = Progress::kept();
    let row = &part.steps()[number - 1];
    let graded = row
        .tests
        .iter()
        .find(|test| progress.failure_of(test).is_some_and(|cause| cause.value("task").is_none()));
    let test = failure.map(|failure| &failure.test).or(graded).map(String::as_str);
    let hints = step::hint(part, number, test, level, language_of_user());
    match failure {
        Some(failure) if level == 1 => {
            format!("{}\n{hints}", describe_failure(part, number, failure))
        }
        _ => hints,
    }
}

/// Returns the test whose report the learner has just seen, unless it only reached an open task.
fn failure_since_last_save() -> Option<String> {
    let folder = kept_runs::latest().ok()?;
    let kept = folder.join(OUTCOME_FILE).metadata().ok()?.modified().ok()?;
    let (saved, _) = save_times(root()).into_iter().max()?;
    let run = run_in(&folder)?;
    let is_meant = kept > saved && run.verdict.is_failure() && run.open_task().is_none();
    kept_runs::latest_test_and_run().map(|(test, _)| test).filter(|_| is_meant)
}

fn of_tests(course: &Course, words: &[String], level: u32) -> Result<String> {
    let tests = select(course, words)?;
    let progress = Progress::kept();
    let texts: Result<Vec<String>> =
        tests.iter().map(|it| hint(course, it, level, &progress, language_of_user())).collect();
    Ok(texts?.join("\n"))
}

fn hint(
    course: &Course,
    SelectedTest { part, test }: &SelectedTest<'_>,
    level: u32,
    progress: &Progress,
    language: Language,
) -> Result<String> {
    let pages = pages(course, part, language);
    let Some(page) = pages.first() else {
        let message = format!("the guide has no page for {}", part.name);
        return Err(Error { exit: Exit::KitFault, message });
    };
    let name = &test.name;
    let failure = progress.failure_of(name).unwrap_or_default();
    let command = |level: u32, shows| format!("{MAKE} hint TEST={name} LEVEL={level}   {shows}");
    let (text, next) = match level {
        1 => {
            let mut text = test_description(page, part, test, language);
            text += &steps(course, &failure, &open(root()), language);
            let kept = last_failure(name, progress);
            if let Some(kept) = kept.filter(|kept| kept.run.open_task().is_none()) {
                text += &about_failure(course, name, &kept, &pages, language);
            }
            let shows = language.choose("shows the hints of this part", "显示这一部分的提示");
            (text, command(2, shows))
        }
        2 => (
            all_hints(page, Some(name)),
            command(3, language.choose("shows common mistakes", "显示常见错误")),
        ),
        _ => {
            let text = match last_failure(name, progress) {
                Some(kept) => explained(course, name, &kept, &pages, language),
                None => mistakes::all(page, language),
            };
            (text, format!("{} {}", language.choose("read more in", "详见"), page.path))
        }
    };
    Ok(format!("{name}  {}\n{text}\n{next}\n", part.full_title(test)))
}

/// Returns the page of a part, then the pages of the parts before it, nearest first.
fn pages(course: &Course, part: &Part, language: Language) -> Vec<Page> {
    let is_related = |other: &&Part| !other.on_request || other.package == part.package;
    let parts: Vec<&Part> = parts_of(course).filter(is_related).collect();
    let last = parts.iter().position(|it| it.name == part.in_course());
    let until = last.map_or(0, |last| last + 1);
    parts[..until].iter().rev().filter_map(|part| Page::translated(part, language)).collect()
}

fn test_description(page: &Page, part: &Part, test: &Test, language: Language) -> String {
    if part.plays_scenarios() {
        let does = language.choose(
            "plays a scenario (docs/scenario-files.md)",
            "运行一个场景（docs/zh/scenario-files.md）",
        );
        let finds = language
            .choose("violated invariants, and stuck servers", "被违反的不变式，以及卡住的服务器");
        return paragraph(language.choose("it does  ", "测试内容 "), does)
            + &paragraph(language.choose("it finds ", "能发现   "), finds);
    }
    let Some(row) = page.row_of_test(part, &test.name) else { return String::new() };
    let [.., happens, finds] = row.cells.as_slice() else { return String::new() };
    paragraph(language.choose("it does  ", "测试内容 "), happens)
        + &paragraph(language.choose("it finds ", "能发现   "), finds)
}

/// Returns the guide's step for the open task that the test reached, if it reached one.
fn steps(course: &Course, failure: &Cause, open: &[Task], language: Language) -> String {
    let Some(task) = open.iter().find(|task| is_reached(task, failure)) else {
        return String::new();
    };
    let mut text = String::new();
    for part in course.parts.iter().filter(|part| part.name == task.part) {
        for step in with_tasks(part, from_ref(task)).0.iter().filter(|it| !it.tasks.is_empty()) {
            let words = words_of_step(Page::translated(part, language).as_ref(), &step.row);
            text += &paragraph(language.choose("step     ", "步骤     "), &words);
        }
    }
    text
}

/// Lists the hints of a part, beginning with those about a test.
fn all_hints(page: &Page, test: Option<&str>) -> String {
    let mut hints = page.hints();
    hints.sort_by_key(|hint| !test.is_some_and(|test| hint.is_about(test)));
    hints.iter().map(|hint| paragraph(" - ", &strip_markdown(&hint.text))).collect()
}

fn hint_rows<'h>(hints: impl IntoIterator<Item = &'h Hint>, language: Language) -> String {
    let label = language.choose("hint     ", "提示     ");
    hints.into_iter().map(|hint| paragraph(label, &strip_markdown(&hint.text))).collect()
}

fn reading_rows(sections: &[String], language: Language) -> String {
    let label = language.choose("read     ", "阅读     ");
    sections.iter().map(|section| paragraph(label, section)).collect()
}

/// Returns the last failure of this test: its kept run, or else only its cause.
fn last_failure(test: &str, progress: &Progress) -> Option<KeptRun> {
    let outcome = kept_runs::newest(test, OUTCOME_FILE);
    let kept = outcome.and_then(|path| KeptRun::in_folder(path.parent()?));
    // The progress contains neither replays nor the runs of a second look, and may be older.
    let is_latest = kept_runs::latest_test_and_run().is_some_and(|(latest, _)| latest == test);
    let folder = kept.as_ref().and_then(|kept| kept.run.files.as_deref());
    let origin = folder.and_then(|folder| Origin::read(&edition().course, folder));
    let is_failure = kept.as_ref().is_some_and(|kept| kept.run.verdict.is_failure());
    let is_current = is_latest && is_failure && origin.is_some_and(|it| it.has_same_code);
    if progress.of(test).is_none() || is_current {
        return kept.filter(|kept| kept.run.verdict.is_failure());
    }
    let cause = progress.failure_of(test)?;
    let kept = kept.filter(|kept| has_failed_with(&kept.run, &cause));
    let run = Run { verdict: RunVerdict::Fail, cause: Some(cause), ..Run::default() };
    Some(kept.unwrap_or_else(|| KeptRun::of(run)))
}

/// Whether a kept run is the failure that the progress has. The run has the cause that its process
/// has reported. At a limit, the runner replaces that by a verdict, and keeps the message.
fn has_failed_with(run: &Run, cause: &Cause) -> bool {
    let is_verdict = cause.kind == CauseKind::Aborted;
    run.failure_cause().id == cause.id || is_verdict && run.what.as_ref() == Some(&cause.headline)
}

/// Says how a test failed, with the findings and the nearest symptom of the catalogue.
fn about_failure(
    course: &Course,
    test: &str,
    kept: &KeptRun,
    pages: &[Page],
    language: Language,
) -> String {
    let findings = explain::explain(&kept.evidence());
    let mut nearest = explain::possibilities(&kept.evidence(), &findings, course, test);
    let has_mistake = findings.iter().any(|finding| !finding.mistakes.is_empty());
    nearest.truncate(if has_mistake { 0 } else { 1 });
    let cause = kept.run.failure_cause();
    let mut text =
        paragraph(language.choose("failed   ", "失败     "), &printable(&cause.headline));
    text += "\n";
    text += &mistakes::explain(&findings, &nearest, pages, language);
    text += &advice_on_test(test, &mistakes::listed(&findings, &nearest), pages, language);
    if own_protocol::may_explain(&cause) {
        text +=
            &paragraph(language.choose("note     ", "注意     "), own_protocol::in_hint(language));
    }
    text
}

/// Returns the reading for the hints that the listed mistakes cite. If they cite none, the hints
/// that name the test stand in.
fn advice_on_test(test: &str, listed: &[&str], pages: &[Page], language: Language) -> String {
    for page in pages {
        let cited = mistakes::cited_on(page, listed);
        if !cited.is_empty() {
            return reading_rows(&page.sections_of_hints(&cited), language);
        }
    }
    let Some(page) = pages.first() else { return String::new() };
    let mut hints = page.hints();
    hints.retain(|hint| hint.is_about(test));
    hint_rows(&hints, language) + &reading_rows(&page.sections_of_hints(&hints), language)
}

fn explained(
    course: &Course,
    test: &str,
    kept: &KeptRun,
    pages: &[Page],
    language: Language,
) -> String {
    let findings = explain::explain(&kept.evidence());
    let possibilities = explain::possibilities(&kept.evidence(), &findings, course, test);
    mistakes::explain(&findings, &possibilities, pages, language)
}

/// Formats a paragraph that begins with a label.
fn paragraph(label: &str, text: &str) -> String {
    let first = format!("  {label}");
    let others = " ".repeat(display_width(&first).max(5));
    wrapped(text, terminal::width().min(100), [&first, &others]).join("\n") + "\n"
}

#[cfg(test)]
mod tests;
