//! What a failure says about the threads, on the OS and in simulation: the thread that matters
//! comes first, and threads that only rest are not blamed.

mod cycles;

use std::sync::Arc;

use labrt::channel::{bounded, select, unbounded};
use labrt::sim::{Schedule, simulate};
use labrt::sync::{Condvar, Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, Failure, FailureKind, Options, run};

use crate::schedules::{self, STUCK_AFTER, await_report};

/// Longer than the time that a report considers long.
const LIMIT: Duration = Duration::from_millis(1_500);

/// The results of a story on the OS and in simulation.
fn results(time_limit: Duration, story: fn()) -> [Result<(), Failure>; 2] {
    let options = Options { name: "a_test".into(), seed: 7, time_limit };
    [run(options.clone(), story), simulate(options, Schedule::default(), story).result]
}

/// The failures of a story that runs into the time limit.
fn failures(story: fn()) -> [Failure; 2] {
    results(LIMIT, story).map(|result| result.expect_err("the story must fail"))
}

/// The failures of a story that reports a violation itself.
fn violations(story: fn()) -> [Failure; 2] {
    results(schedules::LIMIT, story).map(|result| result.expect_err("the story must fail"))
}

/// Runs the story to its end, on the OS and in simulation.
fn passes(story: fn()) {
    results(schedules::LIMIT, story).into_iter().for_each(Result::unwrap);
}

fn spawn(server: usize, name: &'static str, body: impl FnOnce() + Send + 'static) {
    let thread = thread::Builder::new().name(name).server(format!("S{server}"));
    drop(thread.spawn(body).unwrap());
}

/// Waits until `count` threads of servers are waiting. In simulation, this takes 50 ms.
fn await_waiting(count: usize) {
    // Only the name of a waiting thread includes a source line.
    let waiting = || world::server_threads().iter().filter(|it| it.name.contains(" in ")).count();
    loop {
        thread::sleep(Duration::from_millis(if world::simulated() { 50 } else { 1 }));
        if waiting() >= count {
            return;
        }
    }
}

/// Every kind of wait, with each lock's holder, the duration and the source line.
#[test]
fn a_report_tells_what_each_thread_waits_for() {
    let [on_the_os, simulated] = failures(|| {
        let (lock, shelf) = (Arc::new(Mutex::new(0u8)), Arc::new(RwLock::new(0u16)));
        let read_only = Arc::new(RwLock::new(0i32));
        let _reading = read_only.read();
        let ((_keep, receiver), (full, _keep_too)) = (unbounded::<()>(), bounded::<()>(0));
        let names = ["holder", "waiter", "receiver", "sender", "reader", "writer", "select"];
        for (role, name) in names.into_iter().enumerate() {
            let (lock, shelf, read_only) = (lock.clone(), shelf.clone(), read_only.clone());
            let (receiver, full) = (receiver.clone(), full.clone());
            spawn(0, name, move || match role {
                0 => {
                    let _held = (lock.lock(), shelf.write());
                    thread::sleep(Duration::from_secs(3600));
                }
                1 => drop(lock.lock()),
                2 => drop(receiver.recv()),
                3 => drop(full.send(())),
                4 => drop(shelf.read()),
                5 => *read_only.write() = 1,
                _ => select! { recv(receiver) -> _ => {}, send(full, ()) -> _ => {} },
            });
            await_waiting(role + 1);
        }
        let scope = || thread::scope(|scope| drop(scope.spawn(thread::park)));
        let joiner = thread::Builder::new().name("joiner").server("S0").spawn(scope);
        joiner.unwrap().join().unwrap();
    });
    let line = |failure: &Failure, start: &str| {
        let table = failure.threads.to_string();
        let line = table.lines().find(|line| line.starts_with(start));
        line.unwrap_or_else(|| panic!("no line begins with {start:?}: {failure}")).to_owned()
    };
    for failure in [&on_the_os, &simulated] {
        assert_eq!(failure.kind, FailureKind::TimeLimit, "{failure}");
        assert!(
            failure.threads.to_string().starts_with("  S0/holder "),
            "others wait for it: {failure}"
        );
        for (name, lock) in [("waiter", "Mutex<u8>"), ("reader", "RwLock<u16>")] {
            let holds = format!("    and holds the {lock} it took at kit/labrt/tests/");
            let waits = format!(": S0/{name} waits for it");
            assert!(line(failure, &holds).ends_with(&waits), "{failure}");
        }
    }
    for (name, what, seconds) in [
        ("S0/holder ", "sleeps up to 3600.000 s, in kit/labrt/tests/", "1.500"),
        ("S0/waiter ", "waits for the Mutex<u8> that S0/holder took, in kit/labrt/", "1.450"),
        ("S0/receiver ", "receives from the channel created at kit/labrt/tests/", "1.400"),
        ("S0/sender ", "sends to the channel created at kit/labrt/tests/", "1.350"),
        ("S0/reader ", "waits for the RwLock<u16> that S0/holder took, in kit/labrt/", "1.300"),
        ("S0/writer ", "waits for the RwLock<i32> that test reads, no deadline, in kit/", "1.250"),
        ("S0/select ", "selects among 2 channels, no deadline, in kit/labrt/tests/", "1.200"),
        ("S0/joiner ", "waits for the threads of a scope to end, in kit/labrt/tests/", "1.150"),
        ("S0/reports.rs:", "is parked, no deadline, in ", "1.150"),
        ("test ", "waits for S0/joiner to end, in kit/labrt/tests/", "1.150"),
    ] {
        let start = format!("  {name}");
        assert!(line(&on_the_os, &start).contains(what), "{on_the_os}");
        let line = line(&simulated, &start);
        assert!(line.contains(what), "{simulated}");
        assert!(line.ends_with(&format!(", for {seconds} s")), "{simulated}");
    }
}

