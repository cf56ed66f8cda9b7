//! The service of 2026: a put takes effect only if it names the key's version.

use super::{Execute, Replica, Service, Setup};
use crate::request::{Operation, Outcome, Request};
use kvraft1::{Clerk, KvServer};
use kvsrv1::{KvClerk, PutError};
use labrpc::{ClientEnd, Server};
use linear::versioned::{self, Action, Status};

pub(super) struct Versions;

impl Service for Versions {
    fn name(&self) -> &'static str {
        "kvraft1"
    }

    fn has_versions(&self) -> bool {
        true
    }

    fn start(&self, setup: Setup, handlers: &mut Server) -> Replica {
        let server = KvServer::new(setup.peers, setup.me, setup.disk, setup.max_log_bytes);
        server.serve(handlers);
        Replica { raft: server.raft().clone(), kill: Box::new(move || server.kill()) }
    }

    fn clerk(&self, servers: Vec<ClientEnd>) -> Execute {
        let mut clerk = Clerk::new(servers);
        Box::new(move |request| execute(&mut clerk, request))
    }

    fn problem_in(&self, operations: &[Operation]) -> Option<String> {
        let history: Vec<versioned::Operation> = operations.iter().map(for_checker).collect();
        let violation = versioned::check(&history).err()?;
        Some(violation.report(&history).to_string())
    }
}

fn execute(clerk: &mut dyn KvClerk, request: &Request) -> Outcome {
    match request {
        Request::Get { key } => match clerk.get(key) {
            Some((value, version)) => Outcome::Value { value, version: Some(version) },
            None => Outcome::NoKey,
        },
        Request::Put { key, value, version: Some(version) } => {
            match clerk.put(key, value, *version) {
                Ok(()) => Outcome::Done,
                Err(PutError::NoKey) => Outcome::NoKey,
                Err(PutError::Version) => Outcome::OtherVersion,
                Err(PutError::Maybe) => Outcome::Maybe,
                #[allow(unreachable_patterns, reason = "a solution may have further errors")]
                Err(other) => panic!("a put returned {other:?}, which the clerk must handle"),
            }
        }
        _ => unreachable!("a write without a version: {request:?}"),
    }
}

fn for_checker(operation: &Operation) -> versioned::Operation {
    let outcome = &operation.outcome;
    let action = match &operation.request {
        Request::Get { .. } => {
            Action::Get { read: outcome.value().map(|value| (value.to_owned(), outcome.version())) }
        }
        Request::Put { value, version: Some(version), .. } => {
            Action::Put { value: value.clone(), version: *version, status: status_of(outcome) }
        }
        request => unreachable!("a write without a version: {request:?}"),
    };
    versioned::Operation {
        client: operation.client,
        key: operation.request.key().to_owned(),
        action,
        call: operation.call,
        returned: Some(operation.returned),
    }
}

fn status_of(outcome: &Outcome) -> Status {
    match outcome {
        Outcome::Done => Status::Ok,
        Outcome::NoKey => Status::NoKey,
        Outcome::OtherVersion => Status::Version,
        Outcome::Maybe => Status::Maybe,
        Outcome::Value { .. } => unreachable!("a put returned a value"),
    }
}

#[test]
fn a_put_may_be_missing_unless_it_was_acknowledged() {
    let operation = |second, request, outcome| {
        let time = std::time::Duration::from_secs(second);
        Operation { client: 0, request, outcome, call: time, returned: time }
    };
    let put = Request::Put { key: "x".into(), value: "a".into(), version: Some(0) };
    let written = Outcome::Value { value: "a".into(), version: Some(1) };
    for (said, read, is_legal) in [
        (Outcome::Done, written.clone(), true),
        (Outcome::Done, Outcome::NoKey, false),
        (Outcome::Maybe, written.clone(), true),
        (Outcome::Maybe, Outcome::NoKey, true),
        (Outcome::OtherVersion, written, false),
    ] {
        let history = [operation(1, put.clone(), said), operation(2, Request::get("x"), read)];
        assert_eq!(Versions.problem_in(&history).is_none(), is_legal, "{history:?}");
    }
}
