//! Finds the action that makes clients write letters.
//! Prints: 2 Some(1)

use scenario::{AnyStep, Edition};

const TEXT: &str = "raftlab scenario 2
part 3A
start 3 servers
use letters as values";

fn main() {
    let words = ["Keys", "Crashes"].map(String::from);
    let mut edition = Edition::new("2023", Vec::new());
    edition.add("3A", Some(&words), None);
    let script = edition.read_script(TEXT.as_bytes()).unwrap();
    let position = script.steps.iter().position(|step| matches!(step, AnyStep::Letters {}));
    println!("{} {position:?}", script.version());
}
