//! Saves a growing list whose elements are encoded once, and compares the start of the saved state.
//! Prints: [7, 8, 9] true false

use labdisk::Persister;
use labgob::{EncodedList, Encoder};

fn main() {
    let persister = Persister::new();
    let mut list = EncodedList::default();
    let mut log = vec![7_u64];
    for next in [8, 9] {
        log.push(next);
        let mut encoder = Encoder::new();
        list.encode(&mut encoder, 1, &log, |old, new| old == new);
        persister.save(encoder.into_bytes(), Default::default());
    }
    let saved: Vec<u64> = labgob::decode(&persister.state()).unwrap();
    let has_log = persister.state_starts_with(&labgob::encode(&log));
    println!("{saved:?} {has_log} {}", persister.state_starts_with(b"something else"));
}
