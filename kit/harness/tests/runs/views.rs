//! The recording of a solution's view, for each design, and for views that cannot be used.

use super::{Directory, FIGURES, seeds_of, simulate_as};
use course::{RunVerdict, TestRequest, Views};
use harness::{Events, Figures};
use labrpc::view::{self, View};
use labrt::channel::{Select, bounded, unbounded};
use labrt::sync::atomic::{AtomicU64, Ordering::SeqCst};
use labrt::sync::{Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use std::sync::Arc;
use trace::states::{Record, Relation, ViewProblem, file};
use trace::{EventKind, Incarnation};

#[derive(Default)]
struct Shared {
    term: AtomicU64,
    commit: Mutex<u64>,
    applied: RwLock<u64>,
}

pub(super) fn begin() -> Events {
    let events = Events::begin(1, |violation| panic!("{violation}"));
    events.record(EventKind::Started { server: Incarnation::default() });
    events
}

/// Three threads each raise all three variables.
fn with_view(view: fn(&Shared) -> View) -> Figures {
    let events = begin();
    let shared = Arc::new(Shared::default());
    view::watch(&shared, view);
    let raise = || {
        shared.term.fetch_add(1, SeqCst);
        let mut commit = shared.commit.lock();
        *commit += 1;
        *shared.applied.write() += 1;
        drop(commit);
        thread::sleep(Duration::from_millis(labrt::rand::random_range(1..9)));
    };
    thread::scope(|scope| (0..3).for_each(|_| drop(scope.spawn(raise))));
    events.end().expect("no fact is missing");
    FIGURES
}

/// Returns the records of the last of some seeds. They pass, and behave as they do without a view.
fn records(scenario: fn() -> Figures) -> Vec<Record> {
    let directory = Directory::new();
    let log_file = Some(directory.0.join("log.txt"));
    let request = TestRequest { log_file, ..seeds_of("0..20") };
    let [without, with] = [Views::Off, Views::Logged].map(|views| {
        let left = simulate_as(&TestRequest { views, ..request.clone() }, &[], scenario);
        assert_eq!(left.seeds(RunVerdict::Pass).len(), 20, "{}", left.output);
        left.ended.iter().map(course::Run::hash).collect::<Vec<_>>()
    });
    assert_eq!(with, without);
    file::read(&directory.0.join(file::NAME)).expect("a file of states")
}

/// Returns the term, commitIndex and lastApplied after each step.
fn values(records: &[Record]) -> Vec<[u64; 3]> {
    let states = records.iter().filter_map(|record| match record {
        Record::Step(step) => step.state.as_ref(),
        _ => None,
    });
    states.map(|state| [state.term, state.commit, state.applied]).collect()
}

fn problem(records: &[Record]) -> &ViewProblem {
    match records.last() {
        Some(Record::Problem { place, problem }) if place.starts_with(file!()) => problem,
        last => panic!("the last record is {last:?}"),
    }
}

#[test]
fn each_critical_section_of_one_lock_is_a_step() {
    let records = records(|| {
        with_view(|shared| View { commit_index: *shared.commit.lock(), ..View::default() })
    });
    assert_eq!(values(&records), [[0, 1, 0], [0, 2, 0], [0, 3, 0]]);
    let is_whole = |record: &Record| !matches!(record, Record::Step(step) if step.is_mixed);
    assert!(records.iter().all(is_whole));
}

#[test]
fn a_view_of_several_locks_and_an_atomic_waits_until_all_are_free() {
    let records = records(|| {
        with_view(|shared| View {
            current_term: shared.term.load(SeqCst),
            last_applied: *shared.applied.read(),
            commit_index: *shared.commit.lock() + labrt::rand::random_range(0..1),
            ..View::default()
        })
    });
    let values = values(&records);
    assert!(values.iter().all(|[_, commit, applied]| commit == applied), "{values:?}");
    assert_eq!(values.last(), Some(&[3, 3, 3]));
}

#[test]
fn the_first_step_of_an_owner_contains_its_save() {
    let records = records(|| {
        let events = begin();
        view::show(View::default);
        let server = Incarnation::default();
        events.record(EventKind::Saved { server, state_bytes: 9, snapshot_bytes: 0 });
        view::show(|| View { current_term: 1, ..View::default() });
        events.end().expect("no fact is missing");
        FIGURES
    });
    assert!(matches!(&records[2], Record::Step(step) if step.after < step.until), "{records:?}");
}

#[test]
fn an_owner_that_takes_two_messages_between_views_makes_a_mixed_step() {
    let records = records(|| {
        let events = begin();
        let (sender, receiver) = unbounded();
        (1..=3).for_each(|term| sender.send(term).unwrap());
        let owner = move || {
            let show = |current_term| view::show(|| View { current_term, ..View::default() });
            show(0);
            show(receiver.recv().unwrap());
            show(receiver.try_iter().last().unwrap());
        };
        thread::spawn(owner).join().unwrap();
        events.end().expect("no fact is missing");
        FIGURES
    });
    let is_mixed = |record: &Record| matches!(record, Record::Step(step) if step.is_mixed);
    assert_eq!(values(&records), [[1, 0, 0], [3, 0, 0]]);
    assert_eq!(
        records.iter().map(is_mixed).collect::<Vec<bool>>(),
        [false, false, false, true, false]
    );
}

#[test]
fn a_message_from_a_select_counts_once() {
    let records = records(|| {
        let events = begin();
        let show = |current_term| view::show(|| View { current_term, ..View::default() });
        show(0);
        // The second view makes this thread the owner.
        show(0);
        for (term, capacity) in [(1, 0), (2, 1)] {
            let (sender, receiver) = bounded(capacity);
            thread::spawn(move || sender.send(term).unwrap());
            thread::sleep(Duration::from_secs(1));
            let mut select = Select::new();
            select.recv(&receiver);
            show(select.select().recv(&receiver).unwrap());
        }
        events.end().expect("no fact is missing");
        FIGURES
    });
    assert_eq!(values(&records), [[1, 0, 0], [2, 0, 0]]);
    assert!(!records.iter().any(|record| matches!(record, Record::Step(step) if step.is_mixed)));
}

#[test]
fn a_view_that_panics_is_named() {
    let records = records(|| {
        with_view(|shared| {
            assert!(*shared.commit.lock() < 2, "on purpose");
            View::default()
        })
    });
    assert!(
        matches!(problem(&records), ViewProblem::Panics { message, .. } if message == "on purpose")
    );
}

#[test]
fn a_view_that_sleeps_is_named() {
    let records = records(|| {
        with_view(|shared| {
            thread::sleep(Duration::from_millis(*shared.commit.lock() + 1));
            View::default()
        })
    });
    assert!(matches!(problem(&records), ViewProblem::Acts { place } if place.starts_with(file!())));
}

#[test]
fn a_view_that_changes_an_atomic_is_named() {
    let records = records(|| {
        with_view(|shared| View { current_term: shared.term.swap(7, SeqCst), ..View::default() })
    });
    assert!(matches!(problem(&records), ViewProblem::Acts { .. }));
}

#[test]
fn a_view_that_takes_its_lock_twice_is_named() {
    let records = records(|| {
        with_view(|shared| View {
            commit_index: *shared.commit.lock(),
            last_applied: *shared.commit.lock(),
            ..View::default()
        })
    });
    assert_eq!(problem(&records), &ViewProblem::Blocked);
}

#[test]
fn a_view_without_a_lock_is_named() {
    assert_eq!(problem(&records(|| with_view(|_| View::default()))), &ViewProblem::Unguarded);
}

#[test]
fn only_the_long_pauses_of_a_slow_service_are_stalls() {
    let records = records(|| {
        let events = begin();
        let shared = Arc::new(Shared::default());
        view::watch(&shared, |it| View { commit_index: *it.commit.lock(), ..View::default() });
        for longest in [60, 500].map(Duration::from_millis) {
            (0..20).for_each(|_| harness::Slow { one_in: 1, longest }.pause());
        }
        events.end().expect("no fact is missing");
        FIGURES
    });
    let stalls = records.iter().filter_map(|record| match record {
        Record::Stall { at, until } => Some(until - at),
        _ => None,
    });
    let stalls: Vec<f64> = stalls.collect();
    assert!(stalls.len() > 10 && stalls.iter().all(|seconds| *seconds > 0.06), "{stalls:?}");
}

/// The second of two threads sends first. With `takes`, each moves lastApplied by itself.
fn with_two_senders(takes: bool) -> Figures {
    let events = begin();
    let applied = Arc::new(Mutex::new(0));
    view::watch(&applied, |applied| View { last_applied: *applied.lock(), ..View::default() });
    let (apply, messages) = labrt::channel::bounded(0);
    let send = |index: u64| {
        thread::sleep(Duration::from_secs(index));
        if takes {
            *applied.lock() = index;
        }
        thread::sleep(Duration::from_secs(6 - 3 * index));
        apply.send(index).expect("a receiver");
    };
    thread::scope(|scope| {
        for index in [1, 2] {
            scope.spawn(move || send(index));
        }
        let index = messages.recv().expect("a sender");
        events.record(EventKind::Applied { server: Incarnation::default(), index });
        messages.recv().expect("a sender");
    });
    events.end().expect("no fact is missing");
    FIGURES
}

/// The applier leaves index 1 to a slow thread, and sends index 2 itself.
fn with_a_second_sender() -> Figures {
    let events = begin();
    let applied = Arc::new(Mutex::new(0));
    view::watch(&applied, |applied| View { last_applied: *applied.lock(), ..View::default() });
    let (apply, messages) = unbounded();
    *applied.lock() = 1;
    let slow = thread::spawn(|| thread::sleep(Duration::from_secs(9)));
    *applied.lock() = 2;
    apply.send(2).expect("a receiver");
    let index = messages.recv().expect("a sender");
    events.record(EventKind::Applied { server: Incarnation::default(), index });
    slow.join().expect("no panic");
    events.end().expect("no fact is missing");
    FIGURES
}

/// Checks the sender of index 2, and returns what the second thread has done.
fn relation(scenario: fn() -> Figures) -> Option<Relation> {
    let Some(Record::End { disorders, .. }) = records(scenario).pop() else { panic!("no end") };
    let disorder = &disorders[0];
    assert_eq!((disorder.index, disorder.last), (2, 0));
    assert!(disorder.sender.place.as_ref().is_some_and(|place| place.starts_with(file!())));
    disorder.other.as_ref().map(|(relation, _)| *relation)
}

#[test]
fn a_sender_overtakes_a_thread_that_took_its_index_earlier() {
    assert_eq!(relation(|| with_two_senders(true)), Some(Relation::TookEarlier));
}

#[test]
fn a_sender_overtakes_a_thread_that_was_started_earlier() {
    assert_eq!(relation(|| with_two_senders(false)), Some(Relation::StartedEarlier));
}

#[test]
fn a_sender_overtakes_a_thread_that_it_has_started() {
    assert_eq!(relation(with_a_second_sender), Some(Relation::StartedByTaker));
}
