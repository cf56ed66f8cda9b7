//! Threads: their names, their servers, and which of them run.

use std::sync::Arc;

use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Instant;
use labrt::world::simulated;

use super::{LONG, SHORT, everywhere};

#[test]
fn names_tell_where_a_thread_comes_from() {
    everywhere(|| {
        let name = || thread::current().name().to_owned();
        let thread = thread::Builder::new().name("parent");
        let (child, grandchild) = thread
            .spawn(move || {
                thread::spawn(move || (name(), thread::spawn(name).join().unwrap())).join().unwrap()
            })
            .unwrap()
            .join()
            .unwrap();
        assert!(child.starts_with("threads.rs:"), "{child}");
        assert!(grandchild.starts_with("threads.rs:"), "{grandchild}");
    });
}

#[test]
fn a_thread_works_for_its_spawners_server() {
    fn own_and_childs() -> [String; 2] {
        let server = || thread::current().server().map_or("none".into(), |it| it.to_string());
        [server(), thread::spawn(server).join().unwrap()]
    }
    everywhere(|| {
        let thread = thread::Builder::new().server("S3").spawn(own_and_childs).unwrap();
        assert_eq!(thread.join().unwrap(), ["S3", "S3"]);
        assert_eq!(thread::for_server("S1", own_and_childs), ["S1", "S1"]);
        assert_eq!(own_and_childs(), ["none", "none"]);
    });
}

#[test]
fn sleepers_wake_in_the_order_of_time() {
    everywhere(|| {
        let order = Arc::new(Mutex::new(Vec::new()));
        let start = Instant::now();
        let sleepers = [3, 1, 2].map(|turns| {
            let order = order.clone();
            thread::spawn(move || {
                thread::sleep(SHORT * 5 * turns);
                assert!(start.elapsed() >= SHORT * 5 * turns, "nobody wakes early");
                order.lock().push(turns);
            })
        });
        sleepers.into_iter().for_each(|sleeper| sleeper.join().unwrap());
        // A busy machine may wake a thread late.
        if simulated() {
            assert_eq!(*order.lock(), [1, 2, 3]);
        }
        assert!(start.elapsed() >= SHORT * 15 && start.elapsed() < LONG);
    });
}
