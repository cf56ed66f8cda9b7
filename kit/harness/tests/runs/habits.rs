//! Wasteful habits get a note with the student's line. A simulated run ends at a budget of work.

use crate::{FIGURES, seeds_of, simulate, simulate_as};
use course::{CauseId, Run, RunVerdict, TestRequest};
use harness::{Figures, Running, ServerGroup, Service, Testbed, note_threads_left};
use labrt::channel::bounded;
use labrt::sync::{Mutex, RwLock};
use labrt::thread::{self, Builder};
use labrt::time::Duration;
use labrt::world;
use std::hint::black_box;
use std::num::NonZeroU32;
use std::sync::Arc;

const MOMENT: Duration = Duration::from_millis(5);

fn call() {
    let _call = thread::operation("call", "Raft.AppendEntries");
    thread::sleep(MOMENT);
}

/// Runs `body` on two threads of a server at once.
fn in_server(kind: fn() -> Builder, body: impl Fn() + Clone + Send + 'static) {
    let threads = [(); 2].map(|()| kind().server("S1").spawn(body.clone()).unwrap());
    threads.into_iter().for_each(|thread| thread.join().unwrap());
}

/// A lock that the test has taken to ask for the server's state.
fn servers_lock() -> Arc<Mutex<()>> {
    let state = Arc::new(Mutex::new(()));
    let asked = state.clone();
    in_server(|| Builder::new().observer(), move || drop(asked.lock()));
    state
}

fn your_line(run: &Run) -> &str {
    run.failed_at.as_ref().and_then(|at| at.your_line.as_deref()).unwrap_or_default()
}

