//! Reads a saved history.
//! Prints: true

use linear::format::{FailedCas, read};

fn main() {
    let history = br#"{"client":1,"call":0,"return":10,"op":"put","key":"k","value":"x"}"#;
    println!("{}", read(history, FailedCas::default()).is_ok());
}
