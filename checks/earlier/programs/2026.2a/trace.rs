//! Counts the lost messages in a file of events.
//!
//! Prints: 1 messages lost

use trace::file::{self, ReadError};
use trace::{Failure, What};

fn main() {
    let path = std::env::args().nth(1).expect("give a file of events");
    let trace = match file::read(path.as_ref()) {
        Ok(trace) => trace,
        Err(ReadError::Io(error)) => panic!("cannot read: {error}"),
        Err(other) => panic!("not a trace: {other}"),
    };
    let mut lost = 0;
    for event in &trace.events {
        if let What::Failed { call, why } = &event.what {
            let _sender = call.from.and_then(|party| party.server());
            lost += match why {
                Failure::RequestLost | Failure::ReplyLost => 1,
                Failure::Closed | Failure::Unreachable | Failure::ReceiverGone => 0,
            };
        }
    }
    println!("{lost} messages lost");
}
