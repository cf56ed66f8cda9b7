//! What std does inside the simulation, and outside it.
#![expect(clippy::disallowed_types, reason = "the order of a map is tested")]

use std::collections::HashMap;
use std::mem::MaybeUninit;
use std::ptr;
use std::sync::{Condvar, Mutex, mpsc};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use crate::sim::guard::bypass;
use crate::sim::guard::tests::{NO_BACKTRACE, assert_told, carried, in_child};
use crate::world::{Failure, FailureKind};

const HOUR: Duration = Duration::from_secs(3600);
const SHORT: Duration = Duration::from_millis(10);

/// Checks that this misuse was recorded on this line of this file.
fn assert_misuse((line, misuse): (u32, Option<Box<Failure>>), what: &str) {
    let failure = misuse.expect("a misuse");
    let place = format!("{}:{line}", file!());
    let message = format!("{what} inside the simulation; add std.workspace = true to Cargo.toml");
    assert_eq!(failure.kind, FailureKind::Misuse);
    assert_eq!((failure.message, failure.place), (message, Some(place)));
    assert_eq!((failure.thread.as_str(), failure.server.as_deref()), ("applier", Some("S2")));
    assert_eq!(failure.elapsed, Duration::from_millis(1500));
}

/// A function that returns its line, and the misuse on that line.
type Misuse = (fn() -> u32, &'static str);

/// `sleep` must return immediately.
#[test]
fn time_threads_and_timed_waits_of_std_are_a_misuse() {
    static LOCK: Mutex<()> = Mutex::new(());
    let wait = "a real timed wait";
    let misuses: [Misuse; 6] = [
        (|| (thread::sleep(HOUR), line!()).1, "the real std::thread::sleep"),
        (|| (Instant::now(), line!()).1, "the real std::time::Instant::now"),
        (|| (SystemTime::now(), line!()).1, "the real std::time::SystemTime::now"),
        (|| (drop(thread::spawn(|| ())), line!()).1, "the real std::thread::spawn"),
        (|| (thread::park_timeout(SHORT), line!()).1, wait),
        (|| (drop(Condvar::new().wait_timeout(LOCK.lock().unwrap(), SHORT)), line!()).1, wait),
    ];
    for (body, what) in misuses {
        assert_misuse(carried(1, body), what);
    }
}

#[test]
fn exempt_code_and_other_threads_may_do_all_this() {
    let (_, misuse) = carried(1, || {
        bypass(|| {
            let began = Instant::now();
            thread::sleep(Duration::from_millis(20));
            assert!(began.elapsed() >= Duration::from_millis(20));
        });
        let other = bypass(|| thread::spawn(|| (Instant::now(), thread::sleep(Duration::ZERO))));
        bypass(|| other.join().unwrap());
    });
    assert!(misuse.is_none(), "{misuse:?}");
    let began = Instant::now();
    thread::sleep(Duration::from_millis(20));
    assert!(began.elapsed() >= Duration::from_millis(20));
}

#[test]
fn a_lock_of_std_that_another_thread_gives_back_soon_is_none() {
    let lock = Mutex::new(());
    let (locked, is_locked) = mpsc::channel();
    thread::scope(|scope| {
        scope.spawn(|| {
            let _guard = lock.lock();
            locked.send(()).unwrap();
            thread::sleep(Duration::from_millis(300));
        });
        is_locked.recv().unwrap();
        let (_, misuse) = carried(1, || drop(lock.lock()));
        assert!(misuse.is_none(), "{misuse:?}");
    });
}

#[test]
fn a_lock_of_std_that_nobody_gives_back_ends_the_process() {
    let output = in_child(("LAB_WATCHDOG", "30"), || {
        let lock = Mutex::new(());
        let _guard = lock.lock();
        carried(417, || {
            println!("line {}", line!() + 1);
            drop(lock.lock());
        })
    });
    assert_told(&output, file!(), "blocks in a real lock, channel or wait inside the simulation");
}

#[test]
fn a_real_lock_of_parking_lot_ends_the_process_with_what_to_write() {
    let output = in_child(("LAB_WATCHDOG", "30"), || {
        let lock = parking_lot::Mutex::new(());
        let _guard = lock.lock();
        carried(417, || {
            println!("line {}", line!() + 1);
            drop(lock.lock());
        })
    });
    assert_told(&output, file!(), "; add parking_lot.workspace = true to Cargo.toml");
}

#[test]
fn the_order_of_a_hash_map_is_the_seed_s() {
    let order = |seed| {
        let (order, misuse) = carried(seed, || {
            (0..40).map(|n| (n, ())).collect::<HashMap<_, _>>().into_keys().collect::<Vec<i32>>()
        });
        assert!(misuse.is_none());
        order
    };
    let orders = format!("{:?} {:?}", order(1), order(2));
    assert_ne!(order(1), order(2));
    assert_eq!(order(1), order(1));
    let output = in_child(NO_BACKTRACE, || println!("{orders}"));
    assert!(String::from_utf8_lossy(&output.stdout).contains(&orders));
}

#[test]
fn entropy_needs_no_buffer_if_it_is_empty_and_no_initialized_one_otherwise() {
    let draw = || {
        let mut bytes = MaybeUninit::<[u8; 11]>::uninit();
        // SAFETY: the first call writes nothing, and the second one initializes all bytes.
        unsafe {
            assert_eq!(libc::getrandom(ptr::null_mut(), 0, 0), 0);
            assert_eq!(libc::getrandom(bytes.as_mut_ptr().cast(), 11, 0), 11);
            bytes.assume_init()
        }
    };
    let twice = || carried(1, || (draw(), draw())).0;
    let (first, second) = twice();
    assert_ne!(first, second);
    assert_eq!(twice(), (first, second));
}
