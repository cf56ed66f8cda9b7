//! A client's connections to the servers of a cluster.

use crate::admin::{Admin, Status, Statuses};
use crate::clerk::Clerk;
use crate::config::Config;
use crate::interceptor::intercept;
use crate::request::{Outcome, Request};
use crate::service::Service;
use labrpc::{ClientEnd, tcp};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use std::sync::Arc;

/// The time limit for a server's status.
const STATUS_TIMEOUT: Duration = Duration::from_secs(1);

/// The connections to all servers of a cluster, in the order of the servers. Any number of clerks
/// may share them.
#[derive(Clone)]
pub struct ClusterClient {
    pub(crate) ends: Vec<ClientEnd>,
    service: &'static dyn Service,
}

impl ClusterClient {
    /// Connects to the servers. If a server is down, connects to it when it starts.
    ///
    /// # Errors
    /// If a file for encryption cannot be used.
    pub fn connect(config: &Config) -> Result<ClusterClient, String> {
        let name = format!("client {:016x}", labrt::rand::entropy());
        let me = config.identity(name)?;
        let ends = config.servers.iter().map(|to| tcp::end(&to.address, &me, to.name()));
        Ok(ClusterClient { ends: ends.collect(), service: config.service() })
    }

    /// Returns a student's clerk, which acts as one client.
    #[must_use]
    pub fn clerk(&self) -> Clerk {
        Clerk::new(self.service, self.ends.clone())
    }

    #[must_use]
    pub fn service(&self) -> &'static dyn Service {
        self.service
    }

    /// Executes a user's request with a new clerk, and waits for the outcome.
    #[must_use]
    pub fn execute(&self, request: &Request) -> Outcome {
        let has_versions = self.service.has_versions();
        if !has_versions && !request.is_write() {
            let value = self.get(request.key());
            return value.map_or(Outcome::NoKey, |value| Outcome::Value { value, version: None });
        }
        let mut clerk = self.clerk();
        if has_versions && request.is_write() {
            // This finds the leader. After a follower's reply, every refusal would be a `Maybe`.
            clerk.get(request.key());
        }
        clerk.execute(request)
    }

    /// Returns the value of the key, or `None` if the key was never written.
    ///
    /// A [`Clerk`] returns an empty value in both cases, but the replies of the service may differ.
    /// So this compares the reply with the one for a key that nobody has written.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<String> {
        let last = Arc::new(Mutex::new(Vec::new()));
        let ends = self.ends.iter().cloned().map(|end| {
            let last = last.clone();
            intercept(end, move |_, call| {
                let answer = call()?;
                last.lock().clone_from(&answer.reply);
                Some(answer)
            })
        });
        let mut clerk = Clerk::new(self.service, ends.collect());
        let value = clerk.get(key);
        if value.is_empty() {
            let reply = last.lock().clone();
            let _ = clerk.get(&format!("nobody's {:016x}", labrt::rand::entropy()));
            if *last.lock() == reply {
                return None;
            }
        }
        Some(value)
    }

    /// Returns the status of a server, or `None` if it does not answer.
    pub(crate) fn status(&self, place: usize) -> Option<Status> {
        self.ends[place].call_within(&Admin::Status, STATUS_TIMEOUT).flatten()
    }

    /// Returns the status of each server, or `None` for a server that does not answer.
    #[must_use]
    pub fn statuses(&self) -> Statuses {
        // All servers are asked at the same time, because one may hang.
        let ask = |end: &ClientEnd| {
            let end = end.clone();
            thread::spawn(move || end.call_within(&Admin::Status, STATUS_TIMEOUT))
        };
        let asked: Vec<_> = self.ends.iter().map(ask).collect();
        asked.into_iter().map(|status| status.join().ok().flatten().flatten()).collect()
    }

    /// Returns the leader among the servers that answer, and its status. If two servers claim to
    /// lead, returns the one with the later term.
    #[must_use]
    pub fn leader(&self) -> Option<(usize, Status)> {
        let statuses = self.statuses().into_iter().enumerate();
        let leads = statuses.filter_map(|(place, status)| Some((place, status?)));
        let leads = leads.filter(|(_, status)| status.leads);
        leads.max_by_key(|(_, status)| status.term)
    }

    /// Disconnects the server `place`, or connects it again. Returns whether the server has
    /// answered.
    #[must_use]
    pub fn set_disconnected(&self, place: usize, cut: bool) -> bool {
        self.ends[place].call(&Admin::Cut(cut)).is_some()
    }
}
