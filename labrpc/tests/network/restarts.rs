//! Crashes at a reply, and requests that reach a server's replacement.

use crate::setup::{Block, Echo, echoes, end, setup};
use labrpc::{CrashAtReply, Fact, Life, LinkFaults, Network, Server};
use labrt::channel::{bounded, unbounded};
use labrt::time::{Duration, Instant};
use labrt::{Simulation, thread};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use trace::Incarnation;

/// Crashes the server at its first reply.
#[derive(Default, Clone)]
struct AtOnce {
    crashes: Arc<AtomicU64>,
    /// The number of steps that other threads have done so far.
    steps: Arc<AtomicU64>,
    /// The number of steps when the handler returned, and when the server crashed.
    seen: Arc<[AtomicU64; 2]>,
}

impl CrashAtReply for AtOnce {
    fn is_last(&self, _: Option<&Fact>, _: Option<&Fact>) -> bool {
        true
    }

    fn crash(&self) {
        self.crashes.fetch_add(1, Ordering::SeqCst);
        self.seen[1].store(self.steps.load(Ordering::SeqCst), Ordering::SeqCst);
    }
}

fn crashing_life(at_once: &AtOnce) -> Life {
    Life::crashing(Incarnation::default(), at_once.clone())
}

#[test]
fn the_last_reply_leaves_and_nothing_after_it() {
    let setup = setup();
    let at_once = AtOnce::default();
    let life = crashing_life(&at_once);
    let (enter, entered) = unbounded();
    let (gate, closed) = bounded(0);
    let mut server = setup.server(enter, closed);
    server.set_life(life.clone());
    setup.network.add_server("S0", server);
    let own = setup.network.make_end_of("own", &life, 0);
    setup.network.connect("own", "S0");
    setup.network.enable("own", true);

    let end = setup.end("blocked");
    let blocked = thread::spawn(move || end.call(&Block));
    entered.recv().unwrap();
    let end = setup.end("end");
    assert!(!life.is_over());
    assert_eq!(end.call(&Echo(1)), Some(1), "its last reply");
    assert!(life.is_over());
    drop(gate);
    assert_eq!(blocked.join().unwrap(), None, "it returned after the crash");
    assert_eq!(end.call(&Echo(2)), None);
    let handled = setup.handled();
    assert_eq!(own.call(&Echo(3)), None, "no request leaves");
    assert_eq!(setup.handled(), handled);
    assert!(!life.end(), "it has ended by itself");
    assert_eq!(at_once.crashes.load(Ordering::SeqCst), 1);
}

#[test]
fn a_life_that_was_ended_crashes_at_no_reply() {
    let setup = setup();
    let at_once = AtOnce::default();
    let life = crashing_life(&at_once);
    let mut server = echoes();
    server.set_life(life.clone());
    setup.network.add_server("S0", server);
    assert!(life.end());
    assert_eq!(setup.end("end").call(&Echo(1)), None);
    assert_eq!(at_once.crashes.load(Ordering::SeqCst), 0);
}

/// Lets many handlers return at the same time. One of them crashes the server, and only its reply
/// leaves.
fn crash_among_many() {
    let network = Network::new();
    let at_once = AtOnce::default();
    let mut server = echoes();
    server.set_life(crashing_life(&at_once));
    network.add_server("S0", server);
    let calls: Vec<_> = (0..16)
        .map(|number| {
            let end = end(&network, &format!("end {number}"));
            thread::spawn(move || end.call(&Echo(1)))
        })
        .collect();
    let heard: u64 = calls.into_iter().filter_map(|call| call.join().unwrap()).sum();
    assert_eq!((heard, at_once.crashes.load(Ordering::SeqCst)), (1, 1));
}

#[test]
fn one_of_many_handlers_crashes_the_server() {
    crash_among_many();
    Simulation::new().run(0..50, crash_among_many);
}

/// Crashes a server at a reply while another thread counts its own steps, and checks that this
/// thread takes no step between the handler's return and the crash.
fn no_step_between_return_and_crash() {
    let network = Network::new();
    let at_once = AtOnce::default();
    let mut server = Server::new();
    let (seen, steps) = (at_once.seen.clone(), at_once.steps.clone());
    server.on(move |Echo(number)| {
        let counted = steps.clone();
        thread::spawn(move || {
            for _ in 0..20 {
                counted.fetch_add(1, Ordering::SeqCst);
                thread::yield_now();
            }
        });
        thread::yield_now();
        seen[0].store(steps.load(Ordering::SeqCst), Ordering::SeqCst);
        number
    });
    server.set_life(crashing_life(&at_once));
    network.add_server("S0", server);
    assert_eq!(end(&network, "end").call(&Echo(1)), Some(1));
    let [returned, crashed] = [0, 1].map(|at| at_once.seen[at].load(Ordering::SeqCst));
    assert_eq!(crashed, returned);
}

#[test]
fn no_other_thread_runs_between_a_handlers_return_and_the_crash() {
    Simulation::new().run(0..100, no_step_between_return_and_crash);
}

/// Makes a call whose request takes 100 ms. During that time, its server is deleted, and replaced
/// if `is_replaced` is true.
fn call_across(outlives: bool, is_replaced: bool) -> (Option<u64>, Duration) {
    let network = Network::new();
    network.set_requests_outlive(outlives);
    let server = |answer: u64| {
        let mut server = Server::new();
        server.on(move |Echo(_)| answer);
        server
    };
    network.add_server("S0", server(1));
    let end = end(&network, "end");
    let request_delay = Duration::from_millis(100);
    network.set_link("end", LinkFaults::late_requests(request_delay));
    let began = Instant::now();
    let call = thread::spawn(move || end.call(&Echo(0)));
    thread::sleep(Duration::from_millis(20));
    network.delete_server("S0");
    if is_replaced {
        network.add_server("S0", server(2));
    }
    (call.join().unwrap(), began.elapsed())
}

#[test]
fn a_request_on_its_way_reaches_the_successor() {
    let arrival = Duration::from_millis(100);
    Simulation::new().run(0..20, move || {
        let (reply, after) = call_across(true, true);
        assert_eq!(reply, Some(2));
        assert!(after >= arrival);
        let (reply, after) = call_across(true, false);
        assert_eq!(reply, None, "there is none");
        assert!(after >= arrival);
        let (reply, _) = call_across(false, true);
        assert_eq!(reply, None, "by default the call fails with its server");
    });
}

#[test]
fn a_request_that_has_arrived_dies_with_its_server() {
    let setup = setup();
    setup.network.set_requests_outlive(true);
    let call = setup.blocked_call("end");
    setup.network.delete_server("S0");
    assert_eq!(call.join().unwrap(), None);
}
