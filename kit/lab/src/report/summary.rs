//! The output for a whole invocation: what the figures mean, the notes, the points and the last
//! lines.

use crate::report::color::Colors;
use crate::report::text::{counted, printable};
use crate::run::results::{Results, Score, TestResults};
use crate::run::select::SelectedTest;
use course::{Course, MAKE, NoteId, Part, RunVerdict, SortedMap, format_points};
use std::fmt::Write;
use std::time::Duration;

const MAX_LISTED_NOTES: usize = 10;

/// Explains the figures after "Passed". Labs with different figures are explained separately.
pub(crate) fn figures_legend(tests: &[SelectedTest]) -> String {
    let mut labs: Vec<(&str, &str)> = tests
        .iter()
        .map(|selected| (selected.part.lab(), selected.part.figures.as_str()))
        .collect();
    labs.dedup();
    let columns = match labs.as_slice() {
        [(_, first), rest @ ..] if rest.iter().all(|(_, columns)| columns == first) => {
            (*first).to_string()
        }
        several => {
            let each = several.iter().map(|(lab, columns)| format!("{columns} (lab {lab})"));
            each.collect::<Vec<_>>().join("; ")
        }
    };
    format!("Figures after \"Passed\": {columns}.")
}

/// Lists the notes of runs that passed, each note once. The output of many runs is not shown.
pub(crate) fn notes_of_passed_runs(results: &Results) -> String {
    // The number of runs with each note, and the test, seed and words of the first of them.
    let mut notes: SortedMap<(NoteId, String), (usize, &str, u64, &str)> = SortedMap::new();
    for test in &results.tests {
        for run in test.runs.iter().filter(|run| run.verdict == RunVerdict::Pass) {
            // The end of the summary names the missing facts.
            for note in run.notes.iter().filter(|note| note.id != NoteId::MissingFacts) {
                let (runs, ..) = notes.entry(note.key()).or_insert((
                    0,
                    &test.selected().test.name,
                    run.seed,
                    note,
                ));
                *runs += 1;
            }
        }
    }
    let mut text = String::new();
    for (runs, test, seed, note) in notes.values().take(MAX_LISTED_NOTES) {
        let (runs, note) = (counted(runs, "run"), printable(note));
        let _ = writeln!(text, "note  {runs}, first {test} seed {seed}: {note}");
    }
    if notes.len() > MAX_LISTED_NOTES {
        let _ = writeln!(text, "... and {} more notes", notes.len() - MAX_LISTED_NOTES);
    }
    text
}

/// Returns the tests and points of each part, one per line. If there are several parts, the last
/// line is the total. `worth` returns the points of a part.
pub(crate) fn points_table(results: &Results, worth: impl Fn(&Part) -> f64) -> String {
    let widest = |length: fn(&Part) -> usize| {
        results.parts().map(|(part, _)| length(part)).max().unwrap_or(0)
    };
    let names = widest(|part| part.name.len());
    let titles = widest(|part| part.title.chars().count());
    let line = |label: String, tests| points_line(&label, tests, results.runs_per_test(), &worth);
    let mut text = String::new();
    for (part, tests) in results.parts() {
        text += &line(format!("{:<names$}  {:<titles$}", part.name, part.title), tests);
    }
    if results.parts().count() > 1 {
        text += &line(format!("{:<width$}", "total", width = names + 2 + titles), &results.tests);
    }
    text
}

/// If tests were stopped, the line has no points, because they would look like lost points.
fn points_line(
    label: &str,
    tests: &[TestResults],
    runs: u32,
    worth: impl Fn(&Part) -> f64,
) -> String {
    let with = |verdict| tests.iter().filter(move |test| test.verdict(runs) == verdict);
    let of_test = |test: &TestResults| {
        let SelectedTest { part, test } = test.selected();
        worth(part) * part.share_of(test)
    };
    let earned = format_points(with(RunVerdict::Pass).map(of_test).sum());
    let possible: f64 = tests.iter().map(of_test).sum();
    let points = if with(RunVerdict::Stopped).next().is_some() {
        String::from("not finished")
    } else if possible == 0.0 {
        String::from("no points")
    } else {
        format!("{earned}/{} points", format_points(possible))
    };
    let passed = format!("{}/{}", with(RunVerdict::Pass).count(), tests.len());
    format!("{label}  {passed:>5} tests  {points:>14}\n")
}

/// Returns the result in one line. `invalid_files` is the number of scenario files that should have
/// been played too.
pub(crate) fn verdict_line(
    results: &Results,
    interrupted_by: Option<i32>,
    invalid_files: usize,
    colors: Colors,
) -> String {
    if invalid_files > 0 && overall_verdict(results) == RunVerdict::Pass {
        let passed = counted(results.tests.len(), "test");
        let files = counted(invalid_files, "scenario file");
        format!("{}  {passed} passed, but {files} could not be played\n", colors.unfinished())
    } else {
        overall_line(results, interrupted_by, colors) + "\n"
    }
}

