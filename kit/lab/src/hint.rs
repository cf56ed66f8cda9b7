//! `lab hint` prints what the guide says about a test, in three levels: what the test does, the
//! hints of its part, and common mistakes. No level reveals anything from the next one.

use crate::exit::{CommandError, Exit};
use crate::guide::{Language, Page, Row};
use crate::kept_runs;
use crate::progress::Progress;
use crate::report::terminal;
use crate::select::{SelectedTest, select};
use crate::steps::with_tasks;
use crate::tasks::{Task, open, workspace};
use crate::text::wrapped;
use course::{Cause, CauseKind, Course, Part, Test};
use std::slice::from_ref;
use textwrap::core::display_width;
use trace::file;

/// Returns the hint for the test that the words name, or else for the test that failed last.
pub fn of(course: &Course, words: &[String], level: u32) -> Result<String, CommandError> {
    let nothing = "no test has failed yet: name one, as in make hint TEST=figure_8_2c";
    let words = match words {
        [] => vec![kept_runs::latest_test_and_run().ok_or_else(|| String::from(nothing))?.0],
        words => words.to_vec(),
    };
    let tests = select(course, &words)?;
    let progress = Progress::kept();
    let texts: Result<Vec<String>, CommandError> =
        tests.iter().map(|it| hint(course, it, level, &progress, Language::of_user())).collect();
    Ok(texts?.join("\n"))
}

fn hint(
    course: &Course,
    SelectedTest { part, test }: &SelectedTest<'_>,
    level: u32,
    progress: &Progress,
    language: Language,
) -> Result<String, CommandError> {
    let pages = pages(course, part, language);
    let Some(page) = pages.first() else {
        let message = format!("the guide has no page for {}", part.name);
        return Err(CommandError { exit: Exit::KitFault, message });
    };
    let name = &test.name;
    let failure = progress.failure_of(name).unwrap_or_default();
    let command = |level: u32, shows| format!("make hint TEST={name} LEVEL={level}   {shows}");
    let (text, next) = match level {
        1 => (
            test_description(page, part, test, language)
                + &steps(&pages, &failure, &open(&workspace()), language),
            command(2, language.choose("shows the hints of this part", "显示这一部分的提示")),
        ),
        2 => (hints(page), command(3, language.choose("shows common mistakes", "显示常见错误"))),
        _ => {
            let (page, rows) = mistakes(&pages, &failure, &clues_of(name, &failure), course, name);
            let read_more = language.choose("read more in", "详见");
            (format_mistakes(&rows, language), format!("{read_more} {}", page.path))
        }
    };
    Ok(format!("{name}  {}\n{text}\n{next}\n", part.full_title(test)))
}

/// Returns the page of a part, then the pages of the parts before it, nearest first.
fn pages(course: &Course, part: &Part, language: Language) -> Vec<Page> {
    let parts: Vec<&Part> = course.parts.iter().filter(|it| !it.is_beyond()).collect();
    let last = parts.iter().position(|it| it.name == part.in_course());
    let until = last.map_or(0, |last| last + 1);
    parts[..until].iter().rev().filter_map(|part| Page::translated(part, language)).collect()
}

fn test_description(page: &Page, part: &Part, test: &Test, language: Language) -> String {
    if part.plays_scenarios() {
        let does =
            language.choose("plays a scenario (docs/hunt.md)", "运行一个场景（docs/zh/hunt.md）");
        let finds =
            language.choose("broken rules, and stuck servers", "被违反的规则，以及卡住的服务器");
        return paragraph(language.choose("it does  ", "测试内容 "), does)
            + &paragraph(language.choose("it finds ", "能发现   "), finds);
    }
    let Some(row) = page.row_of_test(part, &test.name) else { return String::new() };
    let [.., happens, finds] = row.cells.as_slice() else { return String::new() };
    paragraph(language.choose("it does  ", "测试内容 "), happens)
        + &paragraph(language.choose("it finds ", "能发现   "), finds)
}

/// Returns the guide's step for the open task that the test reached, if it reached one.
fn steps(pages: &[Page], failure: &Cause, open: &[Task], language: Language) -> String {
    let reached = failure.value("part").zip(failure.value("task"));
    let is_reached = |task: &&Task| reached == Some((&task.part, &task.what));
    let Some(task) = open.iter().find(is_reached) else { return String::new() };
    let steps = pages.iter().flat_map(|page| with_tasks(page, from_ref(task)).0);
    let named = steps.filter(|step| !step.tasks.is_empty());
    named.map(|step| paragraph(language.choose("step     ", "步骤     "), &step.text)).collect()
}

fn hints(page: &Page) -> String {
    page.points("hints").iter().map(|point| paragraph("", point)).collect()
}

/// Returns the ids of the clues in the last kept failure of this test.
fn clues_of(test: &str, failure: &Cause) -> Vec<&'static str> {
    let trace = kept_runs::newest(test, file::NAME).and_then(|path| file::read(&path).ok());
    let clues = trace.map(|trace| viewer::clues(&trace, failure)).unwrap_or_default();
    clues.iter().map(|clue| clue.id.as_str()).collect()
}

/// Returns the mistakes that explain the last failure, and the page that lists them, which may
/// belong to an earlier part. Suspects and clues take precedence over the failure's own id. If no
/// mistake matches, returns all mistakes on the first page.
///
/// A row with the id `panic:FILE` explains the panics in that file, unless a suspect matches. For a
/// panic, the mistakes of all pages are listed, because the same assertion serves every part. A row
/// whose ids include tests is only about these tests.
fn mistakes<'p>(
    pages: &'p [Page],
    failure: &Cause,
    clues: &[&str],
    course: &Course,
    test: &str,
) -> (&'p Page, Vec<Row>) {
    let is_panic = failure.kind == CauseKind::Panic;
    let panic_place = failure.place.as_deref().filter(|_| is_panic);
    let is_suspect = |id: &String| failure.suspects.contains(id) || clues.contains(&id.as_str());
    let is_cause = |id: &String| match id.strip_prefix("panic:") {
        Some(path) => panic_place.is_some_and(|place| place.starts_with(path)),
        None => *id == failure.id,
    };
    let is_about_test = |row: &Row| {
        let mut tests = row.ids.iter().filter(|id| course.test(id).is_some()).peekable();
        tests.peek().is_none() || tests.any(|id| id == test)
    };
    for matches in [&is_suspect as &dyn Fn(&String) -> bool, &is_cause] {
        let mut fitting = pages.iter().filter_map(|page| {
            let mut rows = page.rows("mistakes");
            rows.retain(|row| is_about_test(row) && row.ids.iter().any(matches));
            (!rows.is_empty()).then_some((page, rows))
        });
        if let Some((page, mut rows)) = fitting.next() {
            if is_panic {
                rows.extend(fitting.flat_map(|(_, rows)| rows));
            }
            return (page, rows);
        }
    }
    (&pages[0], pages[0].rows("mistakes"))
}

fn format_mistakes(mistakes: &[Row], language: Language) -> String {
    let line = |row: &Row| {
        paragraph(language.choose("symptom  ", "症状     "), &row.cells[0])
            + &paragraph(language.choose("cause    ", "原因     "), &row.cells[1])
    };
    mistakes.iter().map(line).collect::<Vec<_>>().join("\n")
}

/// Formats a paragraph that begins with a label.
fn paragraph(label: &str, text: &str) -> String {
    let first = format!("  {label}");
    let others = " ".repeat(display_width(&first).max(5));
    wrapped(text, terminal::width().min(100), [&first, &others]).join("\n") + "\n"
}

#[cfg(test)]
mod tests;
