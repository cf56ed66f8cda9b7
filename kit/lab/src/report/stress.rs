//! The output of `lab stress`, `lab hunt` and `lab merge`: the progress, and the last line.

use crate::report::color::Colors;
use crate::report::one_run::observation;
use crate::report::table::with_thousands_separators;
use crate::report::text::{counted, printable};
use crate::run::results::Results;
use crate::run::select::SelectedTest;
use course::{Exit, Mode, Run, RunShare, RunVerdict};
use std::time::Duration;

/// Returns the first line, which says what will run.
pub(crate) fn heading(results: &Results, time: Option<Duration>) -> String {
    let count = results.tests.len() / results.modes().len();
    let how = match results.modes().as_slice() {
        [Mode::Os] => "on real threads",
        [Mode::Process] => "each server in its own process",
        [Mode::Sim] => "simulated",
        _ => "alternately on real threads and simulated",
    };
    let what = if results.is_hunt() {
        format!("Hunting for bugs in {}", counted(count, "part"))
    } else {
        format!("{} {how}", counted(count, "test"))
    };
    let until = match (results.setup.runs, time) {
        (Some(runs), _) => format!("{} each", counted_runs(results, runs.into())),
        (None, Some(time)) => format!("for {}", format_duration(time)),
        (None, None) => String::from("until Ctrl-C"),
    };
    let share = match results.share {
        RunShare::WHOLE => String::new(),
        share => format!(", share {share}"),
    };
    let earlier = match results.finished_runs() {
        0 => String::new(),
        done => format!(" {} are already done.", with_thousands_separators(done)),
    };
    format!("{what}, {until}{share}.{earlier}\n")
}

/// Returns the number of finished runs or elapsed seconds, the total if there is a limit, and a
/// line that describes the progress. If the user set a time limit, `time` contains it and the time
/// left.
pub(crate) fn progress(
    results: &Results,
    time: Option<(Duration, Duration)>,
) -> (u64, Option<u64>, String) {
    let (part, runs, seconds) =
        (results.run_numbers(), results.finished_runs(), results.wall_seconds);
    let all = results.setup.runs.map(|_| (part.end - part.start) * results.tests.len() as u64);
    let by_runs = all.filter(|_| runs > 0).map(|all| {
        Duration::from_secs_f64(seconds / runs as f64 * all.saturating_sub(runs) as f64)
    });
    let (done, of, left) = match time {
        Some((all, left)) if by_runs.is_none_or(|by_runs| left < by_runs) => {
            (all.saturating_sub(left).as_secs(), Some(all.as_secs()), Some(left))
        }
        _ => (runs, all, by_runs),
    };
    let a_minute = runs as f64 * 60.0 / seconds.max(0.001);
    let (runs, failed) =
        (counted_runs(results, runs), with_thousands_separators(results.sum(|test| test.failed)));
    let left = left.map(|left| format!(", {} left", format_duration(left))).unwrap_or_default();
    (done, of, format!("{runs}, {a_minute:.0} per minute, {failed} failed{left}"))
}

/// Describes the first failure of a kind in one line. The line does not name its files, because
/// those of a shorter failure may replace them.
pub(crate) fn new_failure_line(selected: &SelectedTest, run: &Run, colors: Colors) -> String {
    let (word, name, what) = (colors.word(run), &selected.test.name, observation(run));
    match run.open_task() {
        Some(_) => format!("{word}  {name}\n"),
        None => format!("{word}  {name}  {what}\n"),
    }
}

