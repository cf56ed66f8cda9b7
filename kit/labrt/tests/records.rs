//! Records and replays of small programs whose results depend on the order of their threads.
//!
//! No program here panics. A replay may end while a thread is in the panic hook, and this process
//! would then wait for the hook forever. The harness tests panics, in processes of their own.

#![forbid(unsafe_code)]

mod framework;

use labrt::channel::{bounded, select, tick, unbounded};
use labrt::record::{Recording, Replay};
use labrt::sync::atomic::{AtomicU64, Ordering::SeqCst};
use labrt::sync::{Condvar, Mutex, Once, OnceLock, ReplySlot, RwLock};
use labrt::thread::{self, Builder, sleep};
use labrt::time::{Duration, Instant};
use labrt::world::{self, Failure, FailureKind, Options, ReplayEnd};
use std::fmt::Debug;
use std::sync::Arc;

const SHORT: Duration = Duration::from_micros(200);

/// No program takes this long, unless it is meant to.
const TIME_LIMIT: Duration = Duration::from_secs(100);

/// A program's argument says whether it runs in its replay.
type Program = fn(bool) -> String;

struct Recorded {
    options: Options,
    entries: Vec<u8>,
    result: Result<String, Failure>,
}

fn record_within(time_limit: Duration, max_bytes: usize, program: Program) -> Recorded {
    let options = Options { name: "records".into(), seed: 1, time_limit };
    let recording = Arc::new(Recording::new(max_bytes));
    let result = world::run_recorded(options.clone(), recording.clone(), move || program(false));
    Recorded { options, entries: recording.entries().to_vec(), result }
}

fn record(program: Program) -> Recorded {
    record_within(TIME_LIMIT, 1 << 20, program)
}

impl Recorded {
    fn replay(&self, program: Program) -> Result<String, ReplayEnd> {
        let replay = Replay::new(self.entries.clone()).expect("a recording is not damaged");
        world::replay(self.options.clone(), replay, move || program(true))
    }

    /// Returns the failure, which the replay has repeated.
    #[track_caller]
    fn same_failure(self, program: Program) -> Failure {
        let Err(ReplayEnd::Failed(again)) = self.replay(program) else { panic!("no failure") };
        let first = self.result.expect_err("the recorded run fails");
        assert_eq!(
            (again.kind, &again.message, &again.thread),
            (first.kind, &first.message, &first.thread)
        );
        first
    }
}

#[track_caller]
fn assert_repeats(program: Program) {
    for _ in 0..5 {
        let recorded = record(program);
        let again = recorded.replay(program).expect("the replay follows its record");
        assert_eq!(again, recorded.result.expect("the program passes"));
    }
}

#[track_caller]
fn departure(program: Program) -> String {
    match record(program).replay(program) {
        Err(ReplayEnd::Departed(departure)) => departure.to_string(),
        other => panic!("the replay ends with {other:?}"),
    }
}

/// Runs three threads, and lists their results.
fn three<T: Send + Debug>(work: impl Fn(u64) -> T + Sync) -> String {
    let work = &work;
    thread::scope(|scope| {
        let threads = [0, 1, 2].map(|me| scope.spawn(move || work(me)));
        format!("{:?}", threads.map(|thread| thread.join().unwrap()))
    })
}

fn require(holds: bool, otherwise: &str) {
    if !holds {
        world::fail(otherwise);
    }
}

fn times<T>(step: impl Fn() -> T) -> Vec<T> {
    (0..10).inspect(|_| sleep(SHORT)).map(|_| step()).collect()
}

#[test]
fn channels_deliver_the_same_messages() {
    assert_repeats(|_| {
        let (sender, receiver) = bounded(2);
        three(|me| {
            times(|| {
                let sent = [sender.try_send(me).is_ok(), sender.send_timeout(me, SHORT).is_ok()];
                (sent, receiver.len(), receiver.recv_timeout(SHORT).ok())
            })
        })
    });
}

