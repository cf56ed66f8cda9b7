//! What a view records of a step in which an assertion fails, in a simulation and in a replay.

use crate::views::begin;
use crate::{Directory, FIGURES, run, seeds_of, simulate_as};
use course::{Run, Seeds, TestRequest, Views};
use harness::Figures;
use labrpc::view::{self, View};
use labrt::sync::{Mutex, Poison, RwLock};
use labrt::thread;
use std::sync::Arc;
use trace::states::{Record, file};

#[derive(Default)]
struct Shared {
    term: Mutex<u64>,
    commit: RwLock<u64>,
    poison: Poison,
}

fn term_view(shared: &Shared) -> View {
    View { current_term: *shared.term.lock(), ..View::default() }
}

fn raise_term_and_panic(shared: &Shared) {
    let mut term = shared.term.lock();
    let _poisons = shared.poison.watch();
    *term = 7;
    panic!("the assertion");
}

fn with_step(view: fn(&Shared) -> View, step: fn(&Shared)) -> Figures {
    let _events = begin();
    let shared = Arc::new(Shared::default());
    view::watch(&shared, view);
    let _ = thread::spawn(move || step(&shared)).join();
    FIGURES
}

/// Returns the term that the panic has left, if the view has recorded it. Checks that a simulation
/// and a replay agree on that, and that the view changes neither.
fn term_after_panic(scenario: fn() -> Figures) -> Option<u64> {
    let directory = Directory::new();
    let log_file = Some(directory.0.join("log.txt"));
    let request = TestRequest { log_file: log_file.clone(), ..seeds_of("0..10") };
    let [without, with] = [Views::Off, Views::Logged].map(|views| {
        let left = simulate_as(&TestRequest { views, ..request.clone() }, &[], scenario);
        assert!(left.ended.iter().all(has_message), "{}", left.output);
        left.ended.iter().map(Run::hash).collect::<Vec<_>>()
    });
    assert_eq!(with, without);
    let simulated = take_unfinished_term(&directory);

    let record = Some(directory.0.join("record.bin"));
    let request = TestRequest { seeds: Some(Seeds::one(7)), ..TestRequest::default() };
    run(&TestRequest { record: record.clone(), ..request.clone() }, &[], scenario);
    let request = TestRequest { follow: record, log_file, views: Views::Logged, ..request };
    let replayed = run(&request, &[], scenario);
    assert!(has_message(&replayed.ended[0]), "{}", replayed.output);
    assert_eq!(take_unfinished_term(&directory), simulated);
    simulated
}

fn has_message(run: &Run) -> bool {
    !run.has_departed() && run.what.as_ref().is_some_and(|what| what.contains("the assertion"))
}

fn take_unfinished_term(directory: &Directory) -> Option<u64> {
    let path = directory.0.join(file::NAME);
    let records = file::read(&path).expect("a file of states");
    std::fs::remove_file(path).expect("a removable file");
    assert!(matches!(records.last(), Some(Record::End { .. })), "{records:?}");
    records.iter().find_map(|record| match record {
        Record::Unfinished(step) => Some(step.state.as_ref()?.term),
        _ => None,
    })
}

#[test]
fn the_state_is_recorded_when_the_panic_releases_the_lock() {
    assert_eq!(term_after_panic(|| with_step(term_view, raise_term_and_panic)), Some(7));
}

#[test]
fn the_view_finds_no_poisoned_lock() {
    fn view(shared: &Shared) -> View {
        assert!(!shared.poison.watch().is_set());
        term_view(shared)
    }
    assert_eq!(term_after_panic(|| with_step(view, raise_term_and_panic)), Some(7));
}

#[test]
fn a_view_of_two_locks_waits_until_the_panic_has_released_both() {
    fn view(shared: &Shared) -> View {
        View { commit_index: *shared.commit.read(), ..term_view(shared) }
    }
    fn step(shared: &Shared) {
        let _commit = shared.commit.write();
        raise_term_and_panic(shared);
    }
    assert_eq!(term_after_panic(|| with_step(view, step)), Some(7));
}

#[test]
fn a_view_may_panic_on_a_state_that_is_half_updated() {
    fn view(shared: &Shared) -> View {
        assert_eq!(*shared.term.lock(), 0);
        View::default()
    }
    assert_eq!(term_after_panic(|| with_step(view, raise_term_and_panic)), None);
}

#[test]
fn a_destructor_that_takes_the_lock_again_is_not_a_part_of_the_step() {
    struct Cleanup<'s>(&'s Shared);
    impl Drop for Cleanup<'_> {
        fn drop(&mut self) {
            *self.0.term.lock() = 9;
        }
    }
    fn step(shared: &Shared) {
        let _cleanup = Cleanup(shared);
        raise_term_and_panic(shared);
    }
    assert_eq!(term_after_panic(|| with_step(term_view, step)), Some(7));
}

#[test]
fn the_state_of_an_owner_that_panics_is_unknown() {
    let term = term_after_panic(|| {
        let _events = begin();
        view::show(View::default);
        panic!("the assertion");
    });
    assert_eq!(term, None);
}
