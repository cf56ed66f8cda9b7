//! `CHECK=determinism`: simulates each seed again, in another process. If the second run differs,
//! the report names the first event that differs.

use super::{describe_difference, same_behavior};
use crate::run::artifacts::RunId;
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use course::{Run, RunVerdict, Seeds, SortedMap, TestRequest};
use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

/// At most this many common events are printed before the first difference.
const CONTEXT_EVENTS: usize = 3;

const NONDETERMINISM_SUSPECTS: &str =
    "  suspects a static that carries state from one seed to the next
           a library's clock, random numbers or hash maps, which do not depend on the seed
           an address that is printed, compared or hashed
           a lock that the Display or Debug of a debug! line waits for (only one run logged)
";

/// The explanation if two runs of a seed differ after other seeds, but not without them.
const SAME_WITHOUT_EARLIER_SEEDS_NOTE: &str = "  alone    without earlier seeds, both runs behave \
    identically: state leaks from one seed to the next\n";

impl Runner<'_> {
    /// Simulates the seeds again, with logging, in two halves. The seeds of the second half then
    /// run after fewer other seeds than the first time.
    pub(super) fn compare_with_second_runs(
        &self,
        selected: &SelectedTest,
        seeds: Seeds,
        results: &mut [Run],
    ) {
        let (first_half, second_half) = split_in_halves(seeds);
        let mut again = Vec::new();
        for half in [Some(first_half), second_half].into_iter().flatten() {
            again.extend(
                self.simulate(selected, half, &self.request_with_discarded_log(), |_| true),
            );
        }
        let again: SortedMap<u64, Run> =
            again.into_iter().map(|result| (result.seed, result)).collect();
        for result in results {
            let Some(again) = again.get(&result.seed) else { continue };
            result.cpu += again.cpu;
            let stopped =
                result.verdict == RunVerdict::Stopped || again.verdict == RunVerdict::Stopped;
            let Some(difference) = describe_difference(result, again).filter(|_| !stopped) else {
                continue;
            };
            let start = second_half.filter(|half| half.contains(result.seed)).unwrap_or(first_half);
            let divergence = self.find_divergence(selected, seeds, start, result.seed);
            // This text does not contain the hashes, because failures are grouped by it.
            result.what = Some(String::from("two runs with the same seed differ"));
            result.report = format!("{difference}\n{}", report(divergence));
            if let Some(alone) = self.reproducible_run_alone(selected, result.seed) {
                result.report += SAME_WITHOUT_EARLIER_SEEDS_NOTE;
                // At least one of the two runs differs from the run without earlier seeds.
                result.after_seeds = if same_behavior(&alone, result) {
                    again.after_seeds
                } else {
                    result.after_seeds
                };
                result.needs_earlier_seeds = true;
            }
            result.verdict = RunVerdict::Differs;
            result.figures.clear();
        }
    }

    /// Simulates the seed twice without earlier seeds. Returns the result if both runs behave
    /// identically.
    fn reproducible_run_alone(&self, selected: &SelectedTest, seed: u64) -> Option<Run> {
        let alone = |request: &TestRequest| {
            self.simulate(selected, Seeds::one(seed), request, |_| true).pop()
        };
        // If a result is missing, the invocation was stopped.
        let (one, other) = (alone(&self.request)?, alone(&self.request_with_discarded_log())?);
        same_behavior(&one, &other).then_some(one)
    }

    /// Simulates a seed twice more in the same way, to find where the two runs diverge.
    fn find_divergence(
        &self,
        selected: &SelectedTest,
        first: Seeds,
        second: Seeds,
        seed: u64,
    ) -> io::Result<Option<String>> {
        let traced = |seeds: Seeds, request: TestRequest, trace: &Path| {
            let request = TestRequest { trace: Some(trace.to_path_buf()), ..request };
            self.simulate(selected, seeds.up_to(seed), &request, |_| true);
        };
        let files = self.artifacts.begin(&RunId::simulated(&selected.test.name, seed))?;
        let (one, other) = (files.file("trace.txt"), files.file("trace.logging.txt"));
        traced(first, self.request.clone(), &one);
        traced(second, self.request_with_discarded_log(), &other);
        let divergence = first_difference(&one, &other);
        self.artifacts.discard(files);
        divergence
    }
}

/// Divides the seeds into two halves. A single seed has no second half.
fn split_in_halves(seeds: Seeds) -> (Seeds, Option<Seeds>) {
    let count = seeds.count().unwrap_or(u32::MAX);
    let half = count.div_ceil(2);
    (seeds.part(0, half), (half < count).then(|| seeds.part(half, count - half)))
}

/// Describes the first difference between the traces in two files, or returns `None`.
fn first_difference(one: &Path, other: &Path) -> io::Result<Option<String>> {
    let [mut one, mut other] = [File::open(one)?, File::open(other)?].map(BufReader::new);
    // The last events that both traces have in common, and the number of all common events.
    let (mut before, mut common) = (VecDeque::new(), 0);
    let next = loop {
        match [next_line(&mut one)?, next_line(&mut other)?] {
            [None, None] => return Ok(None),
            [Some(same), Some(another)] if same == another => {
                common += 1;
                before.push_back(same);
                if before.len() > CONTEXT_EVENTS {
                    before.pop_front();
                }
            }
            next => break next,
        }
    };
    let mut text = format!("the runs differ at event {}\n", common + 1);
    before.iter().for_each(|event| text += &format!("  both     {event}\n"));
    for (label, event) in ["first  ", "second "].into_iter().zip(next) {
        let event = event.as_deref().unwrap_or("(no more events)");
        text += &format!("  {label}  {event}\n");
    }
    Ok(Some(text))
}

fn next_line(trace: &mut impl BufRead) -> io::Result<Option<String>> {
    let mut bytes = Vec::new();
    let read = trace.read_until(b'\n', &mut bytes)?;
    Ok((read > 0).then(|| String::from_utf8_lossy(&bytes).trim_end().to_owned()))
}

/// Returns the report of a seed whose two runs differ.
fn report(divergence: io::Result<Option<String>>) -> String {
    let mut text = match divergence {
        Ok(Some(divergence)) => divergence,
        Ok(None) => String::from(
            "two more runs did not differ: the difference occurs only sometimes, or only after \
             other seeds\n",
        ),
        Err(error) => format!("cannot compare the events of the runs: {error}\n"),
    };
    text += NONDETERMINISM_SUSPECTS;
    text
}

#[test]
fn seeds_are_halved() {
    let seeds = |text: &str| text.parse::<Seeds>().expect("a valid range of seeds");
    assert_eq!(split_in_halves(seeds("5..6")), (seeds("5..6"), None));
    assert_eq!(split_in_halves(seeds("5..7")), (seeds("5..6"), Some(seeds("6..7"))));
    assert_eq!(split_in_halves(seeds("0..5")), (seeds("0..3"), Some(seeds("3..5"))));
}
