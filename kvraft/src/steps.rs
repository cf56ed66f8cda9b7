//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvraft part_3a::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use rsm::{ClientId, RequestId, Sequence, StateMachine};

use crate::message::{Action, Command, Get, PutAppend};
use crate::store::Store;

fn write(store: &mut Store, (client, sequence): (u64, u64), action: Action, value: &str) {
    let request = RequestId { client: ClientId(client), sequence: Sequence(sequence) };
    let (key, value) = ("k".to_owned(), value.to_owned());
    store.apply(Command::PutAppend(PutAppend { request, action, key, value }));
}

/// Reads the key as a client that makes no other request.
fn read(store: &mut Store) -> String {
    let request = RequestId { client: ClientId(rand::random()), sequence: Sequence(1) };
    store.apply(Command::Get(Get { request, key: "k".to_owned() })).unwrap_or_default()
}

mod part_3a {
    use super::*;

    #[test]
    fn step_2_a_put_replaces_the_value_and_an_append_extends_it() {
        let mut store = Store::default();
        assert_eq!(read(&mut store), "");
        write(&mut store, (1, 1), Action::Append, "a");
        write(&mut store, (1, 2), Action::Append, "b");
        assert_eq!(read(&mut store), "ab");
        write(&mut store, (1, 3), Action::Put, "c");
        assert_eq!(read(&mut store), "c");
    }

    #[test]
    fn step_3_a_retry_changes_nothing_however_late_it_is() {
        let mut store = Store::default();
        for (request, value) in [((1, 1), "a"), ((1, 1), "a"), ((2, 1), "b"), ((1, 2), "c")] {
            write(&mut store, request, Action::Append, value);
        }
        assert_eq!(
            read(&mut store),
            "abc",
            "client 1 sent its first request twice, and client 2 once"
        );
        write(&mut store, (1, 1), Action::Append, "a");
        assert_eq!(read(&mut store), "abc", "a retry may arrive after the client's next request");
    }
}

mod part_3b {
    use super::*;

    #[test]
    fn step_1_a_snapshot_contains_the_values() {
        let [one, other] = ["a", "b"].map(|value| {
            let mut store = Store::default();
            write(&mut store, (1, 1), Action::Put, value);
            store.snapshot()
        });
        assert!(one != other, "stores with different values have the same snapshot");
    }

    #[test]
    fn step_2_a_restored_store_has_the_values_and_recognizes_retries() {
        let (mut store, mut restored) = (Store::default(), Store::default());
        write(&mut store, (1, 1), Action::Append, "a");
        restored.restore(&store.snapshot()).expect("`restore` must decode what `snapshot` encodes");
        assert_eq!(read(&mut restored), "a");
        write(&mut restored, (1, 1), Action::Append, "a");
        assert_eq!(read(&mut restored), "a", "the snapshot must say which requests were applied");
    }
}
