//! A run's choices are recorded, and another run follows them: all of them, which leads to the same
//! events, or only some.

use std::sync::Arc;

use labrt::channel::{bounded, select, unbounded};
use labrt::rand::{random, random_range};
use labrt::sim::{
    Choices, LateKind, LatenessSettings, OnDivergence, Policy, Replay, Schedule, Simulated,
};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world;

use crate::schedules::{BACKENDS, LATE_KINDS, POLICIES, scheduled};

/// What a program does besides its work.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Beside {
    Nothing,
    /// One thread sleeps longer, once, as if the program had been edited.
    Sleeps,
    /// The first thread draws random numbers that it does not need.
    Draws,
    /// All threads describe themselves and each other.
    Tells,
}

/// A server's threads, with every kind of choice.
pub(super) fn program(beside: Beside) -> Vec<usize> {
    let shared = Arc::new((Mutex::new(Vec::new()), Condvar::new()));
    let ((one, ones), (two, twos)) = (bounded(1), unbounded());
    for me in 0..4 {
        if beside == Beside::Draws {
            let _: [u64; 3] = [random(), random(), random()];
        }
        let (shared, one, two) = (shared.clone(), one.clone(), two.clone());
        let work = move || {
            for round in 0..6 {
                thread::sleep(Duration::from_micros(random_range(0..100)));
                if beside == Beside::Sleeps && me == 2 && round == 3 {
                    thread::sleep(Duration::from_millis(1));
                }
                if beside == Beside::Tells {
                    let (me, elapsed) = (thread::current(), world::elapsed());
                    let report = world::threads_report();
                    let text = format!("{elapsed:?} {} {:?} {report}", me.name(), me.server());
                    assert!(text.contains("choices.rs"));
                }
                let mut list = shared.0.lock();
                list.push(me);
                shared.1.wait_for(&mut list, Duration::from_micros(30));
                shared.1.notify_one();
                drop(list);
                let _ = Instant::now();
                if me % 2 == 0 { one.send(me).unwrap() } else { two.send(me).unwrap() }
            }
        };
        thread::Builder::new().server("S0").spawn(work).unwrap();
    }
    drop((one, two));
    let mut all = Vec::new();
    while all.len() < 24 {
        all.extend(select! { recv(ones) -> me => me, recv(twos) -> me => me });
    }
    all.append(&mut shared.0.lock());
    all
}

fn run(seed: u64, schedule: Schedule) -> Simulated<Vec<usize>> {
    scheduled(seed, schedule, || program(Beside::Nothing))
}

/// A run in which some threads are late, and its choices.
fn recorded(seed: u64, policy: Policy, kind: LateKind) -> (Simulated<Vec<usize>>, Choices) {
    let lateness = Some(LatenessSettings { kind: Some(kind), severe: false });
    let schedule = Schedule { policy: Some(policy), lateness, ..Schedule::default() };
    let mut ended = run(seed, Schedule { records: true, ..schedule });
    let choices = ended.choices.take().expect("the run records its choices");
    (ended, choices)
}

fn following(choices: &Choices, otherwise: OnDivergence, kind: LateKind) -> Schedule {
    Schedule {
        // This need not be the recorded policy. It has no influence on choices that are followed.
        policy: Some(Policy::Random { preemption: 0.5 }),
        lateness: Some(LatenessSettings { kind: Some(kind), severe: false }),
        follow: Some(Replay { choices: choices.clone(), otherwise }),
        records: true,
        ..Schedule::default()
    }
}

#[test]
fn a_run_that_is_noted_does_what_it_does_otherwise() {
    for (seed, policy) in (0..40).zip(POLICIES.into_iter().cycle()) {
        let plain = Schedule { policy: Some(policy), ..Schedule::default() };
        let noted = Schedule { policy: Some(policy), records: true, ..Schedule::default() };
        assert_eq!(run(seed, plain).hash, run(seed, noted).hash, "{policy:?}");
    }
}

#[test]
fn who_follows_all_choices_does_the_same() {
    for (seed, kind) in (0..50).zip(LATE_KINDS.into_iter().cycle()) {
        for policy in POLICIES {
            let (ended, choices) = recorded(seed, policy, kind);
            let text = choices.to_string().parse().expect("printed choices can be parsed");
            assert_eq!(choices, text);
            let again = run(seed, following(&text, OnDivergence::Depart, kind));
            let followed = again.followed.expect("the run was given choices to follow");
            assert_eq!(followed.departure, None, "seed {seed} {policy:?} {kind:?}");
            assert_eq!((followed.choices, followed.of), (choices.len(), choices.len()));
            assert_eq!(again.hash, ended.hash, "seed {seed} {policy:?} {kind:?}");
            assert_eq!(again.choices.as_ref(), Some(&choices));
        }
    }
}

