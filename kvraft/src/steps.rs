//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvraft part_3a::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use rsm::{ClientId, RequestId, Sequence, StateMachine};

use crate::message::{Action, Command, Get, PutAppend};
use crate::store::Store;

fn write(store: &mut Store, (client, sequence): (u64, u64), action: Action, value: &str) {
    let request = RequestId { client: ClientId(client), sequence: Sequence(sequence) };
    let key = "k".to_owned();
    let value = value.to_owned();
    store.apply(Command::PutAppend(PutAppend { request, action, key, value }));
}

/// Reads the key as a client that makes no other request.
fn read(store: &mut Store) -> String {
    let request = RequestId { client: ClientId(rand::random()), sequence: Sequence(1) };
    store.apply(Command::Get(Get { request, key: "k".to_owned() })).unwrap_or_default()
}

mod part_3a {
    use std::sync::Arc;

    use labrpc::{Network, Server, Simulation};
    use parking_lot::Mutex;

    use super::*;
    use crate::Clerk;
    use crate::message::GetReply;

    /// How many calls the mock servers refuse, as if they were electing a leader.
    const REFUSALS: usize = 10;

    #[test]
    fn step_1_a_clerk_repeats_its_request_until_a_server_answers() {
        Simulation::new().run(0..1, || {
            let network = Network::new();
            let calls = Arc::new(Mutex::new(Vec::new()));
            let mut ends = Vec::new();
            for name in ["S0", "S1", "S2"] {
                let calls = calls.clone();
                let mut handlers = Server::new();
                handlers.on(move |get: Get| {
                    let mut calls = calls.lock();
                    calls.push(get.request);
                    assert!(calls.len() < 100, "S1 has answered, so the clerk must stop asking");
                    if name == "S1" && calls.len() > REFUSALS {
                        GetReply::Value("a".to_owned())
                    } else {
                        GetReply::WrongLeader
                    }
                });
                network.add_server(name, handlers);
                ends.push(network.make_end(name));
                network.connect(name, name);
                network.enable(name, true);
            }
            let value = Clerk::new(ends).get("k");
            assert_eq!(value, "a", "S1 answers after {REFUSALS} refusals, so the clerk must go on");
            let calls = calls.lock();
            let are_equal = calls.iter().all(|request| *request == calls[0]);
            assert!(are_equal, "a retry keeps its request's number, but the clerk sent {calls:?}");
        });
    }

    #[test]
    fn step_2_a_put_replaces_the_value_and_an_append_extends_it() {
        let mut store = Store::default();
        assert_eq!(read(&mut store), "", "a key that was never written has no value");
        write(&mut store, (1, 1), Action::Append, "a");
        write(&mut store, (1, 2), Action::Append, "b");
        assert_eq!(read(&mut store), "ab", "an Append extends the value, even of a missing key");
        write(&mut store, (1, 3), Action::Put, "c");
        assert_eq!(read(&mut store), "c", "a Put replaces the whole value");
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
            "client 1 sent its first append twice, but each request must be applied once"
        );
        write(&mut store, (1, 1), Action::Append, "a");
        assert_eq!(read(&mut store), "abc", "a retry may arrive after the client's next request");
    }

    #[test]
    fn step_3_a_retried_put_does_not_undo_a_later_write() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Put, "a");
        write(&mut store, (2, 1), Action::Put, "b");
        write(&mut store, (1, 1), Action::Put, "a");
        assert_eq!(read(&mut store), "b", "client 1 retried its Put after client 2 had written");
    }

    #[test]
    fn step_3_a_retried_get_still_returns_the_value() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Put, "a");
        let request = RequestId { client: ClientId(1), sequence: Sequence(2) };
        let get = Command::Get(Get { request, key: "k".to_owned() });
        store.apply(get.clone());
        assert_eq!(
            store.apply(get).as_deref(),
            Some("a"),
            "the reply to a Get was lost, and the clerk sent the Get again. The clerk sees only \
             this second answer, so it must contain the value. Skip only repeated writes"
        );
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
        assert!(
            one != other,
            "the snapshots of two stores are equal, although their values differ"
        );
    }

    #[test]
    fn step_2_a_restored_store_has_the_values_and_recognizes_retries() {
        let mut store = Store::default();
        let mut restored = Store::default();
        write(&mut store, (1, 1), Action::Append, "a");
        restored.restore(&store.snapshot()).expect("`restore` must decode what `snapshot` encodes");
        assert_eq!(read(&mut restored), "a", "a restored store has the values of the snapshot");
        write(&mut restored, (1, 1), Action::Append, "a");
        assert_eq!(read(&mut restored), "a", "the snapshot must say which requests were applied");
    }

    #[test]
    fn step_2_nothing_remains_of_the_state_before_a_restore() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Append, "a");
        let mut lagging = Store::default();
        write(&mut lagging, (1, 1), Action::Append, "a");
        write(&mut store, (1, 2), Action::Append, "b");
        lagging.restore(&store.snapshot()).expect("`restore` must decode what `snapshot` encodes");
        write(&mut lagging, (1, 2), Action::Append, "b");
        assert_eq!(
            read(&mut lagging),
            "ab",
            "a store that had applied request 1 restored a snapshot from after request 2, and then \
             got request 2 again. The snapshot must replace its values and its record of requests"
        );
    }
}
