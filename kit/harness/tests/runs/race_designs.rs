//! The search for a race works with atomics, read locks, condvars and event loops too.

use super::FIGURES;
use super::races::{ENOUGH_POINTS, code, is_found, races, search, search_with};
use course::{ActionKind, Race, RaceSearch};
use harness::Figures;
use labrpc::view::{self, View};
use labrt::channel::{Sender, bounded, unbounded};
use labrt::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use labrt::sync::{Condvar, Mutex, RwLock};
use labrt::thread;
use std::time::Duration;

fn together(one: impl FnOnce() + Send, other: impl FnOnce() + Send) -> Figures {
    thread::scope(|scope| {
        scope.spawn(one);
        scope.spawn(other);
    });
    FIGURES
}

/// Only the threads of a server are ever late.
fn on_server(work: impl FnOnce() -> Figures + Send + 'static) -> Figures {
    thread::Builder::new().server("S0").spawn(work).unwrap().join().unwrap()
}

fn ends(race: &Race) -> [&'static str; 2] {
    [code(&race.before), code(&race.after)]
}

fn next_number(counter: &AtomicU64) -> u64 {
    let number = counter.load(SeqCst);
    counter.store(number + 1, SeqCst);
    number
}

#[test]
fn a_lost_update_of_an_atomic_is_shown_at_the_load_and_the_store() {
    let scenario = || {
        let counter = AtomicU64::new(0);
        together(|| _ = next_number(&counter), || _ = next_number(&counter));
        assert_eq!(counter.into_inner(), 2);
        FIGURES
    };
    for race in races(scenario) {
        let lines = ["let number = counter.load(SeqCst);", "counter.store(number + 1, SeqCst);"];
        assert_eq!(ends(&race), lines);
        assert_eq!([race.before.kind, race.after.kind], [ActionKind::Load, ActionKind::Store]);
    }
}

#[test]
fn a_pause_that_only_reveals_an_earlier_race_is_not_blamed() {
    let scenario = || {
        let counter = AtomicU64::new(0);
        let in_use = Mutex::new(Vec::new());
        let submit = || {
            let number = next_number(&counter);
            in_use.lock().push(number);
            let mut in_use = in_use.lock();
            assert!(*in_use != [0, 0], "two submits have one number");
            in_use.retain(|it| *it != number);
        };
        together(submit, submit)
    };
    for answer in search(ENOUGH_POINTS, scenario) {
        if let Some(RaceSearch::Found(race)) = answer {
            assert_eq!(race.after.function, "next_number");
        }
    }
}

#[test]
fn a_check_under_a_read_lock_is_shown_although_a_flag_is_read_in_the_gap() {
    let scenario = || {
        let vote = RwLock::new(None);
        let is_killed = AtomicBool::new(false);
        let grant = |candidate: u8| {
            let is_free = vote.read().is_none();
            let may_vote = is_free && !is_killed.load(SeqCst);
            if may_vote {
                assert!(vote.write().replace(candidate).is_none(), "two votes");
            }
        };
        together(|| grant(1), || grant(2))
    };
    for race in races(scenario) {
        assert_eq!(code(&race.before), "let is_free = vote.read().is_none();");
        assert!(code(&race.after).contains("vote.write()"));
    }
}

fn is_even(number: &Mutex<u64>) -> bool {
    number.lock().is_multiple_of(2)
}

fn value(number: &Mutex<u64>) -> u64 {
    *number.lock()
}

#[test]
fn two_calls_in_one_line_are_a_gap() {
    let scenario = || {
        let number = Mutex::new(0);
        let look = || {
            let seen = (value(&number), is_even(&number));
            assert_ne!(seen, (0, false));
        };
        together(look, || *number.lock() += 1)
    };
    for race in races(scenario) {
        assert_eq!(ends(&race), ["let seen = (value(&number), is_even(&number));"; 2]);
    }
}

enum Event {
    Leads,
    Append,
    StepDown,
}

type Events = Sender<(Event, Sender<bool>)>;

fn ask(events: &Events, event: Event) -> bool {
    let (to, answer) = bounded(1);
    events.send((event, to)).unwrap();
    answer.recv().unwrap()
}

/// Another thread makes the loop step down a little later, so only a late thread loses the race.
fn with_event_loop(work: fn(&Events)) -> Figures {
    let (events, inbox) = unbounded::<(Event, Sender<bool>)>();
    thread::spawn(move || {
        let mut term = 1;
        view::show(|| View { current_term: term, ..View::default() });
        for (event, to) in inbox {
            match event {
                Event::Leads => {}
                Event::Append => assert_eq!(term, 1, "a follower appends"),
                Event::StepDown => term += 1,
            }
            view::show(|| View { current_term: term, ..View::default() });
            to.send(term == 1).unwrap();
        }
    });
    let step_down = || {
        thread::sleep(Duration::from_micros(10));
        ask(&events, Event::StepDown);
    };
    together(|| work(&events), step_down)
}

