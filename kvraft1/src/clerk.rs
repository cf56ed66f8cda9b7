//! The client's side: a clerk asks the servers until one of them answers.

use std::thread;
use std::time::Duration;

use kvsrv1::KvClerk;
use kvsrv1::message::{Get, GetAnswer, Put, PutAnswer};
use labrpc::ClientEnd;

use crate::group::Group;
use crate::message::{Answer, Request};

// FROM 4B
/// The pause when no server was the leader. An election takes some hundred milliseconds.
const PAUSE: Duration = Duration::from_millis(20);

/// Reads and writes keys for one client, one request at a time. To all clerks together, the service
/// looks like the single server of Lab 2.
#[derive(Debug)]
pub struct Clerk {
    group: Group,
}

impl Clerk {
    /// Creates a clerk that uses these servers.
    #[must_use]
    pub fn new(servers: Vec<ClientEnd>) -> Clerk {
        Clerk { group: Group::new(servers) }
    }

    /// Returns the answer to a request, and whether an earlier attempt is in doubt.
    fn ask(&mut self, request: &Request) -> (Answer, bool) {
        // TASK 4B: repeat `Group::ask` until a server answers, with a short pause after each round
        let mut is_in_doubt = false;
        loop {
            if let Some(answer) = self.group.ask(request, &mut is_in_doubt) {
                return (answer, is_in_doubt);
            }
            thread::sleep(PAUSE);
        }
    }
}

impl KvClerk for Clerk {
    fn get(&mut self, key: &str) -> GetAnswer {
        let (answer, _) = self.ask(&Request::Get(Get { key: key.to_owned() }));
        let Answer::Get(answer) = answer else { panic!("a get got the answer {answer:?}") };
        answer
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer {
        let put = Put { key: key.to_owned(), value: value.to_owned(), version };
        let (answer, is_in_doubt) = self.ask(&Request::Put(put));
        let Answer::Put(answer) = answer else { panic!("a put got the answer {answer:?}") };
        answer.map_err(|error| error.for_caller(is_in_doubt))
    }
}
