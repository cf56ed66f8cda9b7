//! The course's own tests of its network. One more is in `calls.rs`: a caller is woken when its
//! server is deleted.

use crate::setup::{Echo, Length, Letters, Nested, end, setup};
use labrpc::{ClientEnd, Network, Server};
use labrt::time::{Duration, Instant};
use labrt::{Simulation, thread};
use std::sync::atomic::{AtomicUsize, Ordering};

/// Returns a network with an end for requests of various types.
fn junk() -> (Network, ClientEnd) {
    let network = Network::new();
    let mut server = Server::new();
    server.on(|Length(text)| text.len());
    server.on(|Letters(count)| "x".repeat(count));
    server.on(|Nested(value)| match value {
        Some(pairs) => Ok(pairs[0].1.chars().next().unwrap_or('-')),
        None => Err(true),
    });
    network.add_server("S0", server);
    let end = end(&network, "end");
    (network, end)
}

/// Makes a call, which may fail, and returns whether it was answered.
fn is_echoed(end: &ClientEnd, number: u64) -> bool {
    let reply = end.call(&Echo(number));
    assert!(reply.is_none_or(|reply| reply == number));
    reply.is_some()
}

/// The course tests arguments by value and by pointer. Here any type can be a request or a reply.
#[test]
fn types() {
    let (_network, end) = junk();
    assert_eq!(end.call(&Length("9099".into())), Some(4));
    assert_eq!(end.call(&Letters(3)).as_deref(), Some("xxx"));
    assert_eq!(end.call(&Nested(Some(vec![(1, "né".into())]))), Some(Ok('n')));
    assert_eq!(end.call(&Nested(None)), Some(Err(true)));
}

#[test]
fn disconnect() {
    let setup = setup();
    let end = setup.network.make_end("end");
    setup.network.connect("end", "S0");
    assert_eq!(end.call(&Echo(111)), None);
    setup.network.enable("end", true);
    assert_eq!(end.call(&Echo(9099)), Some(9099));
}

#[test]
fn counts() {
    let setup = setup();
    let end = setup.end("end");
    assert!((0..17).all(|number| is_echoed(&end, number)));
    assert_eq!((setup.network.count("S0"), setup.network.total_count()), (17, 17));
}

#[test]
fn bytes() {
    let (network, end) = junk();
    let text = "x".repeat(284);
    for _ in 0..17 {
        assert_eq!(end.call(&Length(text.clone())), Some(284));
    }
    let first = network.total_bytes();
    assert!((4828..=6000).contains(&first), "17 requests of 284 bytes took {first}");
    for _ in 0..17 {
        assert_eq!(end.call(&Letters(107)).map(|letters| letters.len()), Some(107));
    }
    let second = network.total_bytes() - first;
    assert!((1800..=2500).contains(&second), "17 replies of 107 bytes took {second}");
}

#[test]
fn concurrent_many() {
    let setup = setup();
    thread::scope(|scope| {
        for client in 0..20 {
            let end = setup.end(&format!("end {client}"));
            scope.spawn(move || assert!((0..10).all(|call| is_echoed(&end, client * 100 + call))));
        }
    });
    assert_eq!(setup.network.count("S0"), 200);
}

#[test]
fn unreliable() {
    let setup = setup();
    setup.network.set_reliable(false);
    let successes = AtomicUsize::new(0);
    thread::scope(|scope| {
        for client in 0..300 {
            let end = setup.end(&format!("end {client}"));
            let successes = &successes;
            scope.spawn(move || {
                successes.fetch_add(usize::from(is_echoed(&end, client * 100)), Ordering::Relaxed);
            });
        }
    });
    let successes = successes.into_inner();
    assert!((1..300).contains(&successes), "{successes} of 300 calls succeeded");
}

#[test]
fn concurrent_one() {
    let setup = setup();
    let end = setup.end("end");
    thread::scope(|scope| {
        for client in 0..20 {
            let end = &end;
            scope.spawn(move || assert!(is_echoed(end, 100 + client)));
        }
    });
    assert_eq!((setup.handled(), setup.network.count("S0")), (20, 20));
}

/// Calls over a disabled end must not delay calls made after the end is enabled.
#[test]
fn regression_1() {
    Simulation::new().run(0..20, || {
        let setup = setup();
        let end = setup.end("end");
        setup.network.enable("end", false);
        thread::scope(|scope| {
            for client in 0..20 {
                let end = &end;
                scope.spawn(move || is_echoed(end, 100 + client));
            }
            thread::sleep(Duration::from_millis(100));
            let start = Instant::now();
            setup.network.enable("end", true);
            assert!(is_echoed(&end, 99));
            let elapsed = start.elapsed();
            assert!(elapsed < Duration::from_millis(30), "the call took {elapsed:?}");
        });
        assert_eq!((setup.handled(), setup.network.count("S0")), (1, 1));
    });
}

/// This test has no time limit, like the course's benchmark. `cargo bench` measures the time.
#[test]
fn benchmark() {
    let setup = setup();
    let end = setup.end("end");
    let start = Instant::now();
    assert!((0..100_000).all(|_| is_echoed(&end, 111)));
    println!("{:?} for 100000", start.elapsed());
}
