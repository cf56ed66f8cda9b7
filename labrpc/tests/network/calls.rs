//! The outcome of calls: prompt wake-ups, blocked handlers, and the end of threads.

use crate::setup::{Echo, Setup, Who, end, setup};
use labrpc::{LinkFaults, Network, Server};
use labrt::channel::bounded;
use labrt::time::Duration;
use labrt::{Simulation, thread};

#[test]
fn a_caller_is_woken_when_its_server_is_deleted_or_replaced_or_its_end_disabled() {
    let changes: [fn(&Network); 4] = [
        |network| network.delete_server("S0"),
        |network| network.add_server("S0", Server::new()),
        |network| network.enable("end", false),
        |network| {
            network.cleanup();
            assert_eq!(network.count("S0"), 1);
            network.delete_server("S0");
        },
    ];
    for change in changes {
        let setup = setup();
        let call = setup.blocked_call("end");
        thread::sleep(Duration::from_millis(5));
        assert!(!call.is_finished());
        change(&setup.network);
        // The handler never returns, so `join` returns only because the caller was woken.
        assert_eq!(call.join().unwrap(), None);
    }
}

#[test]
fn callers_of_other_servers_and_ends_are_left_alone() {
    let setup = setup();
    let call = setup.blocked_call("end");
    setup.network.add_server("S1", Server::new());
    setup.network.delete_server("S1");
    setup.end("other");
    setup.network.enable("other", false);
    setup.network.enable("end", true);
    thread::sleep(Duration::from_millis(5));
    setup.gate.send(()).unwrap();
    assert_eq!(call.join().unwrap(), Some(7));
}

#[test]
fn a_reply_of_a_dead_instance_does_not_count_though_its_handler_runs_to_the_end() {
    let setup = setup();
    let call = setup.blocked_call("end");
    setup.network.delete_server("S0");
    setup.network.add_server("S0", Server::new());
    assert_eq!(call.join().unwrap(), None);
    setup.gate.send(()).unwrap();
    assert_eq!(setup.network.count("S0"), 0, "a new instance starts at 0");
}

#[test]
fn sixty_four_blocked_handlers_do_not_hold_up_the_next_call() {
    let setup = setup();
    let calls: Vec<_> = (0..64).map(|call| setup.blocked_call(&format!("{call}"))).collect();
    assert_eq!(setup.end("quick").call(&Echo(1)), Some(1));
    assert!(calls.iter().all(|call| !call.is_finished()));
    drop(setup.gate);
    for call in calls {
        assert_eq!(call.join().unwrap(), Some(7));
    }
}

#[test]
fn a_closed_network_accepts_no_call_but_ends_those_under_way() {
    let setup = setup();
    let call = setup.blocked_call("end");
    setup.network.cleanup();
    let late = setup.end("late");
    assert_eq!(late.call(&Echo(1)), None);
    assert_eq!(setup.network.total_count(), 1);
    setup.gate.send(()).unwrap();
    assert_eq!(call.join().unwrap(), Some(7));
}

#[test]
fn a_handler_that_panics_answers_nothing() {
    let network = Network::with_seed(1);
    let mut server = Server::new();
    server.on(|_: Echo| -> u64 { panic!("on purpose") });
    network.add_server("S0", server);
    assert_eq!(end(&network, "end").call(&Echo(1)), None);
}

#[test]
fn handlers_threads_bear_the_rpcs_and_the_servers_name() {
    let network = Network::with_seed(1);
    let mut server = Server::new();
    server.on(|_: Who| {
        let me = thread::current();
        (me.name().to_owned(), me.server().map(|server| server.to_string()))
    });
    network.add_server("S0", server);
    assert_eq!(end(&network, "end").call(&Who), Some(("Test.Who".into(), Some("S0".into()))));
}

/// Makes a call whose request has this delay, and disables its end in the meantime.
fn abandoned_call(setup: &Setup, request_delay: Duration) {
    let end = setup.end("end");
    setup.network.set_link("end", LinkFaults::late_requests(request_delay));
    let call = thread::spawn(move || end.call(&Echo(1)));
    while setup.network.total_count() == 0 {
        thread::yield_now();
    }
    setup.network.enable("end", false);
    assert_eq!(call.join().unwrap(), None);
}

#[test]
fn a_caller_is_woken_while_its_request_is_still_on_its_way() {
    let setup = setup();
    abandoned_call(&setup, Duration::from_secs(3600));
    assert_eq!(setup.handled(), 0);
}

#[test]
fn a_request_on_its_way_arrives_though_its_caller_has_given_up() {
    Simulation::new().run(0..20, || {
        let setup = setup();
        abandoned_call(&setup, Duration::from_millis(20));
        while setup.handled() == 0 {
            thread::sleep(Duration::from_millis(1));
        }
    });
}

#[test]
fn a_network_that_is_dropped_is_closed_and_forgets_its_servers() {
    let (alive, gone) = bounded::<()>(0);
    let network = Network::with_seed(1);
    let mut server = Server::new();
    let end = end(&network, "end");
    let own = end.clone();
    server.on(move |Echo(number)| {
        let _keeps = (&own, &alive);
        number
    });
    network.add_server("S0", server);
    assert_eq!(end.call(&Echo(1)), Some(1));
    drop(network);
    assert_eq!(end.call(&Echo(1)), None);
    assert!(gone.recv().is_err(), "the handlers were dropped");
}

#[test]
fn a_call_under_way_does_not_keep_a_dropped_network_open() {
    let setup = setup();
    let call = setup.blocked_call("end");
    let late = setup.end("late");
    drop(setup.network);
    assert_eq!(late.call(&Echo(1)), None);
    setup.gate.send(()).unwrap();
    assert_eq!(call.join().unwrap(), Some(7));
}
