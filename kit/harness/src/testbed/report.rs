//! Fails a test. The report has one line that says what failed, and then a line per server.

use super::group::GroupState;
use super::{ServerGroup, Testbed};
use crate::{BrokenInvariant, CheckFailure};
use course::SortedMap;
use labrt::channel::unbounded;
use labrt::time::{Duration, Instant};
use labrt::{thread, world};
use std::fmt::Write;

/// How long a report waits for the services' status lines. The cause of the failure may be a lock
/// that is never released.
const STATUS_TIMEOUT: Duration = Duration::from_millis(50);

/// The services' status lines, by the servers' numbers in the events.
type Statuses = SortedMap<usize, String>;

impl Testbed {
    /// Fails the test. The calling thread goes on, because others may be waiting for it. Any thread
    /// may call this, even a student's: it does not block.
    #[track_caller]
    pub fn report(&self, failure: impl Into<CheckFailure>) {
        self.report_with(failure.into(), &Statuses::new());
    }

    /// Like [`Testbed::report`], but first waits briefly for each service's own status line.
    #[track_caller]
    pub fn report_with_statuses(&self, failure: impl Into<CheckFailure>) {
        self.report_with(failure.into(), &self.statuses());
    }

    /// Fails the test if a property does not hold. Returns whether it holds.
    #[track_caller]
    pub fn check(&self, result: Result<(), impl Into<CheckFailure>>) -> bool {
        let Err(failure) = result else { return true };
        self.report(failure);
        false
    }

    /// Like [`Testbed::check`], for a text that calls the servers of a group `S0`, `S1` and so on.
    #[track_caller]
    pub(super) fn check_in(&self, group: &GroupState, result: Result<(), BrokenInvariant>) {
        self.check(
            result.map_err(|it| BrokenInvariant { what: group.group.with_names(&it.what), ..it }),
        );
    }

    /// Adds the likely cause to a failed check, if the rules know one.
    #[track_caller]
    fn report_with(&self, mut failure: CheckFailure, statuses: &Statuses) {
        if !failure.names_a_rule()
            && let Some(suspect) = self.events.suspected_invariant()
        {
            failure = failure.with_suspect(suspect);
        }
        let leaders = self.groups.iter().flat_map(|group| group.leader_statuses(statuses));
        let servers: String = self.groups.iter().map(|group| group.summary(statuses)).collect();
        self.events
            .fail(failure.with_leader_statuses(leaders.collect()), servers.trim_end().into());
    }

    /// Collects the status lines of all services that are up and answer in time.
    fn statuses(&self) -> Statuses {
        let (sender, answers) = unbounded();
        for group in &self.groups {
            for server in group.servers() {
                let Some(running) = group.lock().registry.running(server) else { continue };
                let (sender, number) = (sender.clone(), group.number_in_events(server));
                let ask = move || drop(sender.send((number, running.status())));
                let thread =
                    thread::Builder::new().name("status").server(group.server_name(server));
                let _ = thread.observer().spawn(ask);
            }
        }
        drop(sender);
        let deadline = Instant::now() + STATUS_TIMEOUT;
        let next = || answers.recv_timeout(deadline.saturating_duration_since(Instant::now())).ok();
        std::iter::from_fn(next).filter_map(|(server, status)| Some((server, status?))).collect()
    }
}

impl ServerGroup {
    /// Describes what has made no progress since this time, according to the connected servers.
    pub fn standstill(&self, since: Duration) -> String {
        let roster = self.lock();
        let is_reached = |it: &usize| roster.slots[*it].is_connected && roster.registry.is_up(*it);
        let servers: Vec<usize> = self.servers().filter(is_reached).collect();
        self.state().group.with_names(&roster.progress.standstill(
            &servers,
            since,
            world::elapsed(),
        ))
    }

    /// Describes the server's last restart, if there was one: "S2 restarted at 2.100 s, when its
    /// disk had 412 bytes of state and no snapshot".
    pub fn disk_at_restart(&self, server: usize) -> String {
        let Some((at, (state, snapshot))) = self.lock().slots[server].last_restart else {
            return String::new();
        };
        let snapshot = match snapshot {
            0 => String::from("no snapshot"),
            bytes => format!("a snapshot of {bytes} bytes"),
        };
        let (name, at) = (self.server_name(server), at.as_secs_f64());
        format!(
            "{name} restarted at {at:.3} s, when its disk had {state} bytes of state and {snapshot}"
        )
    }
}

impl GroupState {
    /// Returns the status lines of the leaders' services: `100.1  configuration 1, waits for [4]`.
    fn leader_statuses(&self, statuses: &Statuses) -> Vec<String> {
        let roster = self.lock();
        let status = |server| {
            let status = statuses.get(&self.number_in_events(server))?;
            Some(format!("{}  {status}", self.server_name(server)))
        };
        self.servers()
            .filter(|server| roster.registry.is_leader(*server))
            .filter_map(status)
            .collect()
    }

    /// Describes every server as it last reported. Asking the servers now might hang, because the
    /// cause of the failure may be a lock that is never released.
    fn summary(&self, statuses: &Statuses) -> String {
        let (mut text, roster) = (String::new(), self.lock());
        for (server, slot) in roster.slots.iter().enumerate() {
            let (name, role) = (self.server_name(server), roster.registry.role_and_term(server));
            let link = if slot.is_connected { "connected" } else { "disconnected" };
            let log = match slot.applied_index {
                Some(index) => format!("applied up to index {index}"),
                None => {
                    let (state, snapshot) = roster.disk_sizes(server);
                    format!("{state} bytes of Raft state, {snapshot} of snapshot")
                }
            };
            let _ = writeln!(text, "  {name:<8} {role}, {link}, {log}");
            if let Some(status) = statuses.get(&self.number_in_events(server)) {
                let _ = writeln!(text, "  {:<8} {status}", "");
            }
        }
        text
    }
}
