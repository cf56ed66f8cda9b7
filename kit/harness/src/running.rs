//! A running server, as all clusters use it: in this process, or in a separate process
//! (`MODE=process`).

use crate::checks::Sighting;
use crate::process::Hosted;
use labdisk::Persister;
use labrpc::{Rpc, Server};
use labrt::sim::call_into_server;
use labrt::thread::for_server;
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::ops::Deref;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// A handle to a running server of the student's service.
pub trait Service: Any + Send + Sync {
    /// Registers the handlers for the RPCs of the service and of its Raft.
    fn serve(&self, server: &mut Server);

    fn term_and_role(&self) -> (u64, bool);

    /// Ends the server. Must not block.
    fn kill(&self);

    /// Whether the student's server is told about its end. If not, its threads may go on.
    fn has_kill(&self) -> bool {
        true
    }

    /// A line about the service for failure reports.
    fn status(&self) -> Option<String> {
        None
    }
}

#[derive(Clone)]
pub enum Running<S> {
    Here(S),
    Hosted(Hosted),
}

/// The call that asks a server in another process for its [`Service::term_and_role`].
#[derive(Serialize, Deserialize)]
struct TermAndRole;

impl Rpc for TermAndRole {
    const NAME: &'static str = "Test.TermAndRole";
    type Reply = (u64, bool);
}

/// The call that asks a server in another process for its [`Service::status`].
#[derive(Serialize, Deserialize)]
struct Status;

impl Rpc for Status {
    const NAME: &'static str = "Test.Status";
    type Reply = Option<String>;
}

/// Lets the test ask about the service, which runs in this process.
pub fn serve_state<S>(kit: &mut Server, service: &S)
where
    S: Deref<Target: Service> + Clone + Send + Sync + 'static,
{
    let asked = service.clone();
    kit.on(move |TermAndRole| asked.term_and_role());
    let asked = service.clone();
    kit.on(move |Status| asked.status());
}

impl<S: Deref<Target: Service>> Running<S> {
    /// The term and role that the server reports now, or `None` if the server is gone.
    pub fn look(&self) -> Option<Sighting> {
        let (term, leads) = match self {
            Running::Here(service) => call_into_server(|| service.term_and_role()),
            Running::Hosted(process) => process.kit().call(&TermAndRole)?,
        };
        Some(Sighting { term, leads })
    }

    pub fn status(&self) -> Option<String> {
        match self {
            Running::Here(service) => service.status(),
            Running::Hosted(process) => process.kit().call(&Status)?,
        }
    }

    pub fn handlers(&self) -> Server {
        match self {
            Running::Here(service) => {
                let mut server = Server::new();
                service.serve(&mut server);
                server
            }
            Running::Hosted(process) => process.students(),
        }
    }

    fn kill(&self) {
        match self {
            Running::Here(service) => service.kill(),
            Running::Hosted(process) => process.kill(),
        }
    }

    /// Ends a server that has crashed. Returns the disk, if the server ran in its own process.
    pub fn crash(self, name: String) -> Option<Persister> {
        for_server(name, || self.kill());
        match self {
            Running::Here(_) => None,
            Running::Hosted(process) => Some(process.disk()),
        }
    }

    /// Ends the server at the end of its test. Panics are caught, because the other servers must
    /// still be ended, and because a second panic would abort the process if the test is already
    /// unwinding.
    pub fn end(self, name: String) {
        let kill = move || for_server(name, || self.kill());
        let _ = catch_unwind(AssertUnwindSafe(kill));
    }
}
