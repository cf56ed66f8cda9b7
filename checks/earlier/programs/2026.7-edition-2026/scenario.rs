//! Reads a scenario of 5B in version 2.
//! Prints: KillController

const TEXT: &str = "raftlab scenario 2, edition 2026
part 5B
start 3 servers
kill the controller";

fn main() {
    let words = ["Keys", "Configurations", "Groups", "Versions", "Deaths"].map(String::from);
    let mut edition = scenario::Edition::new("2026", Vec::new());
    edition.add("5B", Some(&words), Some(3));
    println!("{:?}", edition.read_script(TEXT.as_bytes()).unwrap().steps[1]);
}
