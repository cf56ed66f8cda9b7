//! `std::thread`.

use std::collections::HashSet;
use std::panic::panic_any;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread::{self, Builder};
use std::time::{Duration, Instant};

const MOMENT: Duration = Duration::from_millis(20);
const LONG: Duration = Duration::from_secs(60);

/// Does `wait` take this long in one of a hundred attempts? A park may end early, but even if half
/// of all parks did, the chance of a false alarm would be below 1e-12.
fn is_ever_waited_for(time: Duration, wait: fn()) -> bool {
    (0..100).any(|_| {
        let began = Instant::now();
        wait();
        began.elapsed() >= time
    })
}

cases! {
    fn a_thread_returns_its_value_to_who_joins_it() {
        let text = "mine".to_string();
        assert_eq!(thread::spawn(move || text.len()).join().unwrap(), 4);
    }

    fn who_joins_a_thread_that_panicked_gets_the_payload() {
        let payload = thread::spawn(|| panic_any(7)).join().unwrap_err();
        assert_eq!(payload.downcast_ref(), Some(&7));
    }

    fn a_thread_is_finished_when_it_has_ended() {
        let (end, ended) = mpsc::channel::<()>();
        let handle = thread::spawn(move || ended.recv().is_err());
        assert!(!handle.is_finished());
        drop(end);
        while !handle.is_finished() {
            thread::yield_now();
        }
        assert!(handle.join().unwrap());
    }

    fn a_name_is_what_the_thread_was_given() {
        let name = || thread::current().name().map(str::to_string);
        let named = Builder::new().name("worker".into()).spawn(name).unwrap();
        assert_eq!(named.thread().name(), Some("worker"));
        assert_eq!(named.join().unwrap().as_deref(), Some("worker"));
        assert_eq!(thread::spawn(name).join().unwrap(), None);
    }

    #[should_panic(expected = "thread name may not contain interior null bytes")]
    fn a_name_has_no_null_byte() {
        let _ = Builder::new().name("a\0b".into()).spawn(|| {});
    }

    fn a_stack_is_as_large_as_it_was_asked_for() {
        #[inline(never)]
        fn descend(levels: usize) -> usize {
            let room = std::hint::black_box([levels; 1024]);
            if levels == 0 { 0 } else { descend(levels - 1) + room[1023] / levels }
        }
        let large = Builder::new().stack_size(16 << 20).spawn(|| descend(1000));
        assert_eq!(large.unwrap().join().unwrap(), 1000);
    }

    fn each_thread_has_an_id() {
        let child = thread::spawn(|| thread::current().id());
        let id = child.thread().id();
        assert_eq!(child.join().unwrap(), id);
        assert_ne!(thread::current().id(), id);
        let ids = (0..10).map(|_| thread::spawn(|| thread::current().id()).join().unwrap());
        assert_eq!(ids.collect::<HashSet<_>>().len(), 10, "ids are not used again");
    }

    fn a_sleep_lasts_as_long_as_it_says() {
        let began = Instant::now();
        thread::spawn(|| thread::sleep(MOMENT)).join().unwrap();
        assert!(began.elapsed() >= MOMENT);
    }

    fn an_unpark_ends_the_park_that_follows() {
        let began = Instant::now();
        thread::current().unpark();
        thread::park_timeout(LONG);
        assert!(began.elapsed() < LONG);
    }

    fn two_unparks_end_only_one_park() {
        assert!(is_ever_waited_for(MOMENT, || {
            thread::current().unpark();
            thread::current().unpark();
            thread::park();
            thread::park_timeout(MOMENT);
        }));
    }

    fn a_parked_thread_goes_on_when_another_unparks_it() {
        let ((wake, woken), began) = (mpsc::channel(), Instant::now());
        let sleeper = thread::spawn(move || {
            let pauses: [fn(); 2] = [thread::park, || thread::park_timeout(LONG)];
            for pause in pauses {
                while woken.try_recv().is_err() {
                    pause();
                }
            }
        });
        for _ in 0..2 {
            thread::sleep(MOMENT);
            wake.send(()).unwrap();
            sleeper.thread().unpark();
        }
        sleeper.join().unwrap();
        assert!(began.elapsed() < LONG);
    }

    fn a_machine_has_cores() {
        assert!(thread::available_parallelism().unwrap().get() >= 1);
    }

    fn a_destructor_knows_that_its_thread_panics() {
        struct Tells(mpsc::Sender<bool>);
        impl Drop for Tells {
            fn drop(&mut self) {
                self.0.send(thread::panicking()).unwrap();
            }
        }
        let (tell, told) = mpsc::channel();
        drop(Tells(tell.clone()));
        thread::spawn(move || {
            let _tells = Tells(tell);
            panic!("to be seen by the destructor");
        });
        assert_eq!(told.iter().collect::<Vec<_>>(), [false, true]);
    }

    fn a_scope_lends_to_its_threads_and_waits_for_them() {
        let mut numbers = vec![1, 2, 3];
        let sum = thread::scope(|scope| {
            for number in &mut numbers {
                scope.spawn(move || {
                    thread::sleep(MOMENT);
                    *number *= 10;
                });
            }
            scope.spawn(|| 5).join().unwrap()
        });
        assert_eq!((sum, numbers), (5, vec![10, 20, 30]));
    }

    fn scopes_nest_and_their_threads_spawn_others() {
        let sum = AtomicUsize::new(0);
        thread::scope(|outer| {
            outer.spawn(|| {
                outer.spawn(|| sum.fetch_add(1, Ordering::SeqCst));
                thread::scope(|inner| {
                    inner.spawn(|| {
                        thread::sleep(MOMENT);
                        sum.fetch_add(10, Ordering::SeqCst);
                    });
                });
                assert!(sum.load(Ordering::SeqCst) >= 10);
            });
        });
        assert_eq!(sum.into_inner(), 11);
    }

    fn a_scoped_thread_has_a_name_and_ends() {
        let (end, ended) = mpsc::channel::<()>();
        thread::scope(|scope| {
            let named = Builder::new().name("reader".into());
            let named = named.spawn_scoped(scope, move || ended.recv().is_err()).unwrap();
            assert_eq!((named.thread().name(), named.is_finished()), (Some("reader"), false));
            drop(end);
            while !named.is_finished() {
                thread::yield_now();
            }
            assert!(named.join().unwrap());
        });
    }

    #[should_panic(expected = "a scoped thread panicked")]
    fn a_scope_panics_if_a_thread_did_that_nobody_joined() {
        thread::scope(|scope| {
            assert!(scope.spawn(|| panic!("joined")).join().is_err());
            scope.spawn(|| panic!("not joined"));
        });
    }

    #[allow(deprecated, reason = "old crates call them")]
    fn the_deprecated_pauses_are_milliseconds() {
        let began = Instant::now();
        thread::sleep_ms(5);
        assert!(began.elapsed() >= Duration::from_millis(5));
        assert!(is_ever_waited_for(Duration::from_millis(5), || thread::park_timeout_ms(5)));
    }

    fn an_unchecked_thread_borrows() {
        let mut word = String::from("a");
        let mut borrowed = Some(&mut word);
        let longer = move || {
            let word = borrowed.take().unwrap();
            word.push('b');
            word.as_str()
        };
        // SAFETY: the thread is joined while `word` exists.
        let thread = unsafe { thread::Builder::new().spawn_unchecked(longer) };
        assert_eq!(thread.unwrap().join().unwrap(), "ab");
    }
}

/// Not among the cases, because a simulated thread is not one of the OS.
#[cfg(unix)]
#[test]
fn outside_a_test_each_thread_has_its_own_pthread() {
    use std::os::unix::thread::JoinHandleExt;
    let [one, other] = [(); 2].map(|()| thread::spawn(|| ()));
    assert_ne!(one.as_pthread_t(), other.as_pthread_t());
    assert_eq!(one.as_pthread_t(), one.into_pthread_t());
}
