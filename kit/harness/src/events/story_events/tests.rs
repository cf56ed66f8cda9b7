use super::*;
use std::time::Duration;

const RETRY: &str = "client 1 -> S0 KV.Get silent\nS0 -> S1 AppendEntries t1 matched";

const OTHER_CLIENT: &str = "client 2 called\nclient 2 -> S0 KV.Get silent\nclient 2 returned";

/// More rounds than all blocks can hold.
const MANY: usize = 20_000;

#[derive(Default)]
struct Run {
    events: StoryEvents,
    count: u64,
}

impl Run {
    /// Plays these steps several times. Returns the number of their first event.
    fn play(&mut self, steps: &str, times: usize) -> u64 {
        let first = self.count + 1;
        let events = trace_text::trace(&format!("not started\n{steps}")).events;
        for event in events.iter().cycle().take(events.len() * times) {
            self.add(event.what.clone(), None);
        }
        first
    }

    fn add(&mut self, mut what: EventKind, about: Option<About>) -> u64 {
        self.count += 1;
        what.set_about(about);
        let event = Event { number: self.count, at: Duration::ZERO, thread: None, what };
        self.events.see(&event);
        self.count
    }

    fn kept(&self) -> Kept {
        self.events.kept().expect("no other thread")
    }

    fn covers(&self, first: u64, last: u64) -> bool {
        self.kept().thinned.iter().any(|range| range.contains(&first) && range.contains(&last))
    }
}

#[test]
fn a_long_stall_keeps_its_beginning_and_its_end() {
    let mut run = Run::default();
    let crash = run.play("S2 crashed", 1);
    run.play(OTHER_CLIENT, MANY);
    let called = run.play("client 1 called", 1);
    run.play(RETRY, MANY);
    assert!(run.covers(called - 5_000, called + 5_000) && run.covers(run.count - 5_000, run.count));
    assert!(!run.covers(called, run.count) && !run.covers(crash, called));
    let kept = run.kept().events;
    assert!(kept.contains_key(&crash) && kept.contains_key(&called));
    assert!(kept.len() <= MAX_BLOCKS * (BLOCK_BYTES / EVENT_BYTES + 3), "{}", kept.len());
}

#[test]
fn a_call_that_is_meant_to_wait_does_not_displace_a_later_stall() {
    let mut run = Run::default();
    let cut_off = run.play("client 3 called", 1);
    run.play(OTHER_CLIENT, MANY);
    let called = run.play("client 1 called", 1);
    run.play(RETRY, MANY);
    assert!(run.covers(cut_off, cut_off + 1_000) && run.covers(called - 1_000, called + 1_000));
}

#[test]
fn the_wait_for_a_lock_keeps_its_beginning_although_each_poll_returns() {
    let mut run = Run::default();
    let about = About::Lock { client: 2, key: "A".into(), step: LockStep::Asks };
    let asked =
        run.add(EventKind::Step { text: String::new(), label: None, about: None }, Some(about));
    run.play(OTHER_CLIENT, MANY);
    assert!(run.covers(asked, asked + 1_000));
}

#[test]
fn a_kept_operation_keeps_its_return() {
    let mut run = Run::default();
    run.play("client 1 called\nclient 3 called", 1);
    run.play(RETRY, MANY / 2);
    let returned = run.play("client 3 returned", 1);
    run.play(RETRY, MANY);
    assert!(!run.covers(returned, returned) && run.kept().events.contains_key(&returned));
}

#[test]
fn rafts_routine_is_omitted_only_if_the_test_has_clients() {
    let mut run = Run::default();
    run.play("S0 -> S1 AppendEntries t1 matched", 10);
    assert_eq!(run.kept().events.len() as u64, run.count);
    let called = run.play("client 1 called", 1);
    run.play("S0 -> S1 AppendEntries t1 matched unsaved", 10);
    assert_eq!(run.kept().events.len() as u64, called);
    let elected = run.play("S1 -> S0 AppendEntries t2", 1);
    assert!(run.kept().events.range(elected..).next().is_some() && run.covers(1, run.count));
}

#[test]
fn long_texts_count_against_the_limit() {
    let mut run = Run::default();
    for _ in 0..1_000 {
        run.add(
            EventKind::Called { client: 1, operation: "x".repeat(BLOCK_BYTES / 8), about: None },
            None,
        );
    }
    assert!(run.kept().events.len() <= 4 * MAX_BLOCKS);
    assert!(size_of::<Event>() + size_of::<Call>() <= EVENT_BYTES);
}