/// Returns the last line: `PASS  10,000 runs of 2C, 0 failed (kit 2026.2, commit 1a2b3c4)`. The
/// first word depends on the exit code. If that is because tests have no run, a line before it
/// names them.
pub(crate) fn final_summary(results: &Results, exit: Exit, colors: Colors) -> String {
    let is_unfinished = exit == Exit::Undecided && results.exit_by_failures() == Exit::Passed;
    let verdict = match exit {
        Exit::Passed if results.untested().next().is_none() => RunVerdict::Pass,
        Exit::Passed | Exit::Interrupted(_) => RunVerdict::Stopped,
        Exit::Undecided => RunVerdict::Undecided,
        Exit::Failed => RunVerdict::Fail,
        Exit::KitFault | Exit::NotBuilt | Exit::Usage => RunVerdict::Kit,
    };
    let word = if is_unfinished { colors.unfinished() } else { colors.paint(verdict, verdict) };
    let has_untested = is_unfinished && results.untested().next().is_some();
    let untested = if has_untested { untested_line(results) } else { String::new() };
    let runs = counted_runs(results, results.finished_runs());
    let asked = results.setup.asked.join(" ");
    let took = format_duration(Duration::from_secs_f64(results.wall_seconds));
    let commit = results.setup.commit.as_ref().map(|commit| format!(", commit {commit}"));
    let (kit, commit) = (&results.setup.kit_version, commit.unwrap_or_default());
    let failed = with_thousands_separators(results.sum(|test| test.failed));
    let counts = format!("{runs} of {asked} in {took}{}, {failed} failed", least_runs(results));
    format!("{untested}{word}  {counts} (kit {kit}{commit})\n")
}

/// Says how often the least tested test has run, because most runs are those of the shortest tests.
fn least_runs(results: &Results) -> String {
    let runs_of = |name: &str| results.sum(|it| u64::from(it.name == name) * it.counted_runs());
    let has_several = results.tests.len() > results.modes().len() && !results.is_hunt();
    match results.tests.iter().map(|test| runs_of(&test.name)).min().filter(|_| has_several) {
        None | Some(0) => String::new(),
        Some(runs) => {
            format!(", each test at least {}", counted(with_thousands_separators(runs), "time"))
        }
    }
}

fn untested_line(results: &Results) -> String {
    let names: Vec<&str> = results.untested().map(|test| test.name.as_str()).collect();
    let listed = printable(&names.join(" ")).into_owned();
    format!("no run counts for {}, so allow more time: {listed}\n", counted(names.len(), "test"))
}

/// `1,000 runs`, or `1,000 scenarios` in a hunt.
fn counted_runs(results: &Results, runs: u64) -> String {
    counted(with_thousands_separators(runs), if results.is_hunt() { "scenario" } else { "run" })
}

/// Draws a badge for a README, 20 pixels high. It says which tests ran, and how often they passed.
pub(crate) fn badge(results: &Results) -> String {
    let asked = results.setup.asked.join(" ");
    let runs = with_thousands_separators(results.finished_runs());
    let runs = format!("{runs} runs{}, 0 failed", least_runs(results));
    // Letters of this size are at most 7 pixels wide.
    let [left, right] = [&asked, &runs].map(|text| 7 * text.chars().count() + 10);
    let (width, middle, end) = (left + right, left / 2, left + right / 2);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"20\" \
         font-family=\"Verdana, sans-serif\" font-size=\"11\" fill=\"#fff\" \
         text-anchor=\"middle\">\n\
         <title>{asked}: {runs}</title>\n\
         <rect width=\"{width}\" height=\"20\" rx=\"3\" fill=\"#555\"/>\n\
         <rect x=\"{left}\" width=\"{right}\" height=\"20\" rx=\"3\" fill=\"#2e7d32\"/>\n\
         <text x=\"{middle}\" y=\"14\">{asked}</text>\n\
         <text x=\"{end}\" y=\"14\">{runs}</text>\n\
         </svg>\n"
    )
}

/// `90 s`, `30 min`, `8 h 5 min`.
fn format_duration(time: Duration) -> String {
    let seconds = time.as_secs();
    match (seconds / 3600, seconds / 60 % 60) {
        (0, _) if seconds < 120 => format!("{seconds} s"),
        (0, minutes) => format!("{minutes} min"),
        (hours, 0) => format!("{hours} h"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

#[test]
fn a_time_is_short() {
    let lengths =
        [5, 119, 120, 3600, 29_100].map(|seconds| format_duration(Duration::from_secs(seconds)));
    assert_eq!(lengths, ["5 s", "119 s", "2 min", "1 h", "8 h 5 min"]);
}