/// One thread keeps a channel open until the world ends. Then the threads that receive are woken.
fn ends_early() {
    let (sender, receiver) = unbounded::<()>();
    let holds = move || {
        thread::sleep(Duration::from_secs(1));
        drop(sender);
    };
    thread::Builder::new().server("S0").spawn(holds).unwrap();
    for _ in 0..20 {
        let receiver = receiver.clone();
        let receives = move || receiver.recv();
        thread::Builder::new().server("S0").spawn(receives).unwrap();
    }
    thread::sleep(Duration::from_millis(100));
}

#[test]
fn threads_that_the_end_wakes_are_not_late() {
    let lateness = Some(LatenessSettings { kind: Some(LateKind::Woken), severe: false });
    let records = Schedule { lateness, records: true, ..Schedule::default() };
    let ended = scheduled(1, records, ends_early);
    let choices = ended.choices.expect("the run records its choices");
    let follows = following(&choices, OnDivergence::Depart, LateKind::Woken);
    assert_eq!(scheduled(1, follows, ends_early).hash, ended.hash);
}

#[test]
fn both_back_ends_follow_alike() {
    let (ended, choices) = recorded(3, Policy::Random { preemption: 0.3 }, LateKind::Mixed);
    for backend in BACKENDS {
        let schedule = following(&choices, OnDivergence::Depart, LateKind::Mixed);
        assert_eq!(run(3, Schedule { backend, ..schedule }).hash, ended.hash);
    }
}

#[test]
fn without_choices_no_thread_is_interrupted_and_the_first_to_wait_is_the_first_to_go() {
    let none = Choices::default();
    let ended = run(1, following(&none, OnDivergence::LeaveOut, LateKind::Off));
    assert_eq!(ended.choices, Some(none));
    assert_eq!(ended.result.expect("nothing goes wrong").len(), 48);
}

#[test]
fn some_of_the_choices_can_be_followed_and_what_was_done_is_noted() {
    let (_, choices) = recorded(5, Policy::Random { preemption: 0.6 }, LateKind::Woken);
    assert!(choices.preemptions() > 10 && choices.late() > 3, "{choices}");
    for part in 2..8 {
        let some = choices.without_idle().retain(|number| number % part == 0);
        let ended = run(5, following(&some, OnDivergence::LeaveOut, LateKind::Woken));
        assert!(ended.result.is_ok());
        let done = ended.choices.expect("the run records its choices");
        assert!(done.preemptions() <= some.preemptions());
        let again = run(5, following(&done, OnDivergence::Depart, LateKind::Woken));
        assert_eq!((again.hash, again.choices), (ended.hash, Some(done)));
    }
}

#[test]
fn who_cannot_follow_says_where_and_goes_on_by_its_own_policy() {
    let mut departed = 0;
    for seed in 0..20 {
        let (_, choices) = recorded(seed, Policy::Random { preemption: 0.6 }, LateKind::Off);
        let schedule = following(&choices, OnDivergence::Depart, LateKind::Off);
        let edited = scheduled(seed, schedule, || program(Beside::Sleeps));
        assert_eq!(edited.result.expect("nothing goes wrong").len(), 48);
        let followed = edited.followed.expect("the run was given choices to follow");
        let Some((at, why)) = followed.departure else { continue };
        assert!(at > Duration::ZERO && followed.choices > 10 && followed.choices < followed.of);
        assert!(why.contains("S0/choices.rs:") || why.contains("test"), "{why}");
        departed += 1;
    }
    assert!(departed > 15, "{departed}");
}

#[test]
fn a_thread_that_goes_round_until_another_acts_starves_none() {
    let spins = || {
        let done = Arc::new(Mutex::new(false));
        let other = done.clone();
        thread::spawn(move || *other.lock() = true);
        while !*done.lock() {}
    };
    for otherwise in [OnDivergence::Depart, OnDivergence::LeaveOut] {
        let schedule = following(&Choices::default(), otherwise, LateKind::Off);
        assert!(scheduled(1, schedule, spins).result.is_ok());
    }
}
