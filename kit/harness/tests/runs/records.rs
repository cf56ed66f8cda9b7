//! A run on real threads leaves its record however it ends, and a replay ends in the same way.

use crate::{Directory, FIGURES, Left, is_child, run};
use course::{CauseId, CauseKind, RecordFile, Run, RunRecord, RunVerdict, Seeds, TestRequest};
use harness::{Figures, end_story};
use labrt::record::{self, Replay};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::hint::black_box;
use std::os::unix::process::ExitStatusExt;
use std::path::PathBuf;
use std::{fs, process};

struct Both {
    first: Left,
    record: RecordFile,
    again: Left,
    /// The log of the replay.
    log: String,
}

fn record_and_replay(scenario: fn() -> Figures) -> Both {
    let directory = Directory::new();
    let [file, log] = ["record.bin", "log.txt"].map(|name| directory.0.join(name));
    let request = TestRequest { seeds: Some(Seeds::one(7)), ..TestRequest::default() };
    let first = run(&TestRequest { record: Some(file.clone()), ..request.clone() }, &[], scenario);
    let record = RecordFile::read(&file).unwrap_or_else(|why| panic!("{why}\n{}", first.output));
    let request = TestRequest {
        follow: Some(file),
        log_file: Some(log.clone()),
        log_filter: Some(course::LogFilter::everything()),
        ..request
    };
    let again = run(&request, &[], scenario);
    Both { first, record, again, log: fs::read_to_string(log).unwrap_or_default() }
}

impl Both {
    fn runs(&self) -> (&Run, &Run) {
        (&self.first.ended[0], &self.again.ended[0])
    }
}

/// Returns the order in which three threads have taken a lock. The arguments of its log line lock
/// and read the clock, and only a replay evaluates them.
fn race() -> Vec<u64> {
    let began = Instant::now();
    let order = Mutex::new(Vec::new());
    let take_turns = |me| {
        for _ in 0..5 {
            thread::sleep(Duration::from_micros(100));
            order.lock().push(me);
            log::debug!("{} turns after {:?}", order.lock().len(), began.elapsed());
        }
    };
    thread::scope(|scope| (0..3).for_each(|me| drop(scope.spawn(move || take_turns(me)))));
    order.into_inner()
}

#[test]
fn a_failure_is_repeated_with_more_lines_in_its_log() {
    let both = record_and_replay(|| panic!("{:?}", race()));
    let (first, again) = both.runs();
    assert_eq!((again.verdict, &again.what), (RunVerdict::Fail, &first.what));
    assert_eq!(both.log.matches(" turns after ").count(), 15, "{}", both.log);
}

#[test]
fn the_record_of_a_run_that_passes_ends_with_its_story() {
    let both = record_and_replay(|| {
        race();
        end_story(FIGURES);
        thread::sleep(Duration::from_millis(1 + u64::from(record::is_replay())));
        FIGURES
    });
    assert_eq!(both.runs().1.verdict, RunVerdict::Pass, "{}", both.again.output);
}

#[test]
fn a_replay_of_other_code_is_neither_a_pass_nor_a_failure() {
    let both = record_and_replay(|| {
        race();
        assert!(record::is_replay(), "the bug");
        FIGURES
    });
    let again = both.runs().1;
    assert_eq!((again.verdict, &again.record), (RunVerdict::Kit, &Some(RunRecord::Departed)));
    let what = again.what.as_deref().unwrap_or_default();
    assert!(what.starts_with("the replay left its record at 0."), "{what}");
}

#[test]
fn a_replay_that_fails_for_another_cause_has_departed() {
    let both = record_and_replay(|| {
        if record::is_replay() {
            labrt::world::fail("another cause");
        }
        panic!("the bug");
    });
    assert!(both.runs().1.has_departed(), "{}", both.again.output);
}

