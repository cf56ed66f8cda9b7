//! Correct programs pass.

use std::alloc::{GlobalAlloc, Layout, System};
use std::hint::black_box;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use labrt::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use labrt::sync::{Condvar, Mutex};
use labrt::time::{Duration, Instant};
use labrt::{Simulation, channel, thread};

use crate::both_ways;

/// Every test of this program runs with an allocator that uses an atomic of labrt.
#[global_allocator]
static COUNTING: Counting = Counting(AtomicUsize::new(0));

struct Counting(AtomicUsize);

// SAFETY: passes everything on to the system.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        self.0.fetch_add(1, SeqCst);
        // SAFETY: the caller keeps the contract.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller keeps the contract.
        unsafe { System.dealloc(block, layout) }
    }
}

#[test]
fn an_allocator_may_count() {
    Simulation::new().run(0..20, || {
        let (before, (sender, receiver)) = (COUNTING.0.load(SeqCst), channel::unbounded());
        thread::spawn(move || (0..50).for_each(|it| sender.send(Box::new(it)).unwrap()));
        assert_eq!(receiver.iter().count(), 50);
        assert!(COUNTING.0.load(SeqCst) >= before + 50);
    });
}

#[test]
fn no_run_sees_what_an_earlier_one_left() {
    static RUNS: Mutex<u32> = Mutex::new(0);
    *RUNS.lock() = 7;
    Simulation::new().run(0..10, || {
        assert_eq!(std::mem::replace(&mut *RUNS.lock(), 8), 7);
        std::mem::forget(RUNS.lock());
    });
    assert_eq!(*RUNS.lock(), 7);
}

#[test]
fn a_body_that_owns_something_can_leave_results_in_it() {
    let results = Arc::new(Mutex::new(0));
    let theirs = results.clone();
    Simulation::new().in_this_process().run(0..20, move || {
        let theirs = theirs.clone();
        // The run may end while this thread has the lock.
        thread::spawn(move || *theirs.lock() += 1);
    });
    assert_eq!(*results.lock(), 20);
}

#[test]
fn a_lock_may_be_held_outside_when_the_process_is_copied() {
    static LOCK: Mutex<()> = Mutex::new(());
    let mut held = Some(LOCK.lock());
    // The copy for seed 0 has the lock locked for good, and seed 1 needs it.
    let seeds = (0..2).inspect(|seed| drop(held.take_if(|_| *seed == 1)));
    let in_time = || drop(LOCK.try_lock_for(Duration::from_secs(60)).unwrap());
    Simulation::new().run(seeds, move || _ = (labrt::world::seed() == 1).then(in_time));
}

#[test]
fn a_thread_that_is_left_stops_outside_its_lock() {
    static BEATS: Mutex<u32> = Mutex::new(0);
    Simulation::new().in_this_process().run(0..30, || {
        thread::spawn(|| {
            loop {
                *BEATS.lock() += 1;
                thread::sleep(Duration::from_millis(100));
            }
        });
        drop(BEATS.lock());
    });
}

#[test]
fn a_thread_that_joins_itself_panics_alone() {
    let joins_itself = || {
        labrt::world::keep_going_after_panics();
        let (send_handle, handles) = channel::unbounded::<thread::JoinHandle<()>>();
        let (send_result, results) = channel::unbounded();
        let worker = thread::spawn(move || {
            let own = handles.recv().unwrap();
            send_result.send(catch_unwind(AssertUnwindSafe(|| own.join()))).unwrap();
        });
        send_handle.send(worker).unwrap();
        let panic = results.recv().unwrap().expect_err("`join` panics");
        assert!(panic.downcast_ref::<&str>().unwrap().contains("Resource deadlock avoided"));
    };
    joins_itself();
    for simulation in both_ways() {
        simulation.run(0..5, joins_itself);
    }
}

#[test]
fn the_caller_may_hold_the_output() {
    let _held = std::io::stdout().lock();
    Simulation::new().run([0], || ());
}

#[test]
fn a_real_lock_may_be_held_while_other_threads_run() {
    for simulation in both_ways() {
        simulation.run(0..3, || {
            let real = std::sync::Mutex::new(0);
            let add = || {
                let mut count = real.lock().unwrap();
                thread::sleep(Duration::from_millis(20));
                *count += 1;
            };
            if cfg!(all(target_os = "linux", target_env = "gnu")) {
                thread::scope(|scope| drop([scope.spawn(add), scope.spawn(add)]));
                assert_eq!(real.into_inner().unwrap(), 2);
            }
        });
    }
}

#[test]
fn a_thread_may_spin_while_another_sleeps() {
    Simulation::new().run(0..8, || {
        let done = Arc::new(AtomicBool::new(false));
        let theirs = done.clone();
        thread::spawn(move || {
            thread::sleep(Duration::from_millis(5));
            theirs.store(true, SeqCst);
        });
        while !done.load(SeqCst) {}
    });
}

#[test]
fn many_steps_and_much_time_are_no_livelock() {
    Simulation::new().run([0], || {
        let count = AtomicUsize::new(0);
        (0..550_000).for_each(|_| _ = count.fetch_add(1, SeqCst));
        (0..60_000).for_each(|_| _ = Instant::now());
        thread::sleep(Duration::from_secs(1000 * 24 * 3600));
    });
}

#[test]
fn late_threads_leave_a_generous_timeout_alone() {
    Simulation::new().late(labrt::sim::LateKind::Points).run(0..3, || {
        let (sender, receiver) = channel::unbounded();
        thread::spawn(move || {
            let count = AtomicUsize::new(0);
            (0..10_000).for_each(|_| _ = count.fetch_add(1, SeqCst));
            sender.send(()).unwrap();
        });
        receiver.recv_timeout(Duration::from_millis(100)).unwrap();
    });
}

#[test]
fn a_stack_is_as_large_as_in_std_or_as_asked() {
    fn fill<const BYTES: usize>() {
        black_box(&mut [1_u8; BYTES]);
    }
    Simulation::new().run([0], fill::<{ 1 << 20 }>);
    let large = Simulation::new().stack_size(4 << 20);
    large.run([0], || thread::spawn(fill::<{ 5 << 19 }>).join().unwrap());
}

#[test]
fn the_condvar_of_parking_lot_needs_no_loop() {
    Simulation::new().run(0..100, || crate::wrong::wait_once(&Condvar::new()));
}

#[test]
fn a_condvar_like_that_of_std_works_with_two_mutexes() {
    let waits = || {
        let (changed, limit) = (Condvar::like_std(), Duration::from_millis(20));
        let wait = || _ = changed.wait_for(&mut Mutex::new(()).lock(), limit);
        thread::scope(|scope| drop([scope.spawn(wait), scope.spawn(wait)]));
    };
    waits();
    Simulation::new().run(0..5, waits);
}
