//! Closing a connection drops the servers that it offers, even if other handles to it remain.

use super::*;
use crate::Rpc;
use serde::{Deserialize, Serialize};
use std::os::unix::net::UnixStream;

#[derive(Serialize, Deserialize)]
struct Nothing;

impl Rpc for Nothing {
    const NAME: &'static str = "Test.Nothing";
    type Reply = ();
}

#[test]
fn a_closed_connection_drops_its_offers_though_handles_are_left() {
    let (here, _there) = UnixStream::pair().unwrap();
    let (owned, mut server) = (Arc::new(()), Server::new());
    let kept = owned.clone();
    server.on(move |Nothing| drop(kept.clone()));
    let remote = Remote::begin(here, vec![server], ()).unwrap();
    assert_eq!(Arc::strong_count(&owned), 2);
    remote.close();
    assert_eq!(Arc::strong_count(&owned), 1);
}

/// A request whose reply is the number that it carries. Only 1 is a denial.
#[derive(Serialize, Deserialize)]
struct Refuse(u8);

impl Rpc for Refuse {
    const NAME: &'static str = "Test.Refuse";
    type Reply = u8;

    fn reply_fact(_: &u8) -> Option<Fact> {
        Some(Fact::Appended { term: 1, matched: false })
    }

    fn denies_previous_entry(reply: &u8) -> bool {
        *reply == 1
    }
}

#[test]
fn a_denial_crosses_the_connection_and_leaves_the_reply_whole() {
    let (here, there) = UnixStream::pair().unwrap();
    let mut server = Server::new();
    server.on(|Refuse(reason)| reason);
    let _there = Remote::begin(there, vec![server], ()).unwrap();
    let here = Remote::begin(here, vec![], ()).unwrap();
    for reason in 0..3 {
        let bytes = labgob::encode(&Refuse(reason));
        let request = Request { rpc: Refuse::NAME.into(), bytes, fact: None };
        let handled = here.server(0).handle_request(request).unwrap().unwrap();
        assert_eq!((handled.answer.reply, handled.denies), (labgob::encode(&reason), reason == 1));
        assert_eq!(here.end(0).call(&Refuse(reason)), Some(reason));
    }
}
