//! Reads a scenario of version 2, which version 1 cannot express.
//! Prints: 2 repeat 50 percent of the requests within 4 timeouts

use scenario::{Edition, Scenario};

const TEXT: &str = "raftlab scenario 2
part 2A
start 3 servers
repeat 50 percent of the requests within 4 timeouts";

fn main() {
    let mut edition = Edition::new("2023", Vec::new());
    edition.add("2A", Some(&[]), None);
    let script = edition.read_script(TEXT.as_bytes()).unwrap();
    println!("{} {}", script.version(), Scenario::try_from(&script).unwrap_err());
}
