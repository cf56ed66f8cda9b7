//! The messages of simulated step tests. This file plays the student's code.

#![forbid(unsafe_code)]

use std::panic::catch_unwind;
use std::sync::Arc;
use std::time::Duration;

use labrpc::step_test::{Case, simulate};
use labrt::sync::{Condvar, Mutex};
use labrt::thread;

const FILE: &str = "labrpc/tests/step_tests.rs";

/// Returns the number of the line that ends with this mark in a comment.
fn line(mark: &str) -> usize {
    let comment = format!("// {mark}");
    include_str!("step_tests.rs").lines().position(|line| line.ends_with(&comment)).unwrap() + 1
}

fn row(mark: &str, label: &str) -> String {
    format!("    {FILE}:{}: {label}\n", line(mark))
}

/// Returns the message of a test that fails, after checking its form.
fn message_of(test: fn()) -> String {
    let panic = catch_unwind(|| simulate([0], test)).unwrap_err();
    let message = panic.downcast_ref::<String>().unwrap().clone();
    // Only the lines of a deadlock are known to be its cause.
    let is_deadlock = message.contains("locks twice") || message.contains("wait for each other");
    let of_lines = if is_deadlock { "cause:    " } else { "at:       " };
    let rows = message.lines().skip(1).filter(|row| !row.starts_with(of_lines));
    let labels: Vec<&str> = rows.map(|row| &row[..10]).collect();
    assert_eq!(labels, ["yours:    ", "expected: ", "harm:     "], "{message}");
    message
}

#[derive(Default)]
struct Server {
    term: Mutex<u64>,
}

impl Server {
    fn state(&self) -> u64 {
        *self.term.lock()
    }

    #[track_caller]
    fn run_rule(&self, rule: impl FnOnce(&mut u64)) {
        rule(&mut self.term.lock());
    }

    fn on_reply(&self) {
        let rule = |term: &mut u64| {
            *term += 1;
            *term += self.state(); // again
        };
        self.run_rule(rule); // took
    }
}

#[test]
fn a_double_lock_names_the_call_that_locks_again() {
    let message = message_of(|| thread::spawn(|| Server::default().on_reply()).join().unwrap());
    let situation = format!(
        "A thread locks twice. Line {} took the lock, and `state`, called at line {}, takes it \
         again.",
        line("took"),
        line("again")
    );
    let again = row("again", "this calls `state`, which takes the lock again");
    let took = row("took", "the lock is taken here, and is still held");
    let start = format!("{situation}\ncause:{again}cause:{took}yours:  ");
    assert!(message.starts_with(&start), "{message}");
}

fn lock_twice() {
    let number = Mutex::new(0);
    let first = number.lock();
    *number.lock() += *first; // second
}

#[test]
fn a_double_lock_in_one_function_does_not_blame_its_caller() {
    let message = message_of(lock_twice);
    assert!(message.contains(&row("second", "this takes the lock again")), "{message}");
}

fn lock_both(first: &Mutex<()>, second: &Mutex<()>) {
    let _first = first.lock(); // holds
    thread::sleep(Duration::from_secs(1));
    let _second = second.lock(); // wants
}

#[test]
fn a_cycle_of_locks_shows_where_each_thread_holds_and_waits() {
    let message = message_of(|| {
        let locks = Arc::new([Mutex::new(()), Mutex::new(())]);
        let theirs = Arc::clone(&locks);
        thread::spawn(move || lock_both(&theirs[1], &theirs[0]));
        lock_both(&locks[0], &locks[1]);
    });
    assert!(message.starts_with("2 threads wait for each other.\n"), "{message}");
    assert!(message.contains(&row("wants", "thread 1 waits for thread 2's lock")), "{message}");
    assert!(message.contains(&row("holds", "thread 2 took its lock")), "{message}");
}

#[test]
fn a_wait_that_never_ends_is_quoted() {
    let message = message_of(|| {
        let lock = Mutex::new(());
        Condvar::new().wait(&mut lock.lock()); // waits
    });
    assert!(message.contains(&row("waits", "a thread waits here forever")), "{message}");
}

#[test]
fn a_loop_without_a_pause_is_quoted() {
    let message = message_of(|| {
        let lock = Mutex::new(false);
        while !*lock.lock() {} // polls
    });
    let label = "the thread was here when it was stopped";
    assert!(message.contains(&row("polls", label)), "{message}");
}

#[test]
fn a_panic_in_another_thread_keeps_its_line_and_its_message() {
    let message = message_of(|| {
        thread::spawn(|| panic!("no vote")); // panics
        thread::sleep(Duration::from_secs(1));
    });
    let rows = row("panics", "the thread panics here") + "yours:    a panic: no vote\n";
    assert!(message.contains(&rows), "{message}");
}

#[test]
fn a_failed_case_keeps_its_message() {
    let message = message_of(|| Case::new("S0 votes.", "Two lead.").expect("the term", 1, 2));
    assert!(message.starts_with("S0 votes.\nyours:    the term is 1\n"), "{message}");
}

#[test]
#[cfg(unix)]
fn a_process_that_ends_early_is_explained() {
    let message = message_of(|| std::process::exit(3));
    assert!(message.contains("\nyours:    the run ended its process"), "{message}");
}
