//! Reads a scenario of 5B in which a controller dies.
//! Prints: Query { client: Client(2) }

const TEXT: &str = "raftlab scenario 1, edition 2026
part 5B
start 3 servers
client 2 queries the configuration";

fn main() {
    let words = ["Keys", "Configurations", "Groups", "Versions"].map(String::from);
    let mut edition = scenario::Edition::new("2026", Vec::new());
    edition.add("5B", Some(&words), Some(3));
    println!("{:?}", edition.read(TEXT.as_bytes()).unwrap().steps[1]);
}