#[test]
fn each_receiver_gets_the_same_share_of_a_long_queue() {
    assert_repeats(|_| {
        let (sender, receiver) = unbounded();
        (0..700).for_each(|number| sender.send(number).unwrap());
        drop(sender);
        three(|_| receiver.iter().collect::<Vec<u64>>())
    });
}

#[test]
fn a_slot_that_is_filled_again_wakes_as_often_as_in_the_record() {
    assert_repeats(|is_replay| {
        let slot = ReplySlot::empty();
        // The record lacks this barrier, so a replay fills the slot twice before the first take.
        let was_taken = std::sync::Barrier::new(if is_replay { 1 } else { 2 });
        let taken = thread::scope(|scope| {
            scope.spawn(|| {
                slot.put(());
                was_taken.wait();
                slot.put(());
            });
            let first = slot.take(None);
            was_taken.wait();
            [first, slot.take(None)]
        });
        slot.put(());
        slot.put(());
        let of_full_slot = [slot.take(None), slot.take(Some(SHORT))];
        require(of_full_slot == [Some(()), None], "a full slot drops the next value");
        format!("{taken:?}")
    });
}

#[test]
fn a_select_chooses_the_same_operations() {
    assert_repeats(|_| {
        let began = Instant::now();
        let (sender, receiver) = bounded(0);
        let ticks = tick(SHORT * 3);
        three(|me| {
            times(|| {
                select! {
                    send(sender, me) -> _ => 10,
                    recv(receiver) -> from => from.unwrap().into(),
                    recv(ticks) -> time => (time.unwrap() - began).as_nanos(),
                    default(SHORT) => 30,
                }
            })
        })
    });
}

#[test]
fn locks_and_condvars_have_the_same_results() {
    assert_repeats(|_| {
        let mutex = Mutex::new(());
        let shared = RwLock::new(0);
        let changed = Condvar::new();
        three(|me| {
            times(|| {
                *shared.write() = me;
                let tried = mutex.try_lock().map(|_held| sleep(SHORT)).is_some();
                let waited = mutex.try_lock_for(SHORT / 2).is_some();
                let woke = changed.notify_one();
                let timed_out = changed.wait_for(&mut mutex.lock(), SHORT).timed_out();
                let seen = *shared.upgradable_read();
                (tried, waited, woke, timed_out, seen, shared.is_locked())
            })
        })
    });
}

#[test]
fn atomics_clocks_and_ids_have_the_same_values() {
    assert_repeats(|_| {
        let began = Instant::now();
        let count = AtomicU64::new(0);
        let first = OnceLock::new();
        let once = Once::new();
        three(|me| {
            let was_done = once.state().done();
            once.call_once(|| sleep(SHORT));
            let counts = times(|| (count.fetch_add(1, SeqCst), count.load(SeqCst)));
            let times = (began.elapsed(), world::elapsed());
            (was_done, counts, *first.get_or_init(|| me), times, thread::current().id())
        })
    });
}

#[test]
fn threads_park_and_end_at_the_same_moments() {
    assert_repeats(|_| {
        let parked = thread::spawn(|| (0..3).for_each(|_| thread::park()));
        let mut polls = 0;
        while !parked.is_finished() {
            parked.thread().unpark();
            thread::park_timeout(SHORT);
            polls += 1;
        }
        format!("{polls} {:?}", parked.join().is_ok())
    });
}

#[test]
fn a_replay_may_add_reads_as_log_lines_do() {
    assert_repeats(|is_replay| {
        let order = Mutex::new(Vec::new());
        let other = Mutex::new(0);
        let count = AtomicU64::new(0);
        three(|me| {
            times(|| {
                let mut order = order.lock();
                order.push((me, count.fetch_add(1, SeqCst)));
                if is_replay {
                    drop(format!("{:?} {} {}", Instant::now(), other.lock(), count.load(SeqCst)));
                }
            })
        });
        format!("{:?}", order.into_inner())
    });
}

