//! The steps of docs/2a-key-value-server.md.

use labrpc::{Answer, ClientEnd, Fact, Request, Server, Transport};
use parking_lot::Mutex;

use super::*;
use crate::{Clerk, KvServer};

/// What happens to one call.
#[derive(Clone, Copy, PartialEq)]
enum Fate {
    Answered,
    RequestLost,
    ReplyLost,
}

/// Carries calls to a server. The first calls have these fates, and the later ones are answered.
struct LossyLink {
    server: Server,
    fates: Vec<Fate>,
    calls: Mutex<usize>,
}

impl Transport for LossyLink {
    fn call(&self, rpc: &'static str, request: &[u8], _: Option<&Fact>) -> Option<Answer> {
        let mut calls = self.calls.lock();
        let fate = self.fates.get(*calls).copied().unwrap_or(Fate::Answered);
        *calls += 1;
        assert!(*calls < 100, "the clerk keeps calling: it must return when it has a reply");
        if fate == Fate::RequestLost {
            return None;
        }
        let request = Request { rpc: rpc.into(), bytes: request.into(), fact: None };
        let reply = self.server.answer(request).expect("the server must handle this RPC");
        reply.filter(|_| fate == Fate::Answered)
    }
}

/// Returns the clerk of an empty server, whose first calls have these fates.
fn clerk_with(fates: &[Fate]) -> Clerk {
    let mut server = Server::new();
    KvServer::new().serve(&mut server);
    Clerk::new(ClientEnd::over(LossyLink { server, fates: fates.into(), calls: Mutex::new(0) }))
}

#[test]
fn step_1_a_missing_key_has_version_0() {
    let mut store = Store::default();
    let early = put(&mut store, "k", "a", 1);
    assert_eq!(early, Err(PutError::NoKey), "only version 0 fits a key that does not exist");
    assert_eq!(get(&store, "k"), None, "a refused put must not create its key");
    assert_eq!(put(&mut store, "k", "", 0), Ok(()), "version 0 must create a key");
    assert_eq!(get(&store, "k"), found("", 1), "one write gives version 1, even with no text");
    assert_eq!(get(&store, "other"), None, "a put must write only its own key");
}

#[test]
fn step_1_a_put_needs_the_version_of_its_key() {
    let mut store = Store::default();
    assert_eq!(put(&mut store, "k", "a", 0), Ok(()), "version 0 must create a key");
    assert_eq!(put(&mut store, "k", "b", 1), Ok(()), "after one write, version 1 must fit");
    for version in [0, 1, 3] {
        let answer = put(&mut store, "k", "c", version);
        assert_eq!(answer, Err(PutError::Version), "the key has version 2, not {version}");
    }
    assert_eq!(get(&store, "k"), found("b", 2), "a refused put must change nothing");
}

#[test]
fn step_2_only_a_wrong_version_after_doubt_becomes_maybe() {
    let certain = PutError::Version.for_caller(false);
    assert_eq!(certain, PutError::Version, "without doubt, nothing was written");
    let in_doubt = PutError::Version.for_caller(true);
    assert_eq!(in_doubt, PutError::Maybe, "the attempt in doubt may have changed the version");
    for is_in_doubt in [false, true] {
        let missing = PutError::NoKey.for_caller(is_in_doubt);
        assert_eq!(missing, PutError::NoKey, "if the key is missing, no attempt was done");
    }
}

#[test]
fn step_3_a_get_is_repeated_until_a_reply_comes() {
    simulate(|| {
        let mut fates = vec![Fate::Answered];
        fates.extend([Fate::RequestLost; 12]);
        let mut clerk = clerk_with(&fates);
        assert_eq!(clerk.put("k", "a", 0), Ok(()), "the clerk must return the server's answer");
        assert_eq!(clerk.get("k"), found("a", 1), "a lost call does not mean a missing key");
        assert_eq!(clerk.get("other"), None, "a reply that says `None` is an answer");
    });
}

#[test]
fn step_3_a_put_is_repeated_until_a_reply_comes() {
    simulate(|| {
        let answer = clerk_with(&[Fate::RequestLost; 12]).put("k", "a", 0);
        assert_eq!(answer, Ok(()), "after 12 lost requests, the 13th attempt must succeed");
    });
}

#[test]
fn step_3_doubt_belongs_to_one_put() {
    simulate(|| {
        let mut clerk = clerk_with(&[Fate::ReplyLost]);
        let first = clerk.put("k", "a", 0);
        assert_eq!(first, Err(PutError::Maybe), "a reply was lost, and the retry met `Version`");
        let second = clerk.put("k", "b", 0);
        assert_eq!(second, Err(PutError::Version), "the next put lost nothing, so it is certain");
        assert_eq!(clerk.get("k"), found("a", 1), "a retry must keep its version");
    });
}
