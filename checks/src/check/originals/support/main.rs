//! The root of each test program in the scratch package: it runs a test in the way that `RUN_AS`
//! names, and replaces the helper crates of the tests. It is not a module of `checks`.

#![allow(warnings)]

extern crate self as crossbeam_utils;
extern crate self as num_cpus;
extern crate self as rand;

use std::ops::Range;
use std::process::{ExitCode, Termination};
use std::time::Duration;

unsafe extern "C" {
    /// Kills the process after this time.
    safe fn alarm(seconds: u32) -> u32;
    fn write(file: i32, bytes: *const u8, length: usize) -> isize;
}

/// Runs a test. If it must panic, `panics` is a part of the message. `RUN_AS` is `real`, `seeds N`
/// for the first N seeds, or `long N` for seed N on coroutines.
fn run<T: Termination + 'static>(test: fn() -> T, panics: Option<&'static str>) {
    let body = move || {
        labrt::world::keep_going_after_panics();
        let Some(part) = panics else { return assert!(test().report() == ExitCode::SUCCESS) };
        let panic = std::panic::catch_unwind(test).err().expect("the test did not panic");
        let text = panic.downcast_ref::<String>().map(String::as_str);
        assert!(text.or(panic.downcast_ref().copied()).unwrap_or("").contains(part));
    };
    let mode = std::env::var("RUN_AS").unwrap_or_default();
    let (mode, number) = mode.split_once(' ').unwrap_or((&mode, "0"));
    let number = number.parse().expect("a number");
    // Simulations count their steps. Their limit in real time only guards against a hung simulator.
    let limit = if mode == "real" { 120 } else { 900 };
    alarm(limit);
    let simulation = labrt::Simulation::new().watchdog(Duration::from_secs(limit.into()));
    match mode {
        "seeds" => simulation.steps(5_000).on_failure(mark_livelock).run(0..number, body),
        // SAFETY: the process exits at the end of the test, so no thread is unwound out of a wait,
        // and no `Once` runs twice. No test lends a value to a real thread-local.
        "long" => {
            unsafe { simulation.on_coroutines() }.steps(200_000_000).run([number], move || {
                body();
                std::process::exit(0)
            })
        }
        _ => body(),
    }
}

/// Tells `runs.rs` that a seed may only need more steps. The line has a fixed form. It bypasses the
/// lock of `stderr`, which a stopped thread may hold.
fn mark_livelock(seed: u64, failure: &labrt::world::Failure) {
    if failure.kind == labrt::world::FailureKind::Livelock {
        let line = format!("\nLIVELOCK_SEED={seed}\n");
        // SAFETY: the pointer and the length belong to `line`.
        unsafe { write(2, line.as_ptr(), line.len()) };
    }
}

/// `crossbeam_utils::thread`, on the threads of `std`.
pub mod thread {
    use std::thread::{self, ScopedJoinHandle};

    #[derive(Clone, Copy)]
    pub struct Scope<'s, 'e>(&'s thread::Scope<'s, 'e>);

    pub fn scope<'e, T>(body: impl for<'s> FnOnce(Scope<'s, 'e>) -> T) -> thread::Result<T> {
        Ok(thread::scope(|scope| body(Scope(scope))))
    }

    impl<'s, 'e> Scope<'s, 'e> {
        pub fn spawn<T: Send + 's>(
            self,
            body: impl FnOnce(Self) -> T + Send + 's,
        ) -> ScopedJoinHandle<'s, T> {
            self.0.spawn(move || body(self))
        }
    }
}

/// `num_cpus::get`. It is fixed, so that a seed does the same on every machine.
pub fn get() -> usize {
    2
}

/// The parts of `rand` that the tests use. In a simulation, the seed determines the values.
pub trait Rng {
    fn gen_range<T>(&mut self, mut range: Range<T>) -> T
    where
        Range<T>: ExactSizeIterator<Item = T>,
    {
        use std::hash::{BuildHasher, RandomState};
        let at = RandomState::new().hash_one(()) as usize % range.len();
        range.nth(at).expect("the range is not empty")
    }

    fn gen_bool(&mut self, chance: f64) -> bool {
        (self.gen_range(0..1_000_000) as f64) < chance * 1e6
    }

    fn random_bool(&mut self, chance: f64) -> bool {
        self.gen_bool(chance)
    }
}

impl Rng for () {}

pub fn thread_rng() {}

/// Like the macro in std's tests of `sync`, but only for the stable locks.
macro_rules! nonpoison_and_poison_unwrap_test {
    (name: $name:ident, test_body: $body:block) => {
        #[test]
        fn $name() {
            use std::sync as locks;
            fn maybe_unwrap<T, E: std::fmt::Debug>(result: Result<T, E>) -> T {
                result.unwrap()
            }
            crate::run(|| $body, None)
        }
    };
}
use nonpoison_and_poison_unwrap_test;
