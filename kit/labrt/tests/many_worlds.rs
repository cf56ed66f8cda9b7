//! Worlds do not leak memory: a process may run any number of them. This test has its own binary,
//! so that no other test allocates at the same time.

use std::alloc::{GlobalAlloc, Layout, System};
use std::fs;
use std::hint::black_box;
use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, AtomicIsize, Ordering};

use labrt::channel::unbounded;
use labrt::sim::{Backend, Schedule, simulate};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::Options;

/// The bytes allocated minus the bytes freed, by all threads except the main thread.
static IN_USE: AtomicIsize = AtomicIsize::new(0);

static HAS_ALLOCATED: AtomicBool = AtomicBool::new(false);

thread_local! {
    /// The main thread is the first to allocate.
    static IS_MAIN_THREAD: bool = !HAS_ALLOCATED.swap(true, Ordering::Relaxed);
}

/// Adds `bytes` to [`IN_USE`], unless the caller is the main thread. That thread belongs to Rust's
/// test harness, and on a busy machine it may allocate in the middle of a measurement.
fn count(bytes: isize) {
    if !IS_MAIN_THREAD.with(|is_main| *is_main) {
        IN_USE.fetch_add(bytes, Ordering::Relaxed);
    }
}

/// Returns by how many bytes [`IN_USE`] has grown since it was `before`.
fn grown_since(before: isize) -> usize {
    usize::try_from(IN_USE.load(Ordering::Relaxed) - before).unwrap_or(0)
}

struct Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;

// SAFETY: every call goes to the system's allocator unchanged.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count(layout.size().cast_signed());
        // SAFETY: the caller keeps the contract, which is the system's.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        count(-layout.size().cast_signed());
        // SAFETY: as above.
        unsafe { System.dealloc(pointer, layout) }
    }
}

/// Resident memory in MB, if the OS reports it this way. Stacks do not go through the allocator.
fn resident_mb() -> Option<f64> {
    let statm = fs::read_to_string("/proc/self/statm").ok()?;
    let pages: f64 = statm.split_whitespace().nth(1)?.parse().ok()?;
    Some(pages * 4096.0 / 1e6)
}

fn world(seed: u64, backend: Backend, body: fn()) {
    let limit = Duration::from_secs(60);
    let options = Options { name: "one_of_many".into(), seed, time_limit: limit };
    let ended = simulate(options, Schedule { backend, ..Schedule::default() }, body);
    assert!(ended.result.is_ok() && ended.leaked.is_empty());
}

/// Threads that are waiting in several ways and own some memory when their world ends.
fn blocked() {
    let lock = std::sync::Arc::new(Mutex::new(()));
    let _held = lock.lock();
    let (sender, receiver) = unbounded();
    for number in 0..10 {
        let (lock, receiver, owned) = (lock.clone(), receiver.clone(), vec![1u8; 10_000]);
        sender.send(owned.clone()).unwrap();
        thread::spawn(move || {
            match number % 3 {
                0 => drop(lock.lock()),
                1 => thread::park(),
                _ => receiver.iter().for_each(drop),
            }
            drop(owned);
        });
    }
    thread::sleep(Duration::from_millis(1));
}

fn tiny() {
    drop(thread::spawn(|| thread::sleep(Duration::from_secs(1))));
    thread::yield_now();
}

/// Checks that after `worlds` more worlds, less than a byte per world is still allocated, and no
/// stacks are left.
fn flat(worlds: usize, backend: Backend, body: fn()) {
    let run = |seeds: usize| (0..seeds as u64).for_each(|seed| world(seed, backend, body));
    run(worlds / 10);
    let (stacks, values) = (resident_mb(), IN_USE.load(Ordering::Relaxed));
    run(worlds);
    let left = || grown_since(values);
    // The last OS threads may still be ending.
    let limit = Instant::now() + Duration::from_secs(10);
    while left() >= worlds && Instant::now() < limit {
        std::thread::yield_now();
    }
    assert!(left() < worlds, "{worlds} worlds on {backend:?} leave {} bytes", left());
    let (Some(before), Some(after)) = (stacks, resident_mb()) else { return };
    assert!(after < before + 4.0, "{worlds} worlds on {backend:?}: {before:.1} MB, {after:.1} MB");
}

/// Makes parking_lot's table of waiting threads reach its final size.
///
/// parking_lot allocates this table when a thread first waits for a lock, and never frees it. The
/// table grows with the number of live threads that have waited. A world may contend with the
/// watchdog for a lock at any time, so the table must have its final size before a measurement.
fn grow_the_table_of_parking_lot() {
    // More threads than this test ever has at once.
    const THREADS: usize = 32;
    let all_have_waited = Barrier::new(THREADS);
    let wait = || {
        let lock = parking_lot::Mutex::new(());
        parking_lot::Condvar::new().wait_for(&mut lock.lock(), Duration::from_millis(1));
        all_have_waited.wait();
    };
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..THREADS).map(|_| scope.spawn(wait)).collect();
        // Unlike the scope, `join` also waits until a thread has freed its thread-locals.
        for thread in threads {
            thread.join().unwrap();
        }
    });
}

/// A single test, so that no other one allocates memory at the same time.
#[test]
fn many_worlds_leave_nothing_behind() {
    let before = IN_USE.load(Ordering::Relaxed);
    let block = black_box(vec![0u8; 100]);
    assert_eq!(grown_since(before), block.len(), "the allocator does not count the test's thread");

    grow_the_table_of_parking_lot();
    flat(1_000, Backend::Coroutines, blocked);
    flat(100, Backend::Threads, blocked);
    flat(5_000, Backend::Coroutines, tiny);
}
