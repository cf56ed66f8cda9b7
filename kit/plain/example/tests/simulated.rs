//! The cache under a thread pool, with a thousand seeds.

#![forbid(unsafe_code)]

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use cache::Cache;
use threadpool::ThreadPool;

/// The cache has a race, and the simulation finds it.
#[test]
#[should_panic(expected = "loaded twice")]
fn nothing_is_loaded_twice() {
    labrt::Simulation::new().run(0..1000, || {
        let (pool, cache, loads) = (ThreadPool::new(4), Arc::default(), Arc::default());
        for _ in 0..8 {
            let (cache, loads): (Arc<Cache>, Arc<AtomicUsize>) =
                (Arc::clone(&cache), Arc::clone(&loads));
            pool.execute(move || {
                cache.get("page", || {
                    assert_eq!(loads.fetch_add(1, Ordering::SeqCst), 0, "loaded twice");
                    String::from("text")
                });
            });
        }
        pool.join();
    });
}

/// Hours of sleep take no real time.
#[test]
fn a_pool_works_through_the_night() {
    labrt::Simulation::new().run(0..1000, || {
        let pool = ThreadPool::new(2);
        (0..4).for_each(|_| pool.execute(|| thread::sleep(Duration::from_secs(900))));
        pool.join();
    });
}
