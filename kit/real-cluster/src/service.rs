//! What differs between the key/value services of the editions.
//!
//! A handout contains one service, and its manifest lacks the dependencies of the other.

#[cfg(feature = "kvraft")]
mod appends;
#[cfg(feature = "kvraft1")]
mod versions;

use crate::request::{Operation, Outcome, Request};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use raft::{Raft, ServerId};
use std::sync::Arc;

/// The services in this tree. The first one is the default.
pub const ALL: &[&dyn Service] = &[
    #[cfg(feature = "kvraft")]
    &appends::Appends,
    #[cfg(feature = "kvraft1")]
    &versions::Versions,
];

/// Disks, greetings and generated files name every service but this one, because those of earlier
/// releases name none.
pub(crate) const UNNAMED: &str = "kvraft";

/// A student's clerk, which executes one request at a time.
pub type Execute = Box<dyn FnMut(&Request) -> Outcome + Send>;

/// A student's key/value service.
pub trait Service: Sync {
    /// The name of the student's crate.
    fn name(&self) -> &'static str;

    /// Whether a put names a version. Such a service has no append.
    fn has_versions(&self) -> bool;

    /// Starts a server, and registers its handlers.
    fn start(&self, setup: Setup, handlers: &mut Server) -> Replica;

    /// Creates a clerk for these servers.
    fn clerk(&self, servers: Vec<ClientEnd>) -> Execute;

    /// Returns the reason why a history is not known to be linearizable.
    fn problem_in(&self, history: &[Operation]) -> Option<String>;
}

/// The arguments of a student's `KvServer::new`.
pub struct Setup {
    pub peers: Vec<ClientEnd>,
    pub me: ServerId,
    pub disk: Arc<Persister>,
    pub max_log_bytes: Option<usize>,
}

/// A student's running server.
pub struct Replica {
    pub raft: Raft,
    /// Ends the server. It owns the `KvServer`, which may also end when it is dropped.
    pub kill: Box<dyn Fn() + Send + Sync>,
}

/// Returns the service with this name.
///
/// # Errors
/// If this tree lacks it.
pub fn named(name: &str) -> Result<&'static dyn Service, String> {
    ALL.iter().copied().find(|service| service.name() == name).ok_or_else(|| {
        let names: Vec<&str> = ALL.iter().map(|service| service.name()).collect();
        format!(
            "service is {name:?}, but this program contains only {}: correct the name, or use \
             the programs of that service's edition",
            names.join(" and ")
        )
    })
}
