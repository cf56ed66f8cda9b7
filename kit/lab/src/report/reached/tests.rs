//! Checks that situations are counted per run, and that a situation that never occurred is reported
//! only if this is unusual.

use super::{by_part, never_reached};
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
fn what_never_occurred_is_told_if_that_is_unusual() {
    let rows: [(OfBoth, [[u32; 2]; 2], &str); 5] = [
        // The reference surely reaches split votes in 49 - 2 * 7 of 100 runs.
        (
            [&[], &[(58, Pass, CONFLICTS)]],
            [[100, 100], [49, 0]],
            "never reached in 2B: split votes (the reference reaches it in about 28 of 58 runs); \
             your election\n        timeouts may leave no room for it\n",
        ),
        ([&[], &[(57, Pass, CONFLICTS)]], [[100, 100], [49, 0]], ""),
        ([&[(99, Pass, NONE), (1, Fail, BOTH)], &[]], [[90, 0], [0, 0]], ""),
        // Failed runs end early.
        ([&[(100, Fail, CONFLICTS)], &[]], [[90, 90], [0, 0]], ""),
        ([&[(100, Pass, None)], &[]], [[90, 90], [90, 90]], ""),
    ];
    for (runs, reference, text) in rows {
        with(runs, reference, |results, reference| {
            assert_eq!(never_reached(results, reference), text);
        });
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
