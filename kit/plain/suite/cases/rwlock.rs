//! `std::sync::RwLock`.

use std::panic::catch_unwind;
use std::sync::{Arc, RwLock, TryLockError};
use std::thread;

cases! {
    fn readers_share_and_a_writer_does_not() {
        let lock = RwLock::new(1);
        {
            let (one, two) = (lock.read().unwrap(), lock.try_read().unwrap());
            assert_eq!(*one + *two, 2);
            assert!(matches!(lock.try_write(), Err(TryLockError::WouldBlock)));
        }
        let mut writer = lock.write().unwrap();
        *writer = 2;
        assert!(matches!(lock.try_read(), Err(TryLockError::WouldBlock)));
        drop(writer);
        *lock.try_write().unwrap() += 1;
        assert_eq!(*lock.read().unwrap(), 3);
    }

    fn a_reader_waits_for_the_writer() {
        let lock = Arc::new(RwLock::new(0));
        let mut writer = lock.write().unwrap();
        let shared = lock.clone();
        let reader = thread::spawn(move || *shared.read().unwrap());
        thread::yield_now();
        *writer = 1;
        drop(writer);
        assert_eq!(reader.join().unwrap(), 1);
    }

    fn a_panic_of_a_writer_poisons() {
        let mut lock = RwLock::new(1);
        let panics = || {
            *lock.write().unwrap() = 2;
            let _held = lock.write().unwrap();
            panic!("on purpose");
        };
        assert!(catch_unwind(panics).is_err());
        assert!(lock.is_poisoned());
        assert_eq!(*lock.read().unwrap_err().into_inner(), 2);
        assert_eq!(*lock.write().unwrap_err().into_inner(), 2);
        assert!(matches!(lock.try_read(), Err(TryLockError::Poisoned(_))));
        assert!(matches!(lock.try_write(), Err(TryLockError::Poisoned(_))));
        assert!(lock.get_mut().is_err());
        lock.clear_poison();
        assert_eq!(lock.into_inner().unwrap(), 2);
    }

    fn a_panic_of_a_reader_does_not() {
        let lock = RwLock::new(1);
        let panics = || {
            let _held = lock.read().unwrap();
            panic!("on purpose");
        };
        assert!(catch_unwind(panics).is_err());
        assert!(lock.read().is_ok());
    }

    fn it_prints_its_data() {
        let lock = RwLock::from(1);
        assert_eq!(format!("{lock:?}"), "RwLock { data: 1, poisoned: false, .. }");
        assert_eq!(format!("{} {:?}", lock.read().unwrap(), lock.read().unwrap()), "1 1");
        let mut guard = lock.write().unwrap();
        *guard = 2;
        assert_eq!(format!("{guard} {guard:?}"), "2 2");
        assert!(format!("{lock:?}").contains("<locked>"));
    }

    fn a_static_can_have_one() {
        static LOCK: RwLock<Vec<u8>> = RwLock::new(Vec::new());
        assert!(!LOCK.is_poisoned());
    }

    fn a_read_guard_is_covariant() {
        use std::sync::RwLockReadGuard;
        fn shorten<'a>(guard: RwLockReadGuard<'a, &'static str>) -> RwLockReadGuard<'a, &'a str> {
            guard
        }
        let lock = RwLock::new("text");
        assert_eq!(*shorten(lock.read().unwrap()), "text");
        assert!(lock.try_write().is_ok());
    }
}