/// Returns the time and the memory, in one line.
pub(crate) fn costs_line(results: &Results, cpu: Duration) -> String {
    let wall = results.began.elapsed().as_secs_f64();
    let mut text = format!("{wall:.1} s, {:.1} s of CPU", cpu.as_secs_f64());
    if let Some((test, peak)) = results.peak_memory() {
        let peak = peak.div_ceil(1024 * 1024);
        let _ = write!(text, ", largest test process {peak} MiB ({})", test.selected().test.name);
    }
    text + "\n"
}

/// If everything passed, returns a line that suggests to finish the parts that were run completely.
/// Otherwise, returns an empty string.
pub(crate) fn finish(results: &Results, course: &Course) -> String {
    let parts: Vec<&Part> = passed_parts(results).filter(|part| !part.is_beyond()).collect();
    if parts.is_empty() {
        return String::new();
    }
    let targets = make_targets(&parts, course).replace(' ', " finish-");
    format!("finish  {MAKE} finish-{targets} also looks for the bugs that these tests miss\n")
}

/// Returns the parts that were run completely, if all tests passed.
fn passed_parts<'c>(results: &Results<'c>) -> impl Iterator<Item = &'c Part> {
    let has_passed = overall_verdict(results) == RunVerdict::Pass;
    let is_whole = move |(part, score): &(&Part, Score)| score.tests == part.tests.len();
    results.by_part().into_iter().filter(move |it| has_passed && is_whole(it)).map(|(part, _)| part)
}

/// Returns the names of parts. The name of a group replaces those of all its parts.
fn make_targets(parts: &[&Part], course: &Course) -> String {
    let mut words = Vec::new();
    for parts in parts.chunk_by(|one, next| one.group() == next.group()) {
        let group = parts[0].group();
        match parts {
            several @ [_, _, ..] if course.parts_named(group).len() == several.len() => {
                words.push(group);
            }
            _ => words.extend(parts.iter().map(|part| part.name.as_str())),
        }
    }
    words.join(" ")
}

fn overall_line(results: &Results, interrupted_by: Option<i32>, colors: Colors) -> String {
    let verdict = overall_verdict(results);
    let mut text = colors.paint(verdict, verdict);
    match (verdict, interrupted_by) {
        (RunVerdict::Stopped, Some(signal)) => {
            let _ = write!(text, " by {}", labos::signal::name(signal).unwrap_or("a signal"));
        }
        (RunVerdict::Stopped, None) if results.tests_with(RunVerdict::Fail) > 0 => {
            text += " at the first failure";
        }
        _ => {}
    }
    let (passed, all) = (results.tests_with(RunVerdict::Pass), results.tests.len());
    let ended = results.sum(TestResults::ended_runs);
    if verdict == RunVerdict::Stopped && ended == results.runs_with(RunVerdict::Pass) {
        let runs = counted(ended, "run");
        return format!("{text}  no failure in {runs}; {passed} of {all} tests finished");
    }
    let _ = write!(text, "  {passed} of {all} tests passed");
    for (verdict, what) in [
        (RunVerdict::Fail, "failed"),
        (RunVerdict::Undecided, "undecided"),
        (RunVerdict::Kit, "could not be run"),
        (RunVerdict::Stopped, "not finished"),
    ] {
        let count = results.tests_with(verdict);
        if count > 0 {
            text += &format!(", {count} {what}");
        }
    }
    if results.runs_with(RunVerdict::Busy) > 0 {
        let runs = counted(results.runs_with(RunVerdict::Busy), "run");
        text += &format!("; {runs} failed on a busy machine and passed when run again");
    }
    text
}

/// Returns the worst verdict on a test.
fn overall_verdict(results: &Results) -> RunVerdict {
    use RunVerdict::{Fail, Kit, Pass, Stopped, Undecided};
    let mut by_weight = [Stopped, Kit, Fail, Undecided].into_iter();
    by_weight.find(|verdict| results.tests_with(*verdict) > 0).unwrap_or(Pass)
}

#[test]
fn the_last_line_gives_the_time_and_names_the_largest_process() {
    let course = crate::sample::course();
    let tests = crate::sample::all(&course);
    let mut results = Results::new(&tests[..4], course::Mode::Os, 1);
    for test in 0..4 {
        results.add(test, crate::sample::run(RunVerdict::Pass, 1, 3));
    }
    let text = costs_line(&results, Duration::from_secs(7));
    assert!(text.contains(" s, 7.0 s of CPU, largest test process 3 MiB ("), "{text}");
}
