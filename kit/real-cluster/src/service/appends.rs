//! The service of the default edition: puts and appends, each of which is executed once.

use super::{Execute, Replica, Service, Setup};
use crate::request::{Operation, Outcome, Request};
use kvraft::{Clerk, KvServer};
use labrpc::{ClientEnd, Server};
use linear::Limits;
use linear::kv::{self, Action, History};

pub(super) struct Appends;

impl Service for Appends {
    fn name(&self) -> &'static str {
        "kvraft"
    }

    fn has_versions(&self) -> bool {
        false
    }

    fn start(&self, setup: Setup, handlers: &mut Server) -> Replica {
        let server = KvServer::new(setup.peers, setup.me, setup.disk, setup.max_log_bytes);
        server.serve(handlers);
        Replica { raft: server.raft().clone(), kill: Box::new(move || server.kill()) }
    }

    fn clerk(&self, servers: Vec<ClientEnd>) -> Execute {
        let mut clerk = Clerk::new(servers);
        Box::new(move |request| match request {
            Request::Get { key } => Outcome::Value { value: clerk.get(key), version: None },
            Request::Put { key, value, .. } => {
                clerk.put(key, value);
                Outcome::Done
            }
            Request::Append { key, value } => {
                clerk.append(key, value);
                Outcome::Done
            }
        })
    }

    fn problem_in(&self, operations: &[Operation]) -> Option<String> {
        let mut history = History::new();
        for operation in operations {
            let action = match &operation.request {
                Request::Get { .. } => Action::Get(operation.outcome.value().unwrap_or_default()),
                Request::Put { value, .. } => Action::Put(value),
                Request::Append { value, .. } => Action::Append(value),
            };
            history.record(kv::Operation {
                client: operation.client,
                key: operation.request.key(),
                action,
                call: operation.call,
                returned: Some(operation.returned),
            });
        }
        match history.check(&Limits::default()).verdict {
            linear::Verdict::Ok => None,
            linear::Verdict::Illegal(violation) => Some(violation.to_string()),
            linear::Verdict::Unknown => Some(String::from(
                "the check took too long, so it is unknown whether the history is linearizable",
            )),
        }
    }
}