/// The lock's holder comes first, then the threads that wait for it, then those that wait for time.
#[test]
fn a_thread_can_see_the_report_itself() {
    passes(|| {
        let lock = Arc::new(Mutex::new(()));
        let held = lock.lock();
        for name in ["a sleeper", "handler", "handler", "handler"] {
            let lock = lock.clone();
            drop(thread::Builder::new().name(name).spawn(move || match name {
                "handler" => drop(lock.lock()),
                _ => thread::sleep(Duration::from_secs(3600)),
            }));
        }
        await_report("3 threads wait for it");
        await_report("sleeps up to");
        let report = world::threads_report();
        drop(held);
        let lines: Vec<_> = report.lines().collect();
        assert_eq!(lines[0].split_whitespace().collect::<Vec<_>>(), ["test", "runs"], "{report}");
        assert!(lines[1].starts_with("    and holds the Mutex<()> it took at "), "{report}");
        assert!(lines[1].ends_with(": 3 threads wait for it"), "{report}");
        let waiting = "  handler (x3)       waits for the Mutex<()> that test took, in ";
        assert!(lines[2].starts_with(waiting), "{report}");
        assert!(lines[3].starts_with("  a sleeper "), "{report}");
    });
}

#[test]
fn who_calls_with_the_lock_held_comes_first_and_is_no_one_that_waits_for_it() {
    for failure in failures(|| {
        let state = Arc::new(Mutex::new(0u8));
        for count in 1..=3 {
            let state = state.clone();
            spawn(1, "replicator", move || {
                let _state = state.lock();
                let _call = thread::operation("call", "Raft.AppendEntries");
                let (_sender, reply) = bounded::<()>(0);
                assert!(reply.recv().is_err(), "no message is ever sent");
            });
            await_waiting(count);
        }
        thread::sleep(LIMIT * 2);
    }) {
        let table = failure.threads.to_string();
        let lines: Vec<_> = table.lines().collect();
        let (holder, rest) = lines[0].trim_start().split_once(" is in ").expect(&table);
        assert!(holder.trim_end().starts_with("S1/replicator #"), "{failure}");
        assert!(rest.starts_with("`call` of Raft.AppendEntries, in kit/labrt/tests/"), "{failure}");
        assert!(lines[1].starts_with("    and holds the Mutex<u8> it took at "), "{failure}");
        assert!(lines[1].ends_with(": 2 threads wait for it"), "{failure}");
        let took = format!("waits for the Mutex<u8> that {} took, in ", holder.trim_end());
        let waiting = lines.iter().find(|line| line.starts_with("  S1/replicator (x2) "));
        assert!(waiting.is_some_and(|line| line.contains(&took)), "{failure}");
    }
}

/// Starts a server's thread that waits to be notified. On the leader, it has a deadline for the
/// next heartbeat.
fn pacemaker(server: usize, leads: bool) {
    spawn(server, "pacemaker", move || {
        let (state, changed) = (Mutex::new(()), Condvar::new());
        loop {
            match leads {
                true => _ = changed.wait_for(&mut state.lock(), Duration::from_millis(100)),
                false => changed.wait(&mut state.lock()),
            }
        }
    });
}

