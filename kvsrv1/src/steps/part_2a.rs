//! The steps of docs/2a-key-value-server.md.

use labrpc::step_test::Case;
use labrpc::{Answer, ClientEnd, Fact, Request, Server, Transport};
use parking_lot::Mutex;

use super::*;
use crate::{Clerk, KvServer};

const NO_WRITE: &str = "A client cannot write a key, although it knows the right version.";
const REFUSED_WRITE: &str = "Clients see the effect of a put that was reported as refused.";
const FALSE_REFUSAL: &str = "The caller believes that nothing was written, and may write twice.";
const NEEDLESS_DOUBT: &str = "The caller does not learn that its put wrote nothing, or why.";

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
        let case = Case::new(
            "The network loses at most 12 calls of a clerk, and the server answers all others.",
            "The client hangs, although the server works.",
        );
        case.require(*calls < 100, "the clerk has made 100 calls", "it returns after a reply");
        if fate == Fate::RequestLost {
            return None;
        }
        let request = Request { rpc: rpc.into(), bytes: request.into(), fact: None };
        let reply = self.server.answer(request).unwrap_or_else(|problem| {
            let case =
                Case::new(format!("A clerk sends {rpc}."), "The client never gets an answer.");
            case.fail(problem, "a handler from `KvServer::serve` replies")
        });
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
    let case = Case::new(
        "A put with version 1 arrives for a key that does not exist.",
        "The client believes that the key existed before its put.",
    );
    case.expect("the answer", early, Err(PutError::NoKey));
    let case = Case::new("A put was refused with `NoKey`, and a get reads its key.", REFUSED_WRITE);
    case.expect("the answer", get(&store, "k"), None);
    let case = Case::new("A put with version 0 arrives for a key that does not exist.", NO_WRITE);
    case.expect("the answer", put(&mut store, "k", "", 0), Ok(()));
    let case = Case::new(
        "The only put so far has created the key \"k\", with an empty value.",
        "Clients read a value or a version that the puts do not explain.",
    );
    case.expect("the answer to a get of \"k\"", get(&store, "k"), found("", 1));
    case.expect("the answer to a get of \"other\"", get(&store, "other"), None);
}

#[test]
fn step_1_a_put_needs_the_version_of_its_key() {
    let mut store = Store::default();
    let case = Case::new("A client puts a missing key with version 0, and then with 1.", NO_WRITE);
    case.expect("the first answer", put(&mut store, "k", "a", 0), Ok(()));
    case.expect("the second answer", put(&mut store, "k", "b", 1), Ok(()));
    for version in [0, 1, 3] {
        let answer = put(&mut store, "k", "c", version);
        let case = Case::new(
            format!("A key has version 2, and a put with version {version} arrives."),
            "Without this refusal, a client overwrites a value that it has never seen.",
        );
        case.expect("the answer", answer, Err(PutError::Version));
    }
    let case =
        Case::new("A key has \"b\" at version 2. Three puts of \"c\" are refused.", REFUSED_WRITE);
    case.expect("the answer to a get", get(&store, "k"), found("b", 2));
}

#[test]
fn step_2_only_a_wrong_version_after_doubt_becomes_maybe() {
    let certain = PutError::Version.for_caller(false);
    let case =
        Case::new("The server answers `Version`, and no attempt is in doubt.", NEEDLESS_DOUBT);
    case.expect("the caller's error", certain, PutError::Version);
    let in_doubt = PutError::Version.for_caller(true);
    let case = Case::new(
        "The server answers `Version`, after an attempt that may have been done.",
        FALSE_REFUSAL,
    )
    .shown_by("lesson-put-lost-reply", "2A");
    case.expect("the caller's error", in_doubt, PutError::Maybe);
    for is_in_doubt in [false, true] {
        let missing = PutError::NoKey.for_caller(is_in_doubt);
        let case = Case::new(
            format!(
                "The server answers `NoKey`, so no attempt was done. `is_in_doubt` is \
                 {is_in_doubt}."
            ),
            NEEDLESS_DOUBT,
        );
        case.expect("the caller's error", missing, PutError::NoKey);
    }
}

#[test]
fn step_3_a_get_is_repeated_until_a_reply_comes() {
    simulate(|| {
        let mut fates = vec![Fate::Answered];
        fates.extend([Fate::RequestLost; 12]);
        let mut clerk = clerk_with(&fates);
        let case =
            Case::new("A clerk puts a missing key with version 0, and nothing is lost.", NO_WRITE);
        case.expect("the result", clerk.put("k", "a", 0), Ok(()));
        let case = Case::new(
            "Only the key \"k\" exists. The network loses the next 12 requests of a clerk.",
            "The caller gets a result that the server never sent.",
        );
        case.expect("the result of get(\"k\")", clerk.get("k"), found("a", 1));
        case.expect("the result of get(\"other\")", clerk.get("other"), None);
    });
}

#[test]
fn step_3_a_put_is_repeated_until_a_reply_comes() {
    simulate(|| {
        let answer = clerk_with(&[Fate::RequestLost; 12]).put("k", "a", 0);
        let case = Case::new(
            "A clerk puts a missing key with version 0. The network loses 12 requests, and \
             delivers the next.",
            "After a lost request, the caller gets an error for a put that can succeed.",
        );
        case.expect("the result", answer, Ok(()));
    });
}

#[test]
fn step_3_doubt_belongs_to_one_put() {
    simulate(|| {
        let mut clerk = clerk_with(&[Fate::ReplyLost]);
        let first = clerk.put("k", "a", 0);
        let situation =
            "A put is done, but its reply is lost. A retry with the same version gets `Version`.";
        let case = if first.is_ok() {
            Case::new(situation, "Two puts with one version can both return `Ok`, but one is lost.")
                .shown_by("lesson-put-lost-update", "2A")
        } else {
            Case::new(situation, FALSE_REFUSAL).shown_by("lesson-put-lost-reply", "2A")
        };
        case.expect("the result", first, Err(PutError::Maybe));
        let second = clerk.put("k", "b", 0);
        let case = Case::new(
            "After a put that returned `Maybe`, the same clerk puts with an old version. This \
             time, nothing is lost.",
            NEEDLESS_DOUBT,
        );
        case.expect("the result", second, Err(PutError::Version));
        let case = Case::new(
            "A clerk has put \"a\" with version 0, and retried after a lost reply. Its next put \
             was refused.",
            "A retry with another version writes again, and may overwrite another client's put.",
        );
        case.expect("the result of a get", clerk.get("k"), found("a", 1));
    });
}
