//! Checks a history with a stale read.
//!
//! Prints: k is illegal

use linear::kv::{Action, History, Operation};
use linear::{Limits, Verdict};
use std::time::Duration;

fn main() {
    let at = Duration::from_millis;
    let mut history = History::new();
    let mut record = |client, action, call, returned| {
        let returned = Some(at(returned));
        history.record(Operation { client, key: "k", action, call: at(call), returned });
    };
    record(1, Action::Append("x"), 0, 10);
    record(2, Action::Get("x"), 5, 7);
    record(2, Action::Get(""), 20, 30);
    match history.check(&Limits::default()).verdict {
        Verdict::Illegal(violation) => println!("{} is illegal", violation.key),
        Verdict::Ok | Verdict::Unknown => println!("no violation"),
    }
}