#[test]
fn threads_that_do_the_same_on_all_servers_are_one_line() {
    for failure in failures(|| {
        (0..7).for_each(|server| (0..6).for_each(|_| pacemaker(server, false)));
        for name in ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m"] {
            spawn(3, name, thread::park);
        }
        thread::sleep(LIMIT * 2);
    }) {
        let table = failure.threads.to_string();
        let line = table.lines().find(|line| line.contains("pacemaker"));
        let line = line.unwrap_or_else(|| panic!("{failure}"));
        assert!(
            line.starts_with("  S0 to S6/pacemaker (x42) waits for a condvar, no deadline, in")
        );
        assert_eq!(failure.threads.to_string().lines().count(), 13, "{failure}");
        assert!(failure.threads.to_string().ends_with("\n  and 3 more\n"), "{failure}");
    }
}

#[test]
fn a_thread_that_rests_while_those_of_other_servers_do_not_is_worth_a_line() {
    for failure in violations(|| {
        (0..5).for_each(|server| pacemaker(server, server != 1));
        await_waiting(5);
        thread::sleep(STUCK_AFTER);
        world::fail("no agreement on 7");
    }) {
        assert_eq!(failure.message, "no agreement on 7");
        assert_eq!(failure.threads.to_string().lines().count(), 1, "{failure}");
        let table = failure.threads.to_string();
        let line = table.trim_start();
        assert!(line.starts_with("S1/pacemaker "), "{failure}");
        assert!(
            line.contains("waits for a condvar, no deadline, in kit/labrt/tests/"),
            "{failure}"
        );
    }
}

/// Followers' pacemakers rest, and the leader's does not.
#[test]
fn threads_that_rest_as_most_do_are_no_news() {
    for failure in violations(|| {
        (0..5).for_each(|server| pacemaker(server, server == 1));
        await_waiting(5);
        thread::sleep(STUCK_AFTER);
        world::fail("no agreement on 7");
    }) {
        assert!(failure.threads.is_empty(), "{failure}");
    }
}

/// On the OS, the thread is still in its condvar wait at that time.
#[test]
fn a_timed_wait_that_is_over_is_told_as_one_for_the_lock() {
    for failure in failures(|| {
        let (state, changed) = (Arc::new(Mutex::new(0u8)), Condvar::new());
        let held = state.clone();
        spawn(1, "ticker", move || {
            let mut state = state.lock();
            loop {
                changed.wait_for(&mut state, Duration::from_millis(50));
            }
        });
        await_waiting(1);
        spawn(1, "holder", move || {
            let _state = held.lock();
            thread::park();
        });
        thread::sleep(LIMIT * 2);
    }) {
        let table = failure.threads.to_string();
        let lines: Vec<_> = table.lines().map(str::trim_start).collect();
        assert!(lines[0].starts_with("S1/holder ") && lines[1].ends_with("S1/ticker waits for it"));
        let ticker = lines.iter().find(|line| line.starts_with("S1/ticker ")).unwrap();
        let waits = "waits for the Mutex<u8> that S1/holder took, in ";
        assert!(ticker.contains(waits), "{failure}");
    }
}

/// An unnamed thread gets the name of the test, which starts the servers. The test's own threads,
/// which wait for a server, have names.
#[test]
fn threads_without_a_name_are_a_servers_and_the_tests_own_are_not() {
    for failure in violations(|| {
        for server in 0..3 {
            spawn(server, "test-applier", thread::park);
            thread::for_server(format!("S{server}"), || drop(thread::spawn(thread::park)));
        }
        await_waiting(3);
        thread::sleep(STUCK_AFTER);
        let servers = world::server_threads();
        assert_eq!(servers.len(), 3, "{servers:?}");
        world::fail("no agreement on 7");
    }) {
        assert_eq!(failure.threads.to_string().lines().count(), 1, "{failure}");
        let table = failure.threads.to_string();
        let line = table.trim_start();
        assert!(line.starts_with("S0 to S2/reports.rs:"), "{failure}");
    }
}

#[test]
fn what_is_proved_needs_no_threads() {
    for failure in violations(|| {
        (0..3).for_each(|server| pacemaker(server, false));
        await_waiting(3);
        thread::sleep(STUCK_AFTER);
        world::proved();
        world::fail("two leaders in term 4");
    }) {
        assert!(failure.threads.is_empty(), "{failure}");
    }
}

#[test]
fn of_very_many_threads_most_are_named() {
    for failure in failures(|| {
        (0..310).for_each(|_| spawn(2, "message", thread::park));
        thread::sleep(LIMIT * 2);
    }) {
        let table = failure.threads.to_string();
        let last = table.lines().last().unwrap();
        assert_eq!(last, "  311 threads are alive: 310 are S2/message", "{failure}");
    }
}