#[test]
fn the_kits_sources_may_move_and_a_new_log_line_may_still_query_the_kit() {
    assert_repeats(|is_replay| {
        let disk = framework::Disk::new();
        three(|me| {
            times(|| {
                if is_replay {
                    drop(format!("{:?} {:?}", disk.read(is_replay), world::elapsed()));
                }
                disk.save(me, is_replay);
                (disk.read(is_replay), Instant::now().elapsed())
            })
        })
    });
}

#[test]
fn the_same_thread_fails_first() {
    let program: Program = |_| {
        let count = AtomicU64::new(0);
        three(|me| {
            times(|| require(count.fetch_add(1, SeqCst) < 15, &format!("thread {me} is late")))
        })
    };
    assert_eq!(record(program).same_failure(program).kind, FailureKind::Violation);
}

#[test]
fn the_same_thread_finds_a_cycle_of_locks() {
    let program: Program = |_| {
        let locks = [Mutex::new(0), Mutex::new(1), Mutex::new(2)];
        let holders = AtomicU64::new(0);
        three(|me| {
            let _first = locks[me as usize].lock();
            holders.fetch_add(1, SeqCst);
            while holders.load(SeqCst) < 3 {
                sleep(SHORT);
            }
            *locks[(me as usize + 1) % 3].lock()
        })
    };
    assert_eq!(record(program).same_failure(program).kind, FailureKind::Deadlock);
}

#[test]
fn the_time_limit_passes_again_while_a_thread_computes() {
    let program: Program = |_| {
        thread::spawn(|| std::thread::sleep(TIME_LIMIT));
        loop {
            sleep(SHORT * 10);
        }
    };
    let recorded = record_within(Duration::from_millis(300), 1 << 20, program);
    assert_eq!(recorded.same_failure(program).kind, FailureKind::TimeLimit);
}

/// Without the guards of std, a world never knows that it has no other threads.
#[cfg(std_guards)]
#[test]
fn a_hang_is_found_again_but_not_after_its_fix() {
    let program: Program = |_| {
        let (_sender, receiver) = unbounded::<String>();
        receiver.recv().unwrap()
    };
    let fixed: Program = |_| {
        let (_sender, receiver) = unbounded::<String>();
        receiver.recv_timeout(SHORT).unwrap_or_default()
    };
    let recorded = record(program);
    assert!(matches!(recorded.replay(fixed), Err(ReplayEnd::Departed(_))));
    assert_eq!(recorded.same_failure(program).kind, FailureKind::Deadlock);
}

#[test]
fn other_code_departs_at_its_first_operation() {
    let sleeps_longer = departure(|is_replay| {
        sleep(if is_replay { TIME_LIMIT } else { SHORT });
        String::new()
    });
    assert_eq!(sleeps_longer, "test sleeps for another time than in the record");
    let is_fixed = departure(|is_replay| {
        require(is_replay, "the bug");
        String::new()
    });
    assert_eq!(is_fixed, "test ends, but in the record it panics or fails a check");
    let has_new_bug = departure(|is_replay| {
        require(!is_replay, "a new bug");
        Condvar::new().notify_all().to_string()
    });
    assert_eq!(
        has_new_bug,
        "test panics or fails a check, but in the record it notifies a condvar"
    );
}

#[test]
fn a_lock_that_is_kept_for_longer_makes_a_replay_depart() {
    let needs_the_lock = departure(|is_replay| {
        let mutex = Mutex::new(());
        let _kept = Some(mutex.lock()).filter(|_| is_replay);
        thread::scope(|scope| {
            drop(Builder::new().name("other").spawn_scoped(scope, || drop(mutex.lock())))
        });
        String::new()
    });
    assert_eq!(needs_the_lock, "other needs a lock that another thread still holds");
}

#[test]
fn a_full_record_keeps_the_beginning_of_its_run() {
    let program: Program = |_| three(|_| times(Instant::now).len());
    let recorded = record_within(TIME_LIMIT, 100, program);
    assert!(matches!(recorded.replay(program), Err(ReplayEnd::RecordEnded(_))));
    assert_eq!(recorded.result.expect("the limit changes nothing"), "[10, 10, 10]");
}
