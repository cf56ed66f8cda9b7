//! What the lab's `std` adds for debugging: a copy of what is printed, and the line of a wait.

#![forbid(unsafe_code)]

use std::sync::{Mutex, mpsc};
use std::time::Duration;

use labrt::sim::{Schedule, simulate};
use labrt::world::Options;

fn options() -> Options {
    Options { name: "debugging".into(), seed: 1, time_limit: Duration::from_secs(60) }
}

#[test]
fn a_listener_gets_what_the_threads_of_a_world_print() {
    static HEARD: Mutex<Vec<String>> = Mutex::new(Vec::new());
    labrt::output::listen(|text| HEARD.lock().unwrap().push(text.into()));
    println!("outside a world");
    let body = || {
        let number = 2;
        print!("a");
        println!("b {number}",);
        eprint!("c");
        std::eprintln!();
        assert_eq!(dbg!(number + 1, "d"), (3, "d"));
        let heard = HEARD.lock().unwrap();
        assert_eq!(heard[..4], ["a", "b 2", "c", ""]);
        assert!(heard[4].contains("debugging.rs:26:") && heard[4].ends_with("] number + 1 = 3"));
    };
    simulate(options(), Schedule::default(), body).result.unwrap();
}

#[test]
fn a_wait_inside_an_adapter_of_std_is_reported_at_the_iterator() {
    let body = || {
        let (_sender, receiver) = mpsc::channel::<u8>();
        receiver.iter().take(2).count()
    };
    let report = simulate(options(), Schedule::default(), body).result.unwrap_err().to_string();
    assert!(report.contains("debugging.rs:38") && !report.contains("/library/"), "{report}");
}
