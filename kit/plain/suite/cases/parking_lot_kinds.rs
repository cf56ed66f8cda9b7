//! `parking_lot`: fair and reentrant mutexes, upgradable reads, and locks without guards.

use std::cell::Cell;
use std::thread;
use std::time::Duration;

use parking_lot::lock_api::{self, RawMutex as _};
use parking_lot::{
    FairMutex, Mutex, RawMutex, RawRwLock, ReentrantMutex, ReentrantMutexGuard, RwLock,
    RwLockReadGuard, RwLockUpgradableReadGuard, RwLockWriteGuard,
};

const MOMENT: Duration = Duration::from_millis(1);

/// Runs `work` in three threads at the same time.
fn three_times(work: impl Fn() + Sync) {
    thread::scope(|scope| (0..3).for_each(|_| drop(scope.spawn(&work))));
}

fn elsewhere<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    thread::scope(|scope| scope.spawn(work).join().unwrap())
}

cases! {
    fn a_reentrant_mutex_admits_only_its_holder() {
        let mutex = parking_lot::const_reentrant_mutex(1);
        let (outer, inner) = (mutex.lock(), mutex.try_lock().unwrap());
        assert!(mutex.is_owned_by_current_thread() && *outer == *inner);
        drop(outer);
        assert!(elsewhere(|| !mutex.is_owned_by_current_thread()));
        assert!(elsewhere(|| mutex.try_lock_for(MOMENT).is_none()));
        drop(inner);
        assert!(elsewhere(|| mutex.try_lock().is_some()));
    }

    fn a_reentrant_mutex_loses_no_update() {
        let count = ReentrantMutex::new(Cell::new(0));
        three_times(|| {
            let mut outer = count.lock();
            ReentrantMutexGuard::bump(&mut outer);
            let before = outer.get();
            thread::yield_now();
            count.lock().set(before + 1);
        });
        assert_eq!(count.into_inner().get(), 3);
    }

    fn a_fair_mutex_loses_no_update() {
        let count = FairMutex::new(0);
        three_times(|| {
            let mut count = count.lock();
            let before = *count;
            thread::yield_now();
            *count = before + 1;
        });
        assert_eq!(format!("{count:?}"), "Mutex { data: 3 }");
    }

    fn an_upgradable_reader_admits_only_plain_readers() {
        let lock = RwLock::new(1);
        let upgradable = lock.upgradable_read();
        assert!(lock.try_upgradable_read().is_none() && lock.try_write().is_none());
        assert!(elsewhere(|| lock.try_upgradable_read_for(MOMENT).is_none()));
        let reader = lock.read();
        let upgradable = RwLockUpgradableReadGuard::try_upgrade(upgradable).unwrap_err();
        let upgradable = RwLockUpgradableReadGuard::try_upgrade_for(upgradable, MOMENT);
        assert!(lock.try_read().is_some());
        drop(reader);
        let writer = RwLockUpgradableReadGuard::try_upgrade(upgradable.unwrap_err()).unwrap();
        assert!(lock.try_read().is_none());
        let upgradable = RwLockWriteGuard::downgrade_to_upgradable(writer);
        assert!(lock.try_read().is_some() && lock.try_upgradable_read().is_none());
        let _reader = RwLockUpgradableReadGuard::downgrade(upgradable);
        assert!(lock.try_upgradable_read().is_some() && lock.try_write().is_none());
    }

    fn no_writer_comes_between_a_read_and_its_upgrade() {
        let count = RwLock::new(0);
        three_times(|| {
            assert!(*count.read() < 9);
            let mut upgradable = count.upgradable_read();
            let before = *upgradable;
            thread::yield_now();
            upgradable.with_upgraded(|count| *count += 1);
            *RwLockUpgradableReadGuard::upgrade(upgradable) = before + 2;
            *count.write() += 1;
        });
        assert_eq!(count.into_inner(), 9);
    }

    fn a_writer_that_waits_for_an_upgradable_reader_holds_off_no_reader() {
        let lock = RwLock::new(1);
        thread::scope(|scope| {
            let _upgradable = lock.upgradable_read();
            scope.spawn(|| *lock.write() = 2);
            thread::sleep(MOMENT);
            assert_eq!(*lock.read(), 1);
        });
    }

    fn a_fair_release_lets_a_waiting_writer_in() {
        let lock = RwLock::new(1);
        thread::scope(|scope| {
            let reader = lock.read();
            scope.spawn(|| *lock.write() = 2);
            while !lock.is_locked_exclusive() {
                thread::yield_now();
            }
            RwLockReadGuard::unlock_fair(reader);
            assert_eq!(*lock.write(), 2);
        });
    }

    fn a_guard_that_is_bumped_has_its_lock_again() {
        let count = RwLock::new(0);
        three_times(|| {
            let mut writer = count.write();
            RwLockWriteGuard::bump(&mut writer);
            *writer += 1;
            RwLockWriteGuard::unlock_fair(writer);
            let mut upgradable = count.upgradable_read();
            RwLockUpgradableReadGuard::bump(&mut upgradable);
            assert!(count.try_write().is_none());
        });
        assert_eq!(count.into_inner(), 3);
    }

    fn the_raw_locks_work_with_lock_api() {
        let mutex = lock_api::Mutex::<RawMutex, _>::new(0);
        let lock = lock_api::RwLock::<RawRwLock, _>::new(0);
        three_times(|| {
            *mutex.lock() += 1;
            *lock.write() += 1;
        });
        assert_eq!((*mutex.lock(), *lock.try_read_recursive_for(MOMENT).unwrap()), (3, 3));
    }

    fn a_forgotten_guard_is_released_by_force() {
        let (mutex, lock) = (Mutex::const_new(RawMutex::INIT, 1), RwLock::new(2));
        std::mem::forget((mutex.lock(), lock.write()));
        assert!(mutex.is_locked() && lock.is_locked());
        // SAFETY: this thread holds both locks, and has forgotten their guards.
        unsafe {
            assert_eq!(*mutex.data_ptr() + *lock.data_ptr(), 3);
            mutex.force_unlock();
            lock.force_unlock_write();
        }
        assert!(!mutex.is_locked() && !lock.is_locked());
    }

    fn a_bump_returns_if_the_next_holder_waits_for_a_condvar() {
        let (stage, changed) = (Mutex::new(0), parking_lot::Condvar::new());
        thread::scope(|scope| {
            let mut first = stage.lock();
            scope.spawn(|| {
                let mut stage = stage.lock();
                *stage = 1;
                changed.wait_while(&mut stage, |stage| *stage < 2);
            });
            while *first == 0 {
                thread::sleep(MOMENT);
                parking_lot::MutexGuard::bump(&mut first);
            }
            *first = 2;
            assert!(changed.notify_one());
        });
    }
}
