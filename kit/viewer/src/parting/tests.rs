use super::*;

fn run(seed: u64, steps: &str) -> Trace {
    let mut trace = trace_text::trace(&format!("not started\n{steps}"));
    trace.header.seed = seed;
    trace
}

/// Returns the numbers of the events at which the runs begin to differ.
fn numbers(failing: &Trace, passing: &Trace) -> Option<(u64, u64)> {
    parting(failing, passing).map(|(one, other)| (one.number, other.number))
}

#[test]
fn runs_of_one_seed_part_at_the_first_event_that_differs_in_anything() {
    let failing = run(7, "S1 applied 1\n-- a\nS1 applied 2");
    assert_eq!(numbers(&failing, &failing), None);
    assert_eq!(numbers(&failing, &run(7, "S1 applied 1\nat 3\n-- a\nS1 applied 2")), Some((2, 2)));
    assert_eq!(numbers(&failing, &run(7, "S1 applied 1\n-- a")), Some((3, 2)));
}

#[test]
fn runs_of_two_seeds_part_where_their_stories_do() {
    let failing = run(7, "S1 applied 1\n-- a\nS1 applied 2 3");
    let other = run(8, "-- b\nat 5\nS1 applied 1 2\nat 9\nS1 applied 4");
    assert_eq!(numbers(&failing, &other), Some((4, 4)));
}
