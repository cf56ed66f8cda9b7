//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvraft part_3a::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use labrpc::step_test::{Case, simulate};
use rsm::{ClientId, RequestId, Sequence, StateMachine};

use crate::message::{Action, Command, Get, PutAppend};
use crate::store::Store;

const APPLIED_TWICE: &str = "Clients read a text twice that was appended only once.";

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

    use labrpc::{Network, Server};
    use parking_lot::Mutex;

    use super::*;
    use crate::Clerk;
    use crate::message::GetReply;

    /// How many calls the mock servers refuse, as if they were electing a leader.
    const REFUSALS: usize = 10;

    fn election() -> Case {
        Case::new(
            format!(
                "A clerk gets a key. Three servers refuse its first {REFUSALS} calls, and then \
                 only S1 answers, with \"a\"."
            ),
            "During an election, a client hangs or reads a value that the key does not have.",
        )
    }

    #[test]
    fn step_1_a_clerk_repeats_its_request_until_a_server_answers() {
        simulate(0..1, || {
            let network = Network::new();
            let calls = Arc::new(Mutex::new(Vec::new()));
            let mut ends = Vec::new();
            for name in ["S0", "S1", "S2"] {
                let calls = calls.clone();
                let mut handlers = Server::new();
                handlers.on(move |get: Get| {
                    let mut calls = calls.lock();
                    calls.push(get.request);
                    election().require(
                        calls.len() < 100,
                        "the clerk has made 100 calls",
                        "it tries each server, and returns the answer of S1",
                    );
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
            election().expect("the result", value, "a");
            let calls = calls.lock();
            let are_equal = calls.iter().all(|request| *request == calls[0]);
            let case = Case::new(
                "Servers refuse a request, and the clerk sends it again.",
                "Servers cannot recognize a retry with another number, so they may apply a write \
                 twice.",
            );
            case.require(are_equal, format!("the clerk sent {calls:?}"), "all numbers are equal");
        });
    }

    #[test]
    fn step_2_a_put_replaces_the_value_and_an_append_extends_it() {
        let mut store = Store::default();
        let harm = "Clients read a value that their writes do not explain.";
        let case = Case::new("A client reads a key that was never written.", harm);
        case.expect("the value", read(&mut store), "");
        write(&mut store, (1, 1), Action::Append, "a");
        write(&mut store, (1, 2), Action::Append, "b");
        let case = Case::new("A client appends \"a\" to a missing key, and then \"b\".", harm);
        case.expect("the value", read(&mut store), "ab");
        write(&mut store, (1, 3), Action::Put, "c");
        let case = Case::new("A key has the value \"ab\", and a client puts \"c\".", harm);
        case.expect("the value", read(&mut store), "c");
    }

    #[test]
    fn step_3_a_retry_changes_nothing_however_late_it_is() {
        let mut store = Store::default();
        for (request, value) in [((1, 1), "a"), ((1, 1), "a"), ((2, 1), "b"), ((1, 2), "c")] {
            write(&mut store, request, Action::Append, value);
        }
        let case = Case::new(
            "Client 1 appends \"a\" as its request 1, and retries it. Client 2 appends \"b\" as \
             its own request 1. Then client 1 appends \"c\".",
            "Clients see a retried append twice, or never see one that was mistaken for a retry.",
        )
        .shown_by("paper-retried-write", "3A");
        case.expect("the value", read(&mut store), "abc");
        write(&mut store, (1, 1), Action::Append, "a");
        let case = Case::new(
            "The value is \"abc\". A late copy of client 1's request 1, which appended \"a\", \
             arrives after its request 2.",
            APPLIED_TWICE,
        );
        case.expect("the value", read(&mut store), "abc");
    }

    #[test]
    fn step_3_a_retried_put_does_not_undo_a_later_write() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Put, "a");
        write(&mut store, (2, 1), Action::Put, "b");
        write(&mut store, (1, 1), Action::Put, "a");
        let case = Case::new(
            "Client 1 puts \"a\", and client 2 puts \"b\". Then a retry of client 1's Put \
             arrives.",
            "An old value comes back, and a write that was reported as done is lost.",
        );
        case.expect("the value", read(&mut store), "b");
    }

    #[test]
    fn step_3_a_retried_get_still_returns_the_value() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Put, "a");
        let request = RequestId { client: ClientId(1), sequence: Sequence(2) };
        let get = Command::Get(Get { request, key: "k".to_owned() });
        store.apply(get.clone());
        let case = Case::new(
            "A key has the value \"a\". The reply to a Get is lost, so the same Get is applied \
             again.",
            "The clerk sees only the second answer, so its caller reads a wrong value.",
        );
        case.expect("the second answer", store.apply(get).as_deref(), Some("a"));
    }
}

