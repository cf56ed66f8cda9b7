//! Log lines, printed lines and panics of a solution, on real threads and simulated.

use super::{Directory, FIGURES, Left, run, seeds_of, simulate_as};
use course::{CauseId, Mode, RunVerdict, TestRequest};
use harness::{Events, Figures};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicU64, Ordering};
use labrt::thread::{self, for_server};
use labrt::time::Instant;
use std::{fmt, fs};
use trace::{EventKind, Incarnation};

/// Runs the scenario in both modes, with and without a log.
fn everywhere(scenario: fn() -> Figures, check: impl Fn(&Left)) {
    for mode in [Mode::Sim, Mode::Os] {
        for log_file in [None, Some("/dev/null".into())] {
            let log_filter = Some("warn".parse().unwrap());
            let request = TestRequest { mode, log_file, log_filter, ..seeds_of("1..2") };
            check(&run(&request, &[("RUST_BACKTRACE", "0")], scenario));
        }
    }
}

#[derive(Debug, Default)]
struct Shared {
    count: Mutex<u64>,
    rounds: AtomicU64,
}

impl fmt::Display for Shared {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = *self.count.lock();
        write!(formatter, "{count} at {:?}", Instant::now())
    }
}

fn is_deadlock(left: &Left) {
    assert!(left.ended[0].failure_cause().is(CauseId::Deadlock), "{}", left.output);
}

#[test]
fn a_deadlock_in_an_argument_of_info_fails_every_run() {
    let scenario = || {
        let count = Mutex::new(0);
        let _held = count.lock();
        log::info!("{}", *count.lock());
        FIGURES
    };
    everywhere(scenario, is_deadlock);
}

#[test]
fn a_double_lock_is_recorded_with_the_call_that_locks_again() {
    fn read(count: &Mutex<u64>) -> u64 {
        *count.lock()
    }
    const TAKEN: u32 = line!() + 3;
    let scenario = || {
        let count = Mutex::new(0);
        let _held = count.lock();
        read(&count);
        FIGURES
    };
    everywhere(scenario, |left| {
        let place = |line| format!("kit/harness/tests/runs/debugging.rs:{line}");
        let rows = &left.ended[0].failed_at.as_ref().unwrap().waiting.rows;
        let thread = rows.iter().find(|row| row.is_in_cycle).expect("a thread of the cycle");
        assert!(thread.waits_for_itself && thread.waits_for_lock, "{thread:?}");
        assert_eq!(thread.held_locks, [place(TAKEN)]);
        assert_eq!(thread.callers, [place(TAKEN + 1)]);
    });
}

#[test]
fn a_deadlock_in_the_display_of_info_fails_every_run() {
    let scenario = || {
        let shared = Shared::default();
        let _held = shared.count.lock();
        log::info!("{shared}");
        FIGURES
    };
    everywhere(scenario, is_deadlock);
}

/// The threads contend for `common`, and each formats only a lock of its own.
fn log_with_locks() -> Figures {
    let common = Mutex::new(0);
    let work = || {
        let own = Shared::default();
        // This line is the first to use the lock.
        log::debug!("{own}");
        *common.lock() += 1;
        for _ in 0..10 {
            *own.count.lock() += 1;
            own.rounds.fetch_add(1, Ordering::Relaxed);
            log::info!("{own} {}", *common.lock());
            log::debug!("{own} {own:?}");
            log::trace!("{}", *common.lock());
        }
    };
    thread::scope(|scope| (0..3).for_each(|_| drop(scope.spawn(work))));
    FIGURES
}

#[test]
fn the_log_level_does_not_change_a_run_whose_lines_take_locks() {
    let hashes = |filter: Option<&str>| {
        let log_file = filter.map(|_| "/dev/null".into());
        let log_filter = filter.map(|filter| filter.parse().unwrap());
        let request = TestRequest { log_file, log_filter, ..seeds_of("0..30") };
        let left = simulate_as(&request, &[], log_with_locks);
        assert_eq!(left.seeds(RunVerdict::Pass).len(), 30, "{}", left.output);
        left.ended.iter().map(|run| run.hash().unwrap()).collect::<Vec<_>>()
    };
    let without_log = hashes(None);
    for filter in ["off", "info", "debug", "trace"] {
        assert_eq!(hashes(Some(filter)), without_log, "{filter}");
    }
}

#[test]
fn a_printed_line_is_logged_with_its_server_and_the_term_that_it_showed() {
    let scenario = || {
        let events = Events::begin(2, |_| {});
        let print = |text| labrt::output::print(format_args!("{text}"), |it| println!("{it}"));
        let server = Incarnation { server: 1, number: 1 };
        events.record(EventKind::Started { server });
        for_server("S1", || print("begins"));
        events.record(EventKind::Said { server, term: 4, leads: false });
        for_server("S1", || print("follows"));
        FIGURES
    };
    let directory = Directory::new();
    let log = directory.0.join("log.txt");
    let request = TestRequest { log_file: Some(log.clone()), ..seeds_of("1..2") };
    let left = simulate_as(&request, &[], scenario);
    assert_eq!(left.ended[0].printed_lines, 2);
    assert!(left.output.contains("begins\nfollows\n"), "{}", left.output);
    let expected = "  0.000000 S1 print              [t0] begins  [test]
  0.000000 S1 print              [t4] follows  [test]\n";
    assert_eq!(fs::read_to_string(log).unwrap(), expected);
    let events = fs::read_to_string(directory.0.join("events.jsonl")).unwrap();
    assert!(events.contains(r#""topic":"print","text":"[t4] follows""#), "{events}");
}

const ADVICE: &str = "the kit installs the logger: delete your init, use LOG=...";

#[test]
fn a_logger_of_the_solution_is_refused_with_its_line() {
    let scenario = || {
        log::set_logger(log::logger()).unwrap();
        FIGURES
    };
    everywhere(scenario, |left| {
        let what = left.ended[0].what.as_deref().unwrap();
        assert!(what.contains("runs/debugging.rs:") && what.contains(ADVICE), "{what}");
    });
}

#[test]
fn a_solution_that_ignores_the_refusal_passes_with_a_note() {
    let scenario = || {
        log::set_max_level(log::LevelFilter::Error);
        let _ = log::set_logger(log::logger());
        FIGURES
    };
    everywhere(scenario, |left| {
        assert_eq!(left.ended[0].verdict, RunVerdict::Pass);
        assert!(left.ended[0].notes[0].contains(ADVICE), "{}", left.output);
    });
}

#[inline(never)]
fn total(numbers: &[u64]) -> u64 {
    numbers.iter().copied().step_by(numbers.len()).sum()
}

#[test]
fn a_panic_in_std_is_reported_at_the_line_that_called_it_with_its_callers() {
    let scenario = || {
        assert_eq!(total(std::hint::black_box(&[])), 0);
        FIGURES
    };
    everywhere(scenario, |left| {
        let run = &left.ended[0];
        assert!(!left.output.contains("/library/"), "{}", left.output);
        assert!(run.what.as_ref().unwrap().contains("runs/debugging.rs:"), "{}", left.output);
        let frames: Vec<&str> = run.failed_at.as_ref().unwrap().shown_by.lines().collect();
        assert!(frames[0].starts_with("at ") && frames[0].ends_with("  total"), "{frames:?}");
        assert!(frames[1].starts_with("from kit/harness/tests/runs/debugging.rs:"), "{frames:?}");
    });
}