fn start(events: &Events) {
    if ask(events, Event::Leads) {
        ask(events, Event::Append);
    }
}

#[test]
fn two_messages_to_an_event_loop_are_shown_with_the_change_between_them() {
    let scenario = || on_server(|| with_event_loop(start));
    let answers = search_with(&[("PREEMPT", "0"), ("LATE", "woken")], ENOUGH_POINTS, scenario);
    let mut changed = Vec::new();
    for answer in answers {
        let Some(RaceSearch::Found(race)) = answer else { continue };
        assert_eq!(ends(&race), ["if ask(events, Event::Leads) {", "ask(events, Event::Append);"]);
        changed.extend(race.meanwhile[0].changes.iter().map(|it| it.variable.clone()));
    }
    assert!(changed.contains(&String::from("currentTerm")), "{changed:?}");
}

#[test]
fn a_message_without_any_check_is_not_a_race() {
    let scenario = || {
        let work = |events: &Events| {
            ask(events, Event::Leads);
            ask(events, Event::Append);
        };
        on_server(move || with_event_loop(work))
    };
    let answers = search_with(&[("PREEMPT", "0"), ("LATE", "woken")], ENOUGH_POINTS, scenario);
    assert!(!answers.iter().any(is_found), "{answers:?}");
}

/// A producer hands over twenty items, one per millisecond.
fn with_queue(consume: fn(&Mutex<u32>, &Condvar)) -> Figures {
    let items = Mutex::new(0);
    let filled = Condvar::like_std();
    let produce = || {
        for _ in 0..20 {
            thread::sleep(Duration::from_millis(1));
            *items.lock() += 1;
            filled.notify_all();
        }
    };
    together(|| (0..20).for_each(|_| consume(&items, &filled)), produce)
}

#[test]
fn a_wait_without_a_loop_is_blamed_on_the_spurious_wakeup() {
    let scenario = || {
        with_queue(|items, filled| {
            let mut items = items.lock();
            if *items == 0 {
                filled.wait(&mut items);
            }
            *items = items.checked_sub(1).expect("an item");
        })
    };
    for answer in search(ENOUGH_POINTS, scenario) {
        let Some(RaceSearch::SpuriousWakeup(wait)) = answer else { panic!("{answer:?}") };
        assert_eq!(code(&wait), "filled.wait(&mut items);");
    }
}

#[test]
fn a_spurious_wakeup_that_a_poll_survives_is_not_blamed_for_another_bug() {
    let scenario = || {
        with_queue(|items, filled| {
            while *items.lock() == 0 {
                filled.wait_for(&mut items.lock(), Duration::from_millis(1));
            }
            *items.lock() -= 1;
        });
        assert!(labrt::world::seed().is_multiple_of(2), "another bug");
        FIGURES
    };
    assert!(search(ENOUGH_POINTS, scenario).iter().all(Option::is_none));
}

#[test]
fn a_correct_loop_around_a_wait_is_not_blamed_for_a_race_behind_it() {
    let scenario = || {
        with_queue(|items, filled| {
            let mut items = items.lock();
            filled.wait_while(&mut items, |items| *items == 0);
            *items -= 1;
        });
        let counter = AtomicU64::new(0);
        together(|| _ = next_number(&counter), || _ = next_number(&counter));
        assert_eq!(counter.into_inner(), 2);
        FIGURES
    };
    let is_spurious = |it: &RaceSearch| matches!(it, RaceSearch::SpuriousWakeup(_));
    assert!(!search(ENOUGH_POINTS, scenario).iter().flatten().any(is_spurious));
}

#[test]
fn the_only_pause_of_a_run_is_shown_although_it_is_no_race() {
    let scenario = || {
        on_server(|| {
            let unshared = Mutex::new(0);
            *unshared.lock() += 1;
            *unshared.lock() += 2;
            assert!(labrt::world::elapsed() < Duration::from_micros(10), "too late");
            FIGURES
        })
    };
    for answer in search_with(&[("PREEMPT", "0"), ("LATE", "relock")], ENOUGH_POINTS, scenario) {
        let Some(RaceSearch::OnePause(pause)) = answer else { panic!("{answer:?}") };
        assert_eq!(ends(&pause), ["*unshared.lock() += 1;", "*unshared.lock() += 2;"]);
    }
}
