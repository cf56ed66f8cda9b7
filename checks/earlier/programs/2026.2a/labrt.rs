//! Simulates a thread that sleeps for a minute, and another that waits for it.
//!
//! Prints: 8

use labrt::sim::{Schedule, simulate};
use labrt::sync::Mutex;
use labrt::time::Duration;
use labrt::world::Options;
use labrt::{channel, select, thread};
use std::sync::Arc;

fn main() {
    let time_limit = Duration::from_secs(3600);
    let options = Options { name: "sum".to_owned(), seed: 1, time_limit };
    let ended = simulate(options, Schedule::default(), move || {
        let (sum, (sender, receiver)) = (Arc::new(Mutex::new(0)), channel::unbounded());
        let shared = sum.clone();
        thread::spawn(move || {
            thread::sleep(Duration::from_secs(60));
            *shared.lock() += 1;
            sender.send(7).expect("the receiver waits");
        });
        select! {
            recv(receiver) -> number => *sum.lock() + number.expect("the thread sends"),
            default(time_limit / 2) => 0,
        }
    });
    println!("{}", ended.result.expect("nothing fails"));
}
