//! How many threads the pool may have. The limit applies to the whole process, so the test
//! has its own binary.

#![forbid(unsafe_code)]
#![cfg(target_os = "linux")]

use std::sync::atomic::{AtomicUsize, Ordering};

use labrt::thread::{self, JoinHandle};

/// The number of running threads. A thread that was only just spawned does not have its name yet.
static RUNNING: AtomicUsize = AtomicUsize::new(0);

/// Starts a thread that waits until it is unparked.
fn start_idler() -> std::io::Result<JoinHandle<()>> {
    thread::Builder::new().pooled().spawn(|| {
        RUNNING.fetch_add(1, Ordering::Relaxed);
        thread::park();
    })
}

#[test]
fn ten_thousand_threads_may_wait_and_too_many_are_refused() {
    let idlers: Vec<_> = (0..10_000).map(|_| start_idler().unwrap()).collect();

    let more: Vec<_> = std::iter::from_fn(|| start_idler().ok()).collect();
    assert_eq!(idlers.len() + more.len(), 12_000);
    while RUNNING.load(Ordering::Relaxed) < 12_000 {
        thread::yield_now();
    }
    let refused = start_idler().unwrap_err().to_string();
    let expected = "cannot spawn a thread: 12000 are alive (limit 12000): 12000 of them are \
                    too_many_os_threads.rs:";
    assert!(refused.starts_with(expected), "{refused}");

    for idler in idlers.into_iter().chain(more) {
        idler.thread().unpark();
        idler.join().unwrap();
    }
    // An OS thread ends shortly after it was joined. Then as many can be started again.
    while std::fs::read_dir("/proc/self/task").unwrap().count() > 2_000 {
        thread::yield_now();
    }
    let again: Vec<_> = (0..10_000).map(|_| start_idler().unwrap()).collect();
    again.iter().for_each(|idler| idler.thread().unpark());
    again.into_iter().for_each(|idler| idler.join().unwrap());
}
