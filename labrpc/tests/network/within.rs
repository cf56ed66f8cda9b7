//! `call_within` returns at its limit, whatever the network does.

use crate::setup::{Block, Echo, setup};
use labrpc::{ClientEnd, LinkFaults};
use labrt::time::Duration;
use labrt::{Simulation, thread, world};

const LIMIT: Duration = Duration::from_millis(10);
const LONG: Duration = Duration::from_millis(50);

/// Checks that `call` returns `None`, and does so right after its limit.
fn gives_up(call: impl FnOnce(Duration) -> Option<u64>) {
    let began = world::elapsed();
    assert_eq!(call(LIMIT), None);
    let waited = world::elapsed() - began;
    // Reading the clock takes microseconds.
    assert!(waited >= LIMIT && waited < LIMIT + Duration::from_millis(1), "{waited:?}");
}

#[test]
fn a_caller_gives_up_after_its_limit_and_the_request_still_arrives() {
    Simulation::new().run([1], || {
        let setup = setup();
        let end = setup.end("end");
        assert_eq!(end.call_within(&Echo(3), LIMIT), Some(3));
        gives_up(|limit| end.call_within(&Block, limit));
        setup.network.set_link("end", LinkFaults::late_requests(LONG));
        gives_up(|limit| end.call_within(&Echo(4), limit));
        assert_eq!(setup.handled(), 1);
        thread::sleep(LONG);
        assert_eq!(setup.handled(), 2);
        setup.network.set_link("end", LinkFaults::late_replies(LONG));
        gives_up(|limit| end.call_within(&Echo(5), limit));
        assert_eq!(setup.handled(), 3);
        assert_eq!(end.call(&Echo(6)), Some(6));
    });
}

#[test]
fn so_it_does_if_the_server_is_away_or_another_network_carries_the_call() {
    Simulation::new().run([1], || {
        let setup = setup();
        let over_another = ClientEnd::over(setup.end("another"));
        assert_eq!(over_another.call_within(&Echo(3), LIMIT), Some(3));
        gives_up(|limit| over_another.call_within(&Block, limit));
        let end = setup.end("end");
        setup.network.set_long_delays(true);
        setup.network.enable("end", false);
        let calls = 20;
        let began = world::elapsed();
        assert!((0..calls).all(|_| end.call_within(&Echo(1), LIMIT).is_none()));
        assert!(world::elapsed() - began < (LIMIT + Duration::from_millis(1)) * calls);
    });
}
