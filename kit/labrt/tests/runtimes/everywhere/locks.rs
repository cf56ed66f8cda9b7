//! Locks and condition variables that several threads use at the same time.

use labrt::channel::unbounded;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::sync::{Condvar, Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;

use super::{SHORT, everywhere};

/// Stealing is allowed, starvation is not: a waiting thread gets the lock even if another thread
/// keeps retaking it.
#[test]
fn a_greedy_thread_does_not_keep_the_lock_for_ever() {
    everywhere(|| {
        let (served, lock) = (AtomicBool::new(false), Mutex::new(0));
        thread::scope(|scope| {
            scope.spawn(|| {
                while !served.load(Ordering::SeqCst) {
                    *lock.lock() += 1;
                }
            });
            scope.spawn(|| {
                drop(lock.lock());
                served.store(true, Ordering::SeqCst);
            });
        });
    });
}

/// A notification is lost if no thread is waiting for it, but never if a thread has already
/// released the lock in order to wait.
#[test]
fn no_wake_up_is_lost() {
    everywhere(|| {
        let (turn, changed) = (Mutex::new(0), Condvar::new());
        thread::scope(|scope| {
            for me in 0..3 {
                let (turn, changed) = (&turn, &changed);
                scope.spawn(move || {
                    for _ in 0..5 {
                        let mut turn = turn.lock();
                        changed.wait_while(&mut turn, |turn| *turn % 3 != me);
                        *turn += 1;
                        changed.notify_all();
                    }
                });
            }
        });
        assert_eq!(*turn.lock(), 15);
    });
}

#[test]
fn the_lock_is_free_while_one_waits_and_held_again_after() {
    everywhere(|| {
        let (value, changed) = (Mutex::new(0), Condvar::new());
        let (locked, is_locked) = unbounded();
        thread::scope(|scope| {
            let waiter = scope.spawn(|| {
                let mut value = value.lock();
                locked.send(()).unwrap();
                changed.wait_while(&mut value, |value| *value == 0);
                *value
            });
            is_locked.recv().unwrap();
            // This returns once the waiter has begun to wait.
            drop(value.lock());
            let mut held = value.try_lock().expect("the waiting thread has released the lock");
            *held = 1;
            changed.notify_one();
            thread::sleep(SHORT);
            assert!(!waiter.is_finished(), "the waiter needs the lock to go on");
            *held = 2;
            drop(held);
            assert_eq!(waiter.join().unwrap(), 2);
        });
        let mut guard = value.lock();
        changed.wait_for(&mut guard, SHORT);
        assert!(value.try_lock().is_none(), "after the wait, the thread holds the lock again");
    });
}

/// `Duration::MAX` means to wait forever.
#[test]
fn a_limit_can_be_for_ever() {
    everywhere(|| {
        let (mutex, condvar) = (Mutex::new(0), Condvar::new());
        thread::scope(|scope| {
            scope.spawn(|| {
                thread::sleep(SHORT);
                *mutex.lock() = 1;
                condvar.notify_all();
            });
            let mut number = mutex.lock();
            let waited = condvar.wait_while_for(&mut number, |number| *number == 0, Duration::MAX);
            assert!(!waited.timed_out());
        });
    });
}

/// When a timeout races with a notification, exactly one wins: a notification never counts as
/// delivered if the waiter timed out.
#[test]
fn a_notification_at_the_time_limit_is_not_counted_twice() {
    everywhere(|| {
        let (lock, changed) = (Mutex::new(()), Condvar::new());
        thread::scope(|scope| {
            let waiter = scope.spawn(|| !changed.wait_for(&mut lock.lock(), SHORT).timed_out());
            thread::sleep(SHORT);
            let told = changed.notify_one();
            assert_eq!(waiter.join().unwrap(), told);
        });
    });
}

#[test]
fn a_writer_is_alone() {
    everywhere(|| {
        let lock = RwLock::new((0, 0));
        thread::scope(|scope| {
            for _ in 0..2 {
                scope.spawn(|| {
                    for _ in 0..10 {
                        let mut pair = lock.write();
                        pair.0 += 1;
                        thread::yield_now();
                        pair.1 += 1;
                    }
                });
                scope.spawn(|| {
                    for _ in 0..10 {
                        let pair = lock.read();
                        let first = pair.0;
                        thread::yield_now();
                        assert_eq!((pair.0, pair.1), (first, first), "a reader saw half a change");
                    }
                });
            }
        });
        assert_eq!(lock.into_inner(), (20, 20));
    });
}

#[test]
fn a_writer_comes_in_when_the_last_reader_goes_and_then_all_readers() {
    everywhere(|| {
        let lock = RwLock::new(0);
        thread::scope(|scope| {
            let (one, two) = (lock.read(), lock.read());
            let writer = scope.spawn(|| *lock.write() = 1);
            thread::sleep(SHORT);
            drop(one);
            thread::sleep(SHORT);
            assert!(!writer.is_finished(), "a thread is still reading");
            drop(two);
            writer.join().unwrap();
            let mut writing = lock.write();
            let readers: Vec<_> = (0..3).map(|_| scope.spawn(|| *lock.read())).collect();
            thread::sleep(SHORT);
            *writing = 2;
            drop(writing);
            assert!(readers.into_iter().all(|reader| reader.join().unwrap() == 2));
        });
    });
}
