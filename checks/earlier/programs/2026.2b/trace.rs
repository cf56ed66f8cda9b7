//! Counts the lost messages in a file of events.
//!
//! Prints: 1 messages lost

use trace::{Failure, What};

fn main() -> std::io::Result<()> {
    let path = std::env::args().nth(1).expect("give a file of events");
    let mut lost = 0;
    for event in trace::file::read(path.as_ref())?.events {
        if let What::Failed { why, .. } = event.what {
            lost += match why {
                Failure::RequestLost | Failure::ReplyLost => 1,
                Failure::Closed | Failure::Unreachable => 0,
                Failure::ReceiverGone | Failure::GaveUp => 0,
            };
        }
    }
    println!("{lost} messages lost");
    Ok(())
}
