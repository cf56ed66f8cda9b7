//! The steps of docs/4c-service-snapshots.md.

use kvsrv1::Store;

use super::*;

/// Returns a machine that has written this key so many times.
fn machine_with(key: &str, writes: u64) -> Machine {
    let mut machine = Machine::default();
    for version in 0..writes {
        machine.apply(put(key, version));
    }
    machine
}

#[test]
fn step_1_a_snapshot_contains_the_state_but_not_its_history() {
    let snapshot = machine_with("k", 1).snapshot();
    assert_ne!(snapshot, machine_with("j", 1).snapshot(), "a snapshot must contain the keys");
    assert_ne!(snapshot, machine_with("k", 2).snapshot(), "a snapshot must contain the versions");
    let bytes = machine_with("k", 400).snapshot().len();
    assert!(bytes <= 500, "one key may take 500 bytes, however often it is written, not {bytes}");
}

#[test]
fn step_1_a_snapshot_is_the_encoded_store() {
    let decoded = labgob::decode::<Store>(&machine_with("k", 2).snapshot());
    // `make next` and `make finish` skip a test that ends with these words.
    let store = decoded.expect("does not apply to this design: a snapshot is not a `Store`");
    let answer = Answer::Get(store.get(&Get { key: "k".into() }));
    assert_eq!(answer, found(2), "the snapshot must contain the key's value and version");
}

#[test]
fn step_2_a_snapshot_replaces_all_keys_and_keeps_their_versions() {
    let mut restored = machine_with("old", 1);
    let snapshot = machine_with("k", 2).snapshot();
    restored.restore(&snapshot).expect("`restore` must decode the type that `snapshot` encodes");
    assert_eq!(restored.apply(get("k")), found(2), "a restored key must keep its version");
    assert_eq!(restored.apply(get("old")), Answer::Get(None), "no key of the old state may remain");
}
