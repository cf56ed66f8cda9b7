//! The steps of docs/4c-service-snapshots.md.

use kvsrv1::Store;
use labrpc::step_test::Case;

use super::*;

const DIVERGES: &str = "A server that restores a snapshot answers differently from the others.";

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
    for (difference, other) in [("name", machine_with("j", 1)), ("version", machine_with("k", 2))] {
        let case =
            Case::new(format!("Two machines differ only in the {difference} of a key."), DIVERGES);
        case.require(snapshot != other.snapshot(), "their snapshots are equal", "they differ");
    }
    let bytes = machine_with("k", 400).snapshot().len();
    let case = Case::new(
        "A machine has one short key, which was written 400 times.",
        "Snapshots that grow with each write fill the disk, just as the log would.",
    );
    case.require(bytes <= 500, format!("its snapshot has {bytes} bytes"), "it has at most 500");
}

#[test]
fn step_1_a_snapshot_is_the_encoded_store() {
    let decoded = labgob::decode::<Store>(&machine_with("k", 2).snapshot());
    // `make next` and `make finish` skip a test that ends with these words.
    let store = decoded.expect("does not apply to this design: a snapshot is not a `Store`");
    let answer = Answer::Get(store.get(&Get { key: "k".into() }));
    let case = Case::new("A machine puts \"v\" twice, and takes a snapshot.", DIVERGES);
    case.expect("the answer of the snapshot's store", answer, found(2));
}

#[test]
fn step_2_a_snapshot_replaces_all_keys_and_keeps_their_versions() {
    let mut restored = machine_with("old", 1);
    let snapshot = machine_with("k", 2).snapshot();
    if let Err(error) = restored.restore(&snapshot) {
        let case = Case::new(
            "`restore` gets the bytes that `snapshot` has returned.",
            "No server can restart from a snapshot, or catch up with one.",
        );
        case.fail(format!("it fails: {error}"), "it decodes the type that `snapshot` encodes");
    }
    let case = Case::new(
        "A machine with the key \"old\" restores a snapshot that contains only \"k\", at version \
         2.",
        DIVERGES,
    )
    .shown_by("lesson-snapshot-lagging-store", "4C");
    case.expect("the answer to a get of \"k\"", restored.apply(get("k")), found(2));
    case.expect("the answer to a get of \"old\"", restored.apply(get("old")), Answer::Get(None));
}