#[test]
fn a_wait_with_the_servers_lock_is_noted_once_whether_the_test_passes_or_not() {
    let left = simulate("0..4", || {
        let state = servers_lock();
        in_server(Builder::new, move || {
            let _state = state.lock();
            match world::seed() {
                0 | 3 => thread::sleep(MOMENT),
                1 => call(),
                _ => thread::spawn(call).join().unwrap(),
            }
        });
        assert!(world::seed() != 3, "a later failure");
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [0, 1, 2], "{}", left.output);
    let waits = ["sleeps", "makes an RPC", "waits for another thread", "sleeps"];
    for (run, does) in left.ended.iter().zip(waits) {
        let [note] = &run.notes[..] else { panic!("{:?}", run.notes) };
        assert!(note.starts_with("lock held while waiting: kit/harness/tests/runs/"), "{note}");
        assert!(note.contains(&format!("{does} with the lock from kit/harness/")), "{note}");
    }
}

#[test]
fn a_lock_that_keeps_a_handler_waiting_is_the_servers() {
    let left = simulate("0..1", || {
        let state = Arc::new(RwLock::new(()));
        let handler = move || {
            let _state = state.write();
            thread::sleep(MOMENT);
        };
        in_server(|| Builder::new().internal(), handler);
        FIGURES
    });
    assert_eq!(left.ended[0].notes.len(), 1, "{}", left.output);
}

#[test]
fn waits_with_other_locks_or_after_the_release_get_no_note() {
    let left = simulate("0..10", || {
        let (state, peer) = (servers_lock(), Arc::new(Mutex::new(())));
        in_server(Builder::new, move || {
            let _one_call_at_a_time = peer.lock();
            drop(state.lock());
            call();
            let (to_worker, work) = bounded(0);
            thread::spawn(move || (thread::sleep(MOMENT), work.recv()));
            let _state = state.lock();
            to_worker.send(()).unwrap();
        });
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass).len(), 10, "{}", left.output);
    assert!(left.ended.iter().all(|run| run.notes.is_empty()), "{}", left.output);
}

#[test]
fn a_thread_that_polls_gets_a_note_and_then_uses_up_the_budget() {
    // Both settings keep the real clock out of this test.
    let request = TestRequest { only_last: true, ..seeds_of("0..3") };
    let left = simulate_as(&request, &[("LAB_WATCHDOG", "0")], || {
        let (polls, pause) =
            [(1_000, 1_000), (700_000, 1), (10_000_000, 1)][world::seed() as usize];
        (0..polls).for_each(|_| thread::sleep(Duration::from_micros(pause)));
        FIGURES
    });
    let [calm, busy, spinning] = &left.ended[..] else { panic!("{}", left.output) };
    assert_eq!((calm.verdict, calm.notes.len()), (RunVerdict::Pass, 0));
    assert_eq!(busy.verdict, RunVerdict::Pass);
    assert!(busy.notes[0].starts_with("busy thread: ") && busy.notes[0].contains("habits.rs:"));
    assert!(spinning.failure_cause().is(CauseId::Livelock), "{}", left.output);
    assert!(your_line(spinning).contains("habits.rs:"), "{}", left.output);
}

#[test]
fn a_seed_that_is_too_slow_for_the_real_clock_still_reports_its_work() {
    let request = TestRequest { time_limit_seconds: NonZeroU32::new(1), ..seeds_of("0..1") };
    // The watchdog would report the loop first.
    let left = simulate_as(&request, &[("LAB_WATCHDOG", "3600")], || -> Figures {
        (0..2000).for_each(|_| thread::sleep(Duration::from_nanos(1)));
        loop {
            black_box(());
        }
    });
    let run = &left.ended[0];
    assert!(run.failure_cause().is(CauseId::TimeLimit), "{}", left.output);
    assert!(run.report.contains("scheduling points") && your_line(run).contains("habits.rs:"));
}

#[test]
fn a_ticker_that_outlives_kill_gets_one_note_and_its_calls_get_none() {
    let left = simulate("0..3", || {
        let ticker = || {
            loop {
                thread::spawn(|| (0..100).for_each(|_| call()));
                thread::sleep(10 * MOMENT);
            }
        };
        let _tickers =
            ["S0", "S1"].map(|server| Builder::new().server(server).spawn(ticker).unwrap());
        note_threads_left();
        FIGURES
    });
    for run in &left.ended {
        let [note] = &run.notes[..] else { panic!("{:?}", run.notes) };
        assert!(note.starts_with("still running after kill: 2 threads at kit/harness/"), "{note}");
    }
}

/// A server with a thread that never ends.
struct Endless {
    has_kill: bool,
}

impl Service for Endless {
    fn serve(&self, _: &mut labrpc::Server) {}

    fn term_and_role(&self) -> (u64, bool) {
        (0, false)
    }

    fn kill(&self) {}

    fn has_kill(&self) -> bool {
        self.has_kill
    }
}

#[test]
fn a_server_without_kill_may_keep_its_threads() {
    let left = simulate("0..1", || {
        let testbed = Testbed::new(3, Vec::new());
        let group = ServerGroup::new(&testbed, 0, |group, boot| {
            thread::for_server(group.server_name(boot.me), || thread::spawn(thread::park));
            Running::Here(Arc::new(Endless { has_kill: boot.me == 0 }))
        });
        group.servers().for_each(|server| group.start(server));
        testbed.finish(FIGURES);
        FIGURES
    });
    let [note] = &left.ended[0].notes[..] else { panic!("{}", left.output) };
    assert!(note.starts_with("still running after kill: 1 thread "), "{note}");
}

#[test]
fn encoding_the_whole_log_at_each_save_is_noted_but_encoding_each_entry_once_is_not() {
    let left = simulate("0..3", || {
        let mut list = labgob::EncodedList::default();
        let mut log = Vec::new();
        for term in 0..3300_u64 {
            log.push((term,));
            let mut encoder = labgob::Encoder::new();
            match world::seed() {
                0 => encoder.encode(&log),
                1 => list.encode(&mut encoder, 1, &log, |old, new| old == new),
                _ => encoder.encode(&[0_u8; 1600][..]),
            }
        }
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [0, 1, 2], "{}", left.output);
    let [note] = &left.ended[0].notes[..] else { panic!("{:?}", left.ended[0].notes) };
    assert!(note.starts_with("slow saves: kit/harness/tests/runs/habits.rs:"), "{note}");
    assert!(note.contains("encoded 5 million values"), "{note}");
    assert!(left.ended[1..].iter().all(|run| run.notes.is_empty()));
}
