//! `std::sync::atomic`.

use std::sync::Arc;
use std::sync::atomic::{
    AtomicBool, AtomicI8, AtomicI16, AtomicI32, AtomicI64, AtomicIsize, AtomicPtr, AtomicU8,
    AtomicU16, AtomicU32, AtomicU64, AtomicUsize, Ordering, compiler_fence, fence,
};
use std::{ptr, thread};

use Ordering::{AcqRel, Acquire, Relaxed, Release, SeqCst};

cases! {
    fn all_sizes_count() {
        macro_rules! count {
            ($($atomic:ident)*) => {$({
                let count = const { $atomic::new(0) };
                assert_eq!(count.fetch_add(1, Relaxed), 0);
                assert_eq!(count.load(Relaxed), 1);
            })*};
        }
        count!(AtomicI8 AtomicI16 AtomicI32 AtomicI64 AtomicIsize);
        count!(AtomicU8 AtomicU16 AtomicU32 AtomicU64 AtomicUsize);
    }

    fn arithmetic_returns_the_value_before() {
        let number = AtomicU8::new(0b0110);
        assert_eq!(number.fetch_sub(1, SeqCst), 0b0110);
        assert_eq!(number.fetch_and(0b0100, SeqCst), 0b0101);
        assert_eq!(number.fetch_or(0b0001, SeqCst), 0b0100);
        assert_eq!(number.fetch_xor(0b0011, SeqCst), 0b0101);
        assert_eq!(number.fetch_nand(0b0010, SeqCst), 0b0110);
        assert_eq!(number.fetch_max(7, SeqCst), !0b0010);
        assert_eq!(number.fetch_min(7, SeqCst), !0b0010);
        assert_eq!(number.swap(1, SeqCst), 7);
        number.store(255, Release);
        assert_eq!(number.fetch_add(1, AcqRel), 255);
        assert_eq!(number.into_inner(), 0);
    }

    fn a_flag_turns_round() {
        let flag = AtomicBool::new(true);
        assert!(flag.fetch_not(SeqCst) && !flag.load(Acquire));
        assert!(!flag.fetch_or(true, SeqCst) && flag.fetch_and(true, SeqCst));
        assert!(flag.fetch_xor(true, SeqCst) && !flag.fetch_nand(true, SeqCst));
        assert!(flag.into_inner());
    }

    fn compare_exchange_changes_what_is_as_expected() {
        let number = AtomicI32::new(1);
        assert_eq!(number.compare_exchange(1, 2, AcqRel, Acquire), Ok(1));
        assert_eq!(number.compare_exchange(1, 3, AcqRel, Acquire), Err(2));
        while number.compare_exchange_weak(2, 3, SeqCst, Relaxed).is_err() {}
        #[allow(deprecated, reason = "published crates use it")]
        let before = number.compare_and_swap(3, 4, SeqCst);
        assert_eq!((before, number.load(SeqCst)), (3, 4));
    }

    #[allow(deprecated, deprecated_in_future, reason = "solutions may call `fetch_update`")]
    fn an_update_loses_none_of_another_thread() {
        let number = Arc::new(AtomicU64::new(0));
        let threads = [(); 3].map(|()| {
            let number = number.clone();
            thread::spawn(move || {
                for _ in 0..10 {
                    number.fetch_update(SeqCst, SeqCst, |value| Some(value + 1)).unwrap();
                }
            })
        });
        threads.into_iter().for_each(|thread| thread.join().unwrap());
        assert_eq!(number.fetch_update(SeqCst, SeqCst, |_| None), Err(30));
    }

    fn a_pointer_is_one_too() {
        let (mut one, mut two) = (1, 2);
        let pointer = AtomicPtr::new(&raw mut one);
        assert_eq!(pointer.swap(&raw mut two, SeqCst), &raw mut one);
        assert_eq!(pointer.load(SeqCst), &raw mut two);
        assert!(AtomicPtr::<u8>::default().load(SeqCst).is_null());
        assert_eq!(format!("{pointer:p}"), format!("{:p}", &raw const two));
        let taken = pointer.compare_exchange(&raw mut two, ptr::null_mut(), SeqCst, SeqCst);
        assert_eq!(taken, Ok(&raw mut two));
    }

    fn an_atomic_is_what_lies_at_its_address() {
        let mut number = 1;
        // SAFETY: the value exists, and nothing else uses it in the meantime.
        let atomic = unsafe { AtomicUsize::from_ptr(&raw mut number) };
        assert_eq!((atomic.swap(2, SeqCst), atomic.as_ptr()), (1, &raw mut number));
        let mut atomic = AtomicUsize::from(number);
        *atomic.get_mut() += 1;
        assert_eq!(format!("{atomic:?}"), "3");
    }

    /// A value written before the flag is visible to a thread that has seen the flag.
    fn a_release_is_seen_by_its_acquire() {
        let shared = Arc::new((AtomicUsize::new(0), AtomicBool::new(false)));
        let writes = shared.clone();
        thread::spawn(move || {
            writes.0.store(1, Relaxed);
            fence(Release);
            compiler_fence(SeqCst);
            writes.1.store(true, Relaxed);
        });
        while !shared.1.load(Acquire) {
            thread::yield_now();
        }
        assert_eq!(shared.0.load(Relaxed), 1);
    }

    #[expect(deprecated, reason = "old programs use these names")]
    fn the_former_names_exist() {
        let count = std::sync::atomic::ATOMIC_USIZE_INIT;
        let once = std::sync::ONCE_INIT;
        std::sync::atomic::spin_loop_hint();
        once.call_once(|| count.store(1, SeqCst));
        assert_eq!(count.into_inner(), 1);
    }
}
