//! Word count. Copy this file to `NAME.rs`, and run the copy with `make mapreduce APP=NAME`.

#![forbid(unsafe_code)]

/// Turns an input file into keys with values.
pub fn map(_name: &str, text: &str) -> Vec<(String, String)> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    let words = words.filter(|word| !word.is_empty());
    words.map(|word| (word.to_owned(), String::from("1"))).collect()
}

/// Combines all values of a key, which may come in any order.
pub fn reduce(_key: &str, values: &[String]) -> String {
    values.len().to_string()
}

/// Try the functions here, with `cargo run -p mr --example wc`. A job does not call `main`.
fn main() {
    println!("{:?}", map("a.txt", "the ant"));
}
