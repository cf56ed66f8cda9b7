//! A request that only one server answers, chosen by the test. It shows which servers
//! `Servers::ask` asks.

use crate::replicas::Replicas;
use harness::failure;
use labrpc::{Rpc, Server};
use labrt::sync::Mutex;
use rsm::Servers;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::mem;
use std::sync::Arc;

/// Asks a server whether it has an answer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Probe;

impl Rpc for Probe {
    const NAME: &'static str = "ProbeLog.Probe";
    /// Whether the server has an answer.
    type Reply = bool;
}

/// Which server answers, and the servers that were asked, in order.
#[derive(Default)]
pub(crate) struct ProbeLog {
    answering: Option<usize>,
    asked: Vec<usize>,
}

pub(crate) fn serve_probe(probes: &Arc<Mutex<ProbeLog>>, me: usize, server: &mut Server) {
    let probes = probes.clone();
    server.on(move |_: Probe| {
        let mut probes = probes.lock();
        probes.asked.push(me);
        probes.answering == Some(me)
    });
}

impl Replicas {
    /// Lets a client ask while this server has an answer, or while no server has one. Checks that
    /// the client first asks the server that `answered_last`, and asks no server twice.
    #[track_caller]
    pub fn check_ask(
        &self,
        servers: &mut Servers,
        answers: Option<usize>,
        answered_last: Option<usize>,
    ) {
        self.probes.lock().answering = answers;
        let answer = servers.ask(&Probe, |has_answer| has_answer.then_some(()));
        let asked = mem::take(&mut self.probes.lock().asked);
        let names = |servers: &[usize]| match servers {
            [] => "nobody".to_owned(),
            _ => servers.iter().map(|it| self.server_name(*it)).collect::<Vec<_>>().join(", "),
        };
        if let Some(last) = answered_last {
            self.ensure(asked.first() == Some(&last), || {
                let (last, asked) = (self.server_name(last), names(&asked));
                failure!(
                    AsksLastLeaderFirst,
                    "the client did not begin with {last}, which had answered last: it asked \
                     {asked}"
                )
            });
        }
        let once = asked.iter().collect::<BTreeSet<_>>().len() == asked.len();
        let expected = match answers {
            Some(server) => asked.last() == Some(&server) && answer.is_some(),
            None => asked.len() == self.size() && answer.is_none(),
        };
        self.ensure(once && expected, || {
            let found = if answer.is_some() { "an answer" } else { "none" };
            failure!(
                AsksEachServerOnce,
                "{} had an answer, but the client asked {} and got {found}",
                names(answers.as_slice()),
                names(&asked)
            )
        });
        self.count_operation();
    }
}
