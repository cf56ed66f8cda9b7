//! A test can pause the servers' threads in the gaps between their operations.

use labrt::channel::unbounded;
use labrt::sim::{Backend, LateKind, call_into_server, pause_in_gaps, point_before_save};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Condvar, Mutex, RwLock};
use labrt::time::Duration;
use labrt::{thread, world};

use super::lateness::{moderate, of_server};
use crate::schedules::late_world;

/// Returns how long each kind of gap has lasted at most, in a thread that passes it many times.
fn longest_gaps() -> [Duration; 5] {
    let one = Mutex::new(());
    let other = RwLock::new(());
    let flag = AtomicBool::new(false);
    let (sender, _receiver) = unbounded();
    let seconds: [&dyn Fn(); 5] = [
        &|| drop(other.read()),
        &|| sender.send(()).unwrap(),
        &|| _ = Condvar::new().notify_all(),
        &|| flag.store(true, Ordering::SeqCst),
        &point_before_save,
    ];
    seconds.map(|second| {
        let length = |_| {
            thread::sleep(Duration::from_millis(1));
            drop(one.lock());
            let before = world::elapsed();
            second();
            world::elapsed() - before
        };
        (0..20).map(length).max().unwrap()
    })
}

#[test]
fn every_kind_of_gap_pauses_but_only_in_servers_and_while_the_test_asks_for_it() {
    const LONGEST: Duration = Duration::from_millis(100);
    const NONE: [Duration; 5] = [Duration::ZERO; 5];
    let body = || {
        assert_eq!(of_server(longest_gaps).join().unwrap(), NONE);
        pause_in_gaps(2, LONGEST, Duration::from_secs(100));
        assert_eq!(longest_gaps(), NONE, "the test's own thread has paused");
        let paused = [of_server(longest_gaps).join().unwrap(), call_into_server(longest_gaps)];
        pause_in_gaps(2, Duration::ZERO, Duration::ZERO);
        assert_eq!(of_server(longest_gaps).join().unwrap(), NONE);
        paused
    };
    let run =
        |seed, kind| late_world(seed, Backend::Coroutines, moderate(kind), body).result.unwrap();
    let runs = Vec::from_iter((0..20).map(|seed| run(seed, LateKind::Relock)));
    for (thread, gap) in (0..2).flat_map(|thread| (0..5).map(move |gap| (thread, gap))) {
        let longest = runs.iter().map(|run| run[thread][gap]).max().unwrap();
        assert!((LONGEST / 10..=LONGEST).contains(&longest), "{thread} {gap}: {longest:?}");
    }
    assert_eq!(run(0, LateKind::Off), [NONE; 2]);
}
