//! A report fits a terminal, and names only the user's lines.

use std::collections::VecDeque;
use std::sync::Arc;

use labrt::sync::Mutex;
use labrt::{Simulation, channel, thread};

use crate::{both_ways, report_of};

struct Account(Mutex<i64>);

impl Account {
    fn add(&self, amount: i64) -> i64 {
        let mut balance = self.0.lock();
        *balance += amount;
        *balance
    }

    fn withdraw(&self, amount: i64) {
        if self.add(0) >= amount {
            self.add(-amount);
        }
    }
}

fn overdraw(clients: usize) {
    let account = Arc::new(Account(Mutex::new(100)));
    let (done, reports) = channel::unbounded();
    for client in 0..clients {
        let account = account.clone();
        let done = done.clone();
        thread::spawn(move || {
            account.withdraw(70);
            done.send(client).unwrap();
        });
    }
    drop(done);
    let served: Vec<usize> = reports.iter().collect();
    assert!(account.add(0) >= 0, "overdrawn by {} clients", served.len());
}

/// Returns the number of the first line of this file that contains `code`.
fn line_of(code: &str) -> usize {
    include_str!("readable.rs").lines().position(|line| line.contains(code)).unwrap() + 1
}

/// The report without the backtrace, which it has if `RUST_BACKTRACE` is set.
fn without_backtrace(report: &str) -> Vec<&str> {
    let is_frame = |line: &str| {
        let number = line.split_once(": ").map(|(number, _)| number.trim().parse::<u32>());
        number.is_some_and(|number| number.is_ok()) || line.starts_with("             at ")
    };
    let is_wanted = std::env::var_os("RUST_BACKTRACE").is_some();
    report.lines().filter(|line| !(is_wanted && is_frame(line))).collect()
}

#[track_caller]
fn assert_readable(report: &str) {
    let lines = without_backtrace(report);
    assert!(lines.iter().skip(1).all(|line| line.chars().count() <= 80), "{report}");
    let words = lines.iter().flat_map(|line| line.split(' '));
    let mut places = words.filter(|word| word.contains(".rs:"));
    assert!(places.all(|place| place.contains("readable.rs:")), "{report}");
}

#[test]
fn a_race_of_many_threads_is_readable() {
    for simulation in both_ways() {
        for clients in [10, 50] {
            let report = report_of(|| simulation.run(0..1000, move || overdraw(clients)));
            assert_readable(&report);
            assert!(report.contains("\n  thread   test\n"), "{report}");
            assert!(report.contains("\n  test  "), "{report}");
        }
    }
}

#[cfg(target_os = "linux")]
#[test]
fn the_list_shows_who_called_a_helper_or_std() {
    let report = report_of(|| Simulation::new().run(0..1000, || overdraw(10)));
    let words = Vec::from_iter(report.split_whitespace()).join(" ");
    let lock = format!("lock any_program/readable.rs:{}", line_of("self.0.lock()"));
    for call in ["self.add(0)", "self.add(-amount)"] {
        let row = format!("{lock}, from line {} in withdraw", line_of(call));
        assert!(words.contains(&row), "{report}");
    }
    let receive = format!("receive any_program/readable.rs:{}", line_of("reports.iter()"));
    assert!(words.contains(&receive), "{report}");
}

#[test]
fn a_list_without_callers_says_why_and_gives_std_no_line() {
    let report = report_of(|| Simulation::new().in_this_process().run(0..1000, || overdraw(2)));
    assert!(report.contains("the list has no callers, because the seed did not run"), "{report}");
    let mut receives = report.lines().filter_map(|line| line.split_once(" receive")).peekable();
    assert!(receives.peek().is_some(), "{report}");
    assert!(receives.all(|(_, place)| !place.contains(':')), "{report}");
}

#[cfg(unix)]
#[test]
fn a_repetition_that_differs_gives_no_callers() {
    let mark = std::env::temp_dir().join(format!("labrt-repeated-{}", std::process::id()));
    let file = mark.clone();
    let body = move || {
        if std::fs::File::create_new(&file).is_ok() {
            thread::yield_now();
        }
        drop(Mutex::new(()).lock());
        thread::yield_now();
        panic!("on purpose");
    };
    let report = report_of(|| Simulation::new().run([0], body));
    std::fs::remove_file(mark).unwrap();
    assert!(report.starts_with("seed 0: thread test panicked: on purpose\n"), "{report}");
    assert!(report.contains("because the seed did something else"), "{report}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_build_without_debug_lines_says_so() {
    use std::process::Command;
    let stripped = concat!(env!("CARGO_TARGET_TMPDIR"), "/any-program-stripped");
    let mut strip = Command::new("strip");
    strip.args(["--strip-debug", "-o", stripped]).arg(std::env::current_exe().unwrap());
    assert!(strip.status().expect("`strip` comes with the linker").success());
    let test = "readable::the_list_shows_who_called_a_helper_or_std";
    let output = Command::new(stripped).args(["--exact", test, "--nocapture"]).output().unwrap();
    let report = String::from_utf8(output.stderr).unwrap();
    assert!(report.contains("no callers, because the build has no debug lines"), "{report}");
    assert!(report.contains("lock    any_program/readable.rs:"), "{report}");
}

#[test]
fn a_thread_has_one_name_in_the_heading_and_in_the_list() {
    let fails = || {
        thread::yield_now();
        panic!("on purpose")
    };
    let unnamed = move || thread::spawn(fails).join().unwrap();
    let named = move || thread::Builder::new().name("worker").spawn(fails).unwrap().join().unwrap();
    let by_std = move || [fails].map(thread::spawn).into_iter().for_each(|it| it.join().unwrap());
    let by_line = format!("readable.rs:{} #2", line_of("let unnamed"));
    for simulation in both_ways() {
        for (name, report) in [
            (by_line.as_str(), report_of(|| simulation.run([0], unnamed))),
            ("worker #2", report_of(|| simulation.run([0], named))),
            ("unnamed #2", report_of(|| simulation.run([0], by_std))),
        ] {
            assert!(report.starts_with(&format!("seed 0: thread {name} panicked")), "{report}");
            assert!(report.contains(&format!("\n  {name}  yield ")), "{report}");
            assert_readable(&report);
        }
    }
}

#[test]
fn a_deadlock_is_readable() {
    let body = || {
        let locks = Arc::new([Mutex::new(()), Mutex::new(())]);
        let take = |first: usize| {
            let locks = locks.clone();
            thread::spawn(move || drop((locks[first].lock(), locks[1 - first].lock())))
        };
        [take(0), take(1)].into_iter().for_each(|thread| thread.join().unwrap());
    };
    assert_readable(&report_of(|| Simulation::new().run(0..1000, body)));
}

#[test]
fn a_wait_at_a_line_of_std_has_no_place() {
    let body = || {
        let lock = Mutex::new(());
        drop([&lock, &lock].map(Mutex::lock));
    };
    let report = report_of(|| Simulation::new().run([0], body));
    assert!(report.contains("already holds"), "{report}");
    assert_readable(&report);
}

#[cfg(target_os = "linux")]
#[test]
fn a_panic_in_std_is_shown_at_the_users_line() {
    let body = || VecDeque::from([1]).rotate_left(2);
    let report = report_of(|| Simulation::new().run([0], body));
    assert!(report.contains(&format!("readable.rs:{}\n", line_of("rotate_left"))), "{report}");
    assert_readable(&report);
}
