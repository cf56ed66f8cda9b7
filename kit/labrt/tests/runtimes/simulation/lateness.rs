//! Servers' threads are late, in several ways and never by too much. This finds races that nothing
//! else shows, and changes nothing else.

use std::sync::Arc;

use labrt::channel::unbounded;
use labrt::sim::{Backend, LateKind, LatenessSettings, Schedule, Stall};
use labrt::sim::{end_stalls, hold_timers, release_late_threads, release_timers, stall_server};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, FailureKind};

use super::ends::{Count, counts};
use crate::schedules::{BACKENDS, LATE_KINDS, late_world, scheduled};

const COROUTINES: Backend = Backend::Coroutines;
const SEEDS: u64 = 200;

pub(super) fn moderate(kind: LateKind) -> LatenessSettings {
    LatenessSettings { kind: Some(kind), severe: false }
}

pub(super) fn of_server<T: Send + 'static>(
    body: impl FnOnce() -> T + Send + 'static,
) -> thread::JoinHandle<T> {
    thread::Builder::new().server("S0").spawn(body).unwrap()
}

/// The maximum lateness of threads that were spawned, that woke from a sleep, and that retook a
/// lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Latest {
    spawned: Duration,
    woken: Duration,
    relock: Duration,
}

/// Takes no time, and is not a scheduling point.
fn now() -> Duration {
    world::elapsed()
}

fn measure() -> Latest {
    let (lock, mut latest) = (Mutex::new(0), Latest::default());
    for _ in 0..20 {
        let before = now();
        thread::sleep(Duration::from_millis(5));
        latest.woken = latest.woken.max(now() - before - Duration::from_millis(5));
        *lock.lock() += 1;
        let before = now();
        *lock.lock() += 1;
        latest.relock = latest.relock.max(now() - before);
        let before = now();
        let began = thread::spawn(now).join().unwrap();
        latest.spawned = latest.spawned.max(began - before);
    }
    latest
}

fn latest_of(kind: LateKind, severe: bool) -> Latest {
    let runs = (0..20).map(|seed| {
        let lateness = LatenessSettings { kind: Some(kind), severe };
        let body = || of_server(measure).join().unwrap();
        late_world(seed, COROUTINES, lateness, body).result.unwrap()
    });
    runs.reduce(|a, b| Latest {
        spawned: a.spawned.max(b.spawned),
        woken: a.woken.max(b.woken),
        relock: a.relock.max(b.relock),
    })
    .unwrap()
}

#[test]
fn each_kind_makes_threads_late_where_it_says_and_never_too_late() {
    let (no, ms) = (Duration::ZERO, Duration::from_millis);
    for (severe, most) in [(false, ms(10)), (true, ms(30))] {
        let late = |what: Duration| what > most / 2 && what <= most;
        let off = latest_of(LateKind::Off, severe);
        assert_eq!(off, Latest::default());
        let spawned = latest_of(LateKind::Spawned, severe);
        assert!(late(spawned.spawned), "{spawned:?}");
        assert_eq!((spawned.woken, spawned.relock), (no, no));
        let woken = latest_of(LateKind::Woken, severe);
        assert!(late(woken.spawned) && late(woken.woken), "{woken:?}");
        assert_eq!(woken.relock, no);
        let relock = latest_of(LateKind::Relock, severe);
        assert!(late(relock.relock), "{relock:?}");
        assert_eq!((relock.spawned, relock.woken), (no, no));
        // Some of these operations pass several scheduling points, and the thread may be late at
        // each.
        let points = latest_of(LateKind::Points, severe);
        assert!(points.relock > most / 2 && points.relock < 2 * most, "{points:?}");
        let mixed = latest_of(LateKind::Mixed, severe);
        assert!(mixed.relock > most / 2 && mixed.woken > most / 2, "{mixed:?}");
    }
}

#[test]
fn threads_of_no_server_are_never_late() {
    for seed in 0..20 {
        let run = |lateness| {
            let body = || thread::spawn(measure).join().unwrap();
            let ended = late_world(seed, COROUTINES, lateness, body);
            (ended.hash, ended.result.unwrap())
        };
        let off = run(moderate(LateKind::Off));
        assert_eq!(off.1, Latest::default());
        for kind in LATE_KINDS {
            assert_eq!(run(moderate(kind)), off, "seed {seed}, {kind:?}: other draws change");
        }
    }
}

#[test]
fn a_stall_delays_only_its_server_and_ends_on_time() {
    const SECOND: Duration = Duration::from_secs(1);
    let body = || {
        let start = |name: &str| thread::Builder::new().server(name).spawn(now).unwrap();
        stall_server("S0", Stall::Pause, SECOND);
        let [paused, other] = ["S0", "S1"].map(start).map(|it| it.join().unwrap());
        assert!(
            (SECOND..SECOND * 2).contains(&paused) && other < SECOND / 2,
            "{paused:?} {other:?}"
        );

        stall_server("S0", Stall::Pause, SECOND * 50);
        let released = start("S0");
        end_stalls();
        release_late_threads();
        assert!(released.join().unwrap().max(start("S0").join().unwrap()) < SECOND * 2);

        let end = now() + SECOND * 5;
        stall_server("S0", Stall::UpTo(SECOND * 100), SECOND * 5);
        let threads: Vec<_> = (0..200).map(|_| start("S0")).collect();
        let latest = threads.into_iter().map(|it| it.join().unwrap()).max();
        assert_eq!(latest, Some(end));
    };
    for seed in 0..20 {
        late_world(seed, COROUTINES, moderate(LateKind::Relock), body).result.unwrap();
    }
}

