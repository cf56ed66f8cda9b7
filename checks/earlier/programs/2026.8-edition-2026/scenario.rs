//! Reads a scenario of 4B whose clients have a coarse wall clock.
//! Prints: 2 CoarseClock

const TEXT: &str = "raftlab scenario 2, edition 2026
part 4B
start 3 servers
give the clients a coarse wall clock";

fn main() {
    let words = ["Keys", "Crashes", "Versions"].map(String::from);
    let mut edition = scenario::Edition::new("2026", Vec::new());
    edition.add("4B", Some(&words), None);
    let script = edition.read_script(TEXT.as_bytes()).unwrap();
    println!("{} {:?}", script.version(), script.steps[1]);
}