#[test]
fn a_stack_overflow_keeps_its_record() {
    fn recurse(depth: u64) -> u64 {
        let _ = Instant::now();
        if black_box(true) { recurse(depth + 1) + black_box(depth) } else { 0 }
    }
    let both = record_and_replay(|| {
        race();
        recurse(0);
        FIGURES
    });
    assert_eq!(both.record.header.outcome, None);
    assert!(both.first.output.contains("has overflowed its stack"), "{}", both.first.output);
    assert_eq!(both.log.matches(" turns after ").count(), 15, "{}", both.again.output);
}

#[test]
fn an_abort_is_repeated() {
    let both = record_and_replay(|| {
        race();
        process::abort()
    });
    assert_eq!([both.first.status.signal(), both.again.status.signal()], [Some(libc::SIGABRT); 2]);
    assert_eq!(both.log.matches(" turns after ").count(), 15, "{}", both.again.output);
}

#[test]
fn an_exit_is_repeated() {
    let both = record_and_replay(|| {
        race();
        process::exit(9)
    });
    assert_eq!([both.first.status.code(), both.again.status.code()], [Some(9); 2]);
}

#[test]
fn the_memory_limit_is_reached_again() {
    let both = record_and_replay(|| {
        let _hoard = black_box(vec![1_u8; 300 << 20]);
        loop {
            thread::sleep(Duration::from_millis(10));
        }
    });
    assert!(both.runs().1.failure_cause().is(CauseId::MemoryLimit), "{}", both.again.output);
}

#[test]
fn a_slow_replay_reaches_the_memory_limit_too() {
    let both = record_and_replay(|| {
        let mut hoard = Vec::new();
        for _ in 0..300 {
            hoard.push(black_box(vec![1_u8; 1 << 20]));
            if record::is_replay() {
                std::thread::sleep(Duration::from_millis(10));
            }
        }
        loop {
            thread::sleep(Duration::from_millis(10));
        }
    });
    assert!(both.runs().1.failure_cause().is(CauseId::MemoryLimit), "{}", both.again.output);
}

#[test]
fn a_replay_that_needs_less_memory_does_not_fail() {
    let both = record_and_replay(|| {
        let _hoard = black_box(vec![1_u8; if record::is_replay() { 1 } else { 300 << 20 }]);
        loop {
            thread::sleep(Duration::from_millis(10));
        }
    });
    assert_eq!(both.runs().1.verdict, RunVerdict::Kit, "{}", both.again.output);
}

#[test]
fn a_replay_that_aborts_too_early_has_departed() {
    let both = record_and_replay(|| {
        if !record::is_replay() {
            thread::sleep(Duration::from_millis(300));
        }
        process::abort()
    });
    assert!(both.again.ended[0].has_departed(), "{}", both.again.output);
}

#[test]
fn an_ordering_that_an_atomic_refuses_is_a_panic() {
    let both = record_and_replay(|| {
        AtomicBool::new(false).store(true, Ordering::Acquire);
        FIGURES
    });
    assert_eq!(both.runs().1.failure_cause().kind, CauseKind::Panic, "{}", both.again.output);
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_loses_the_record_but_not_the_verdict() {
    let directory = Directory::new();
    let link: PathBuf = directory.0.join("record.bin");
    if !is_child() {
        std::os::unix::fs::symlink("/dev/full", &link).unwrap();
    }
    let request = TestRequest { record: Some(link.clone()), ..TestRequest::default() };
    let left = run(&request, &[], || -> Figures { panic!("the bug") });
    let Some(RunRecord::Missing { reason }) = &left.ended[0].record else { panic!("no reason") };
    assert!(reason.contains("No space left"), "{reason}");
    assert_eq!((left.ended[0].verdict, link.is_symlink()), (RunVerdict::Fail, false));
}

/// The sample is a failure of `concurrent_starts_2b`. Only its own version can replay it.
#[test]
fn a_stored_record_of_format_1_opens() {
    let record = RecordFile::parse(include_bytes!("record-2026.4.bin")).expect("a whole record");
    let header = record.header;
    assert_eq!((&*header.test, header.seed), ("concurrent_starts_2b", 3_577_253_568));
    assert_eq!(header.outcome.map(|outcome| outcome.verdict), Some(RunVerdict::Fail));
    assert!(Replay::new(record.entries).is_ok());
}