#[test]
fn a_held_timer_ends_at_a_message_at_its_release_or_on_time() {
    const SECOND: Duration = Duration::from_secs(1);
    let body = || {
        let (sender, receiver) = unbounded::<()>();
        let wait = || {
            let receiver = receiver.clone();
            of_server(move || (receiver.recv_timeout(SECOND / 10).is_ok(), now().as_secs()))
        };
        hold_timers(&[String::from("S0")], SECOND * 50);
        let woken = wait();
        thread::sleep(SECOND);
        sender.send(()).unwrap();
        assert_eq!(woken.join().unwrap(), (true, 1));

        let released = wait();
        thread::sleep(SECOND);
        release_timers();
        assert_eq!(released.join().unwrap(), (false, 2));

        hold_timers(&[String::from("S0")], SECOND * 3);
        assert_eq!(wait().join().unwrap(), (false, 5));
    };
    for seed in 0..20 {
        late_world(seed, COROUTINES, moderate(LateKind::Off), body).result.unwrap();
    }
}

#[test]
fn off_is_the_default() {
    for seed in 0..20 {
        let body = || of_server(measure).join().unwrap();
        let plain = scheduled(seed, Schedule::default(), body);
        let off = late_world(seed, COROUTINES, moderate(LateKind::Off), body);
        assert_eq!((plain.lateness, plain.hash), (LateKind::Off, off.hash), "seed {seed}");
    }
}

/// Servers that wait for each other in every possible way, and a test with short time limits.
fn servers() -> Vec<u64> {
    let (order, changed) = (Arc::new(Mutex::new(Vec::new())), Arc::new(Condvar::new()));
    let (sender, receiver) = unbounded();
    for me in 0..3 {
        let (order, changed, sender) = (order.clone(), changed.clone(), sender.clone());
        drop(of_server(move || {
            for round in 0..10 {
                thread::sleep(Duration::from_micros(100 * me));
                order.lock().push(me);
                let mut list = order.lock();
                changed.wait_for(&mut list, Duration::from_millis(1));
                drop(list);
                changed.notify_one();
                let sender = sender.clone();
                thread::spawn(move || sender.send(10 * round + me).unwrap());
            }
        }));
    }
    drop(sender);
    let mut all: Vec<_> = receiver.iter().collect();
    all.append(&mut order.lock());
    all
}

#[test]
fn a_seed_does_the_same_every_time_and_on_both_back_ends() {
    for (seed, kind) in (0..10).flat_map(|seed| LATE_KINDS.map(|kind| (seed, kind))) {
        let run = |backend| {
            let ended = late_world(seed, backend, moderate(kind), servers);
            assert!(ended.leaked.is_empty());
            (ended.hash, ended.result.unwrap())
        };
        let first = run(COROUTINES);
        for backend in BACKENDS {
            assert_eq!(run(backend), first, "seed {seed}, {kind:?}");
        }
        let off = late_world(seed, COROUTINES, moderate(LateKind::Off), servers);
        assert_ne!(off.hash, first.0, "seed {seed}, {kind:?} changes nothing");
    }
}

/// The test waits without a deadline for a server that is late. This is not a deadlock, because
/// time will pass.
#[test]
fn a_late_thread_is_no_deadlock_and_a_real_one_is_still_found() {
    for (seed, kind) in (0..50).flat_map(|seed| LATE_KINDS.map(|kind| (seed, kind))) {
        let body = || of_server(|| of_server(|| 7).join().unwrap()).join().unwrap();
        assert_eq!(late_world(seed, COROUTINES, moderate(kind), body).result.unwrap(), 7);
        let stuck = || of_server(|| thread::park()).join().unwrap();
        let failure = late_world(seed, COROUTINES, moderate(kind), stuck).result.unwrap_err();
        assert_eq!(failure.kind, FailureKind::Deadlock, "{failure}");
    }
}

/// Time does not pass while a thread spins, but the late thread it is waiting for still runs.
#[test]
fn a_thread_that_spins_meets_the_late_one() {
    for (seed, kind) in (0..50).flat_map(|seed| LATE_KINDS.map(|kind| (seed, kind))) {
        let spins = || {
            let done = Arc::new(AtomicBool::new(false));
            let setter = done.clone();
            drop(of_server(move || setter.store(true, Ordering::SeqCst)));
            while !done.load(Ordering::SeqCst) {}
            now()
        };
        let ended = late_world(seed, COROUTINES, moderate(kind), spins);
        assert_eq!(ended.result.unwrap(), Duration::ZERO, "seed {seed}, {kind:?}");
        assert!(ended.points < 20_000, "seed {seed}, {kind:?}: {}", ended.points);
    }
}

