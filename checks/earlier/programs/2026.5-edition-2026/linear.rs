//! Reads a saved history with versions.
//! Prints: 1

const HISTORY: &str = r#"{"history":"versioned","version":1}
{"client":2,"call":5,"return":8,"op":"get","key":"k"}"#;

fn main() {
    let operations = linear::format::read_versioned(HISTORY.as_bytes()).unwrap().unwrap();
    println!("{}", operations.len());
}
