//! Checks that situations are counted per run, and that a situation that never occurred is reported
//! only if this is unusual.

use super::{by_part, lines, paragraph};
use crate::run::results::Results;
use crate::sample;
use course::RunVerdict::{self, Fail, Pass};
use course::{Mode, Reached, ReferenceCoverage, Run, Simulated, Situation};
use serde_json::json;

/// So many runs with this verdict, each of which reached these situations. `None` means that their
/// messages report none.
type Runs = (usize, RunVerdict, Option<&'static [Situation]>);

/// The runs of `initial_2a` and of `agree_2b`.
type OfBoth<'r> = [&'r [Runs]; 2];

const NONE: Option<&[Situation]> = Some(&[]);
const SPLIT: Option<&[Situation]> = Some(&[Situation::SplitVotes]);
const CONFLICTS: Option<&[Situation]> = Some(&[Situation::Conflicts]);
const BOTH: Option<&[Situation]> = Some(&[Situation::SplitVotes, Situation::Conflicts]);

/// Checks the results of these runs, and a reference that reached split votes and conflicts this
/// often in 100 runs of each test.
fn with(
    [of_2a, of_2b]: OfBoth,
    reference: [[u32; 2]; 2],
    check: impl Fn(&Results, &ReferenceCoverage),
) {
    let course = sample::course();
    let mut results = Results::new(&sample::all(&course)[..3], Mode::Sim, 100);
    for (test, runs) in [(0, of_2a), (2, of_2b)] {
        for (count, verdict, reached) in runs {
            let reached = reached.map(|reached| Reached::from_iter(reached.iter().copied()));
            let simulated = Some(Simulated { reached, ..Simulated::default() });
            let run = Run { simulated, ..sample::run(*verdict, 1, 1) };
            for _ in 0..*count {
                results.add(test, run.clone());
            }
        }
    }
    let [of_2a, of_2b] = reference.map(|[split, conflicts]| {
        json!({ "runs": 100, "reached": { "split votes": split, "conflicts": conflicts } })
    });
    let reference = json!({ "tests": { "initial_2a": of_2a, "agree_2b": of_2b } });
    check(&results, &serde_json::from_value(reference).expect("the sample is a table"));
}

#[test]
fn a_part_is_a_line_and_what_never_occurred_is_told_if_that_is_unusual() {
    let mixed: &[Runs] = &[(2, Pass, BOTH), (1, Fail, SPLIT)];
    let rows: [(OfBoth, [[u32; 2]; 2], &str); 7] = [
        (
            [mixed, &[(10, Pass, CONFLICTS)]],
            [[0, 0], [29, 0]],
            "reached 2A  in 3 runs: split votes 3, conflicts 2\n\
             reached 2B  in 10 runs: conflicts 10\n",
        ),
        // The reference would reach split votes three times.
        (
            [&[], &[(10, Pass, CONFLICTS)]],
            [[0, 0], [30, 0]],
            "reached 2B  in 10 runs: split votes 0, conflicts 10\n",
        ),
        // The reference surely reaches split votes in 49 - 2 * 7 of 100 runs.
        (
            [&[], &[(58, Pass, CONFLICTS)]],
            [[100, 100], [49, 0]],
            "reached 2B  in 58 runs: split votes 0, conflicts 58\n\
             never reached in 2B: split votes (the reference reaches it in about 28 of 58 runs); \
             your election\n        timeouts may leave no room for it\n",
        ),
        (
            [&[], &[(57, Pass, CONFLICTS)]],
            [[100, 100], [49, 0]],
            "reached 2B  in 57 runs: split votes 0, conflicts 57\n",
        ),
        (
            [&[(99, Pass, NONE), (1, Fail, SPLIT)], &[]],
            [[90, 0], [0, 0]],
            "reached 2A  in 100 runs: split votes 1\n",
        ),
        // Failed runs end early.
        (
            [&[(100, Fail, CONFLICTS)], &[]],
            [[90, 90], [0, 0]],
            "reached 2A  in 100 runs: conflicts 100\n",
        ),
        ([&[(100, Pass, None)], &[]], [[90, 90], [90, 90]], ""),
    ];
    for (runs, reference, text) in rows {
        with(runs, reference, |results, reference| assert_eq!(lines(results, reference), text));
    }
}

#[test]
fn machines_read_the_same() {
    with([&[(100, Pass, None)], &[]], [[90, 90], [90, 90]], |results, reference| {
        assert!(by_part(results, reference).is_empty());
    });
    with([&[(50, Pass, CONFLICTS)], &[]], [[64, 0], [0, 0]], |results, reference| {
        let parts = by_part(results, reference);
        let [(part, reached)] = parts.as_slice() else { panic!("2A was run") };
        assert_eq!(part.name, "2A");
        assert_eq!(
            serde_json::to_value(reached).unwrap(),
            json!({ "runs": 50, "situations": { "split votes": 0, "conflicts": 50 },
                "never": { "split votes": 32 } })
        );
    });
}

#[test]
fn a_long_line_is_broken_between_two_items() {
    let items = (10..40).map(|number| format!("an item {number}"));
    let text = paragraph("reached: ", items);
    assert!(text.lines().all(|line| line.chars().count() <= 100 && !line.ends_with(' ')));
    // Each line has seven items.
    assert_eq!(text.matches("\n        an item").count(), 4);
    assert!(text.ends_with("an item 38, an item 39\n"));
}