/// A wait that was ended by a key does not time out, even if its deadline passes while the thread
/// is late.
#[test]
fn who_was_notified_in_time_has_not_timed_out() {
    for seed in 0..SEEDS {
        let body = || {
            let pair = Arc::new((Mutex::new(false), Condvar::new()));
            let waiter = pair.clone();
            let waits = of_server(move || {
                let mut ready = waiter.0.lock();
                let limit = Duration::from_millis(20);
                (waiter.1.wait_for(&mut ready, limit).timed_out(), *ready)
            });
            thread::sleep(Duration::from_millis(19));
            *pair.0.lock() = true;
            pair.1.notify_one();
            let woken = now();
            (waits.join().unwrap(), now() - woken)
        };
        let ((timed_out, ready), _) =
            late_world(seed, COROUTINES, moderate(LateKind::Woken), body).result.unwrap();
        assert!(ready && !timed_out, "seed {seed}");
    }
}

/// The number of seeds, out of 100, with which the program panics.
fn found(program: fn(), kind: LateKind) -> u64 {
    let fails = |seed: &u64| {
        let ended = late_world(*seed, COROUTINES, moderate(kind), program);
        ended.result.is_err()
    };
    (0..SEEDS).filter(fails).count() as u64 * 100 / SEEDS
}

/// Now and then, a server checks its state under its lock, releases the lock, and acts. Once, a
/// message arrives.
fn check_then_act() {
    let leads = Arc::new(Mutex::new(true));
    let server = leads.clone();
    let acts = of_server(move || {
        for _ in 0..20 {
            if *server.lock() {
                assert!(*server.lock(), "acts as a leader, but no longer is one");
            }
            thread::sleep(Duration::from_micros(300));
        }
    });
    // Nothing else happens at this time, unless a thread is late.
    thread::sleep(Duration::from_micros(3_100));
    *leads.lock() = false;
    acts.join().unwrap();
}

/// A server delivers a snapshot on a separate thread; commands follow 1 ms later.
fn hand_off() {
    let (sender, receiver) = unbounded();
    drop(of_server(move || {
        let (snapshot, commands) = (sender.clone(), sender);
        thread::spawn(move || snapshot.send(10).unwrap());
        thread::sleep(Duration::from_millis(1));
        commands.send(11).unwrap();
    }));
    let handed: Vec<_> = receiver.iter().collect();
    assert_eq!(handed, [10, 11], "the snapshot came late");
}

#[test]
fn races_with_a_message_are_found_by_their_kind_and_never_without() {
    for (program, kinds) in [
        (check_then_act as fn(), [LateKind::Relock, LateKind::Points]),
        (hand_off, [LateKind::Spawned, LateKind::Woken]),
    ] {
        assert_eq!(found(program, LateKind::Off), 0);
        for kind in kinds {
            let share = found(program, kind);
            println!("{kind:?}: {share} %");
            assert!(share >= 4, "{kind:?}: {share} % of the seeds");
        }
    }
}

#[test]
fn a_world_ends_with_late_threads_in_it() {
    for (seed, kind) in (0..30).flat_map(|seed| LATE_KINDS.map(|kind| (seed, kind))) {
        for backend in BACKENDS {
            let count = Count::default();
            let counted = count.clone();
            let ended = late_world(seed, backend, moderate(kind), move || {
                let lock = Arc::new(Mutex::new(()));
                for _ in 0..20 {
                    let (lock, last) = (lock.clone(), counts(&counted));
                    drop(of_server(move || {
                        let _last = last;
                        loop {
                            drop(lock.lock());
                            drop(lock.lock());
                            thread::sleep(Duration::from_millis(1));
                        }
                    }));
                }
                thread::sleep(Duration::from_millis(5));
            });
            ended.result.unwrap();
            assert!(ended.leaked.is_empty(), "{:?}", ended.leaked);
            assert_eq!(count.dropped(), 20, "seed {seed}, {kind:?}");
        }
    }
}

#[test]
fn a_report_says_who_is_late_and_until_when() {
    let report = |kind| {
        let lateness = LatenessSettings { kind: Some(kind), severe: true };
        let reports = (0..20).map(move |seed| {
            let body = || {
                drop(of_server(|| thread::sleep(Duration::from_millis(1))));
                thread::sleep(Duration::from_millis(1));
                thread::yield_now();
                world::threads_report()
            };
            late_world(seed, COROUTINES, lateness, body).result.unwrap()
        });
        reports.collect::<String>()
    };
    assert!(!report(LateKind::Off).contains("late until"));
    let spawned = report(LateKind::Spawned);
    assert!(spawned.contains("but is late until 0.0"), "{spawned}");
    let woken = report(LateKind::Woken);
    assert!(woken.contains("woken, but is late until 0.0"), "{woken}");
}
