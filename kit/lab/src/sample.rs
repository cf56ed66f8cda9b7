//! A small course and made-up runs, for the unit tests.

use crate::run::select::SelectedTest;
use course::{Course, Figures, Run, RunVerdict, Work};
use serde_json::json;
use std::time::Duration;

/// Returns a course with two parts of Lab 2 and one of Lab 3, whose tests need more CPU time.
pub(crate) fn course() -> Course {
    let part = |name: &str, tests_per_core: u32, tests: &[(&str, u32, u64)]| {
        let tests = tests.iter().map(|(test, points, seconds)| {
            json!({ "name": test, "title": format!("the {test}"), "points": points,
                "seconds": seconds, "scheduling_points": 100_000 })
        });
        json!({ "name": name, "title": format!("part {name}"), "key": name, "package": "tests",
            "binary": format!("part_{}", name.to_lowercase()), "tests_per_core": tests_per_core,
            "heading": "Test ({part}): {title}", "figures": format!("figures of {}", &name[..1]),
            "test": tests.collect::<Vec<_>>() })
    };
    let parts = [
        part("2A", 4, &[("initial_2a", 60, 3), ("many_2a", 40, 7)]),
        part("2B", 4, &[("agree_2b", 50, 1), ("rejoin_2b", 50, 7)]),
        part("3A", 1, &[("clients_3a", 100, 15)]),
    ];
    Course { parts: serde_json::from_value(json!(parts)).expect("the parts are valid") }
}

pub(crate) fn all(course: &Course) -> Vec<SelectedTest<'_>> {
    course.tests().map(|(part, test)| SelectedTest { part, test }).collect()
}

/// Returns a run that ended with this verdict after this many seconds.
pub(crate) fn run(verdict: RunVerdict, number: u32, seconds: u64) -> Run {
    let (duration, work) =
        (Duration::from_millis(3070), Work::Agreement { bytes: 16278, agreements: 0 });
    let figures = Figures { duration, servers: 3, rpcs: 58, work };
    let passed = verdict == RunVerdict::Pass;
    Run {
        number,
        seed: 7,
        verdict,
        what: (!passed).then(|| String::from("lost entry 7")),
        figures: if passed { vec![figures.line("Test (2A): the initial_2a")] } else { Vec::new() },
        wall: Duration::from_secs(seconds),
        cpu: Duration::from_millis(500),
        peak_memory: 3 << 20,
        ..Run::default()
    }
}

/// Returns the `file:line` of the first line of the reference that contains this text.
pub(crate) fn line_with(file: &str, text: &str) -> String {
    let source = std::fs::read_to_string(course::root().join(file)).expect("a file of the tree");
    let index = source.lines().position(|line| line.contains(text)).expect("the file has the text");
    format!("{file}:{}", index + 1)
}