mod part_3b {
    use super::*;

    const LOST_WRITES: &str = "A server that restores a snapshot loses the writes that it covers.";

    #[track_caller]
    fn restore(store: &mut Store, snapshot: &[u8]) {
        if let Err(error) = store.restore(snapshot) {
            let case = Case::new(
                "`restore` gets the bytes that `snapshot` has returned.",
                "No server can restart from a snapshot, or catch up with one.",
            );
            case.fail(format!("it fails: {error}"), "it decodes the type that `snapshot` encodes");
        }
    }

    #[test]
    fn step_1_a_snapshot_contains_the_values() {
        let [one, other] = ["a", "b"].map(|value| {
            let mut store = Store::default();
            write(&mut store, (1, 1), Action::Put, value);
            store.snapshot()
        });
        let case =
            Case::new("A key has the value \"a\" in one store, and \"b\" in another.", LOST_WRITES);
        case.require(one != other, "their snapshots are equal", "their snapshots differ");
    }

    #[test]
    fn step_1_a_snapshot_contains_the_record_of_requests() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Put, "a");
        let before = store.snapshot();
        write(&mut store, (1, 2), Action::Put, "a");
        let case = Case::new(
            "A store takes a snapshot, applies a Put of the same value, and takes another.",
            APPLIED_TWICE,
        )
        .shown_by("lesson-retry-after-snapshot", "3B");
        let expected = "they differ, because only the second says that this request is done";
        case.require(before != store.snapshot(), "the snapshots are equal", expected);
    }

    #[test]
    fn step_2_a_restored_store_has_the_values_and_recognizes_retries() {
        let mut store = Store::default();
        let mut restored = Store::default();
        write(&mut store, (1, 1), Action::Append, "a");
        restore(&mut restored, &store.snapshot());
        let case =
            Case::new("An empty store restores a snapshot with the value \"a\".", LOST_WRITES);
        case.expect("the value", read(&mut restored), "a");
        write(&mut restored, (1, 1), Action::Append, "a");
        let case = Case::new(
            "A store restores a snapshot from after an append of \"a\". Then it gets a retry of \
             that append.",
            APPLIED_TWICE,
        )
        .shown_by("lesson-retry-after-snapshot", "3B");
        case.expect("the value", read(&mut restored), "a");
    }

    #[test]
    fn step_2_nothing_remains_of_the_state_before_a_restore() {
        let mut store = Store::default();
        write(&mut store, (1, 1), Action::Append, "a");
        let mut lagging = Store::default();
        write(&mut lagging, (1, 1), Action::Append, "a");
        write(&mut store, (1, 2), Action::Append, "b");
        restore(&mut lagging, &store.snapshot());
        write(&mut lagging, (1, 2), Action::Append, "b");
        let case = Case::new(
            "Requests 1 and 2 append \"a\" and \"b\". A store applies request 1, restores a \
             snapshot from after request 2, and gets request 2 again.",
            "A follower that keeps its old values or its old record of requests differs from the \
             other servers.",
        );
        case.expect("the value", read(&mut lagging), "ab");
    }
}
