//! Delayed threads do not block the network, because no thread is delayed while it holds the lock.

use crate::setup::{Echo, echoes, end};
use labrpc::Network;
use labrt::sim::{LateKind, LatenessSettings, Schedule, simulate};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, Options};

/// Lets ten threads of a server make calls at the same time. Returns the longest time that the
/// test, which is never delayed itself, waited for the network's lock, and the longest time that a
/// call took.
fn longest(kind: LateKind, seed: u64) -> (Duration, Duration) {
    let time_limit = Duration::from_secs(3600);
    let options = Options { name: "late".to_owned(), seed, time_limit };
    let lateness = Some(LatenessSettings { kind: Some(kind), severe: true });
    let schedule = Schedule { lateness, ..Schedule::default() };
    let ended = simulate(options, schedule, || {
        let network = Network::new();
        network.add_server("S0", echoes());
        let callers: Vec<_> = (0..10)
            .map(|caller| {
                let end = end(&network, &caller.to_string());
                let calls = move || {
                    let call = |number| {
                        let began = world::elapsed();
                        assert_eq!(end.call(&Echo(number)), Some(number));
                        world::elapsed() - began
                    };
                    (0..50).map(call).max().unwrap()
                };
                thread::Builder::new().server("S0").spawn(calls).unwrap()
            })
            .collect();
        let wait = |_| {
            thread::sleep(Duration::from_micros(100));
            let began = world::elapsed();
            network.set_reliable(true);
            world::elapsed() - began
        };
        let waited = (0..1000).map(wait).max().unwrap();
        let called = callers.into_iter().map(|caller| caller.join().unwrap()).max().unwrap();
        (waited, called)
    });
    ended.result.unwrap()
}

#[test]
fn no_thread_is_late_with_the_networks_lock() {
    for kind in [LateKind::Woken, LateKind::Relock, LateKind::Points, LateKind::Mixed] {
        let longest: Vec<_> = (0..10).map(|seed| longest(kind, seed)).collect();
        // Reading the clock takes microseconds.
        let waited = longest.iter().map(|(waited, _)| *waited).max().unwrap();
        assert!(waited < Duration::from_micros(500), "{kind:?}: {waited:?}");
        // The threads are still delayed, but only while they do not hold the lock.
        let called = longest.iter().map(|(_, called)| *called).max().unwrap();
        assert!(kind == LateKind::Relock || called > Duration::from_millis(5), "{kind:?}");
    }
}
