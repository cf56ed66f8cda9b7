//! Gives commands to the cluster, and checks what the servers agree on and how much they keep.

use crate::cluster::Cluster;
use crate::node;
use crate::value::Value;
use harness::checks::{Suspect, stop_if_failed};
use harness::{CheckFailure, RunningServer, failure, step};
use labrt::time::{Duration, Instant};
use labrt::{thread, world};
use raft::{Index, ServerId, Term};
use trace::EventKind;

/// How long [`Cluster::agree_on`] keeps trying in total. That is enough for several elections.
pub(crate) const AGREEMENT_LIMIT: Duration = Duration::from_secs(10);

/// How long [`Cluster::agree_on`] waits for a command that a leader has accepted.
const COMMIT_LIMIT: Duration = Duration::from_secs(2);

/// How often [`Cluster::agree_on`] checks whether enough servers have applied the command.
const COMMIT_POLL: Duration = Duration::from_millis(20);

/// The pause before the next round if no server accepted the command.
const LEADER_POLL: Duration = Duration::from_millis(50);

/// How many times [`Cluster::wait_for`] checks. The pauses double up to about a second, so that is
/// about 30 seconds.
const WAIT_ROUNDS: usize = 30;

/// Whether to give a command again if a leader has accepted it but it is not committed in time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Retry {
    /// Give the command to one leader only.
    No,
    /// Give the command again. The leader may have changed in the meantime, so the command may be
    /// appended more than once.
    Yes,
}

/// Like [`Retry`], with one more choice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Repeat {
    Never,
    /// Only if the server that accepted the command no longer leads that term. A leader that stays
    /// must bring an entry of its own term to every server, without the help of later commands.
    ToNewLeader,
    Always,
}

impl Cluster {
    /// Gives the command to the leader, and waits until `servers` servers have applied it at the
    /// index that the leader returned. Returns the index.
    #[track_caller]
    pub fn agree_on(&self, value: impl Into<Value>, servers: usize, retry: Retry) -> Index {
        let repeat = if retry == Retry::Yes { Repeat::Always } else { Repeat::Never };
        self.agree_within(value.into(), servers, repeat, AGREEMENT_LIMIT)
    }

    /// Like [`Cluster::agree_on`], but keeps trying for `limit`.
    #[track_caller]
    pub(crate) fn agree_within(
        &self,
        value: Value,
        servers: usize,
        repeat: Repeat,
        limit: Duration,
    ) -> Index {
        step!(AwaitAgreement, "agree on {value} among {servers} servers");
        let (began, since) = (Instant::now(), world::elapsed());
        let (mut next, mut accepted) = (ServerId(0), None);
        while began.elapsed() < limit {
            stop_if_failed();
            let is_pending = |(_, term): &(Index, Term)| {
                repeat == Repeat::ToNewLeader && self.led_by(next) == Some(*term)
            };
            accepted =
                accepted.filter(is_pending).or_else(|| self.start_anywhere(&value, &mut next));
            let Some((index, _)) = accepted else {
                thread::sleep(LEADER_POLL);
                continue;
            };
            if self.is_applied_in_time(index, &value, servers) {
                step!(Agreed, "agreed on {value} at index {index}");
                return index;
            }
            if repeat == Repeat::Never {
                self.fail_since(
                    since,
                    self.no_agreement_failure(&value, servers, COMMIT_LIMIT, Some(index)),
                );
            }
        }
        self.fail_since(since, self.no_agreement_failure(&value, servers, limit, None))
    }

    /// Asks the connected servers in turn until one accepts the command. Server 1 comes first, as
    /// in the course. `next` is where the last round stopped.
    #[track_caller]
    fn start_anywhere(&self, value: &Value, next: &mut ServerId) -> Option<(Index, Term)> {
        for _ in self.servers() {
            *next = self.after(*next, 1);
            if self.is_connected(*next)
                && let Some(accepted) = self.start_command(*next, value)
            {
                return Some(accepted);
            }
        }
        None
    }

    /// Waits until enough servers have applied the value at the index. If another value was applied
    /// there, this function still waits for the whole time, as in the course.
    fn is_applied_in_time(&self, index: Index, value: &Value, servers: usize) -> bool {
        let began = Instant::now();
        while began.elapsed() < COMMIT_LIMIT {
            let (count, applied) = self.applied_at(index);
            if count > 0 && count >= servers && applied.as_ref() == Some(value) {
                return true;
            }
            thread::sleep(COMMIT_POLL);
            stop_if_failed();
        }
        false
    }

    /// Gives the command to this server. Returns its index and term if the server claims to lead.
    #[track_caller]
    pub fn start_command(&self, server: ServerId, value: &Value) -> Option<(Index, Term)> {
        self.submit_with(server, value, |raft| node::start(raft, labgob::encode(value)))
    }

    /// Gives `value` to this server by calling `start`, which returns index and term if the server
    /// accepts it.
    ///
    /// Also checks the answer. The server must be the only leader of the term that it returns, and
    /// must not put two commands at one index in that term. Only a leader of an old term may return
    /// an index that has already been applied.
    #[track_caller]
    pub(crate) fn submit_with(
        &self,
        server: ServerId,
        value: &Value,
        start: impl FnOnce(&RunningServer) -> Option<(Index, Term)>,
    ) -> Option<(Index, Term)> {
        let (raft, life) = self.group.running_with_life(server.0)?;
        let highest = {
            let mut commands = self.services.commands.lock();
            commands.ask(value.clone());
            commands.highest()
        };
        let (index, term) = thread::for_server(server.to_string(), || start(&raft))?;
        step!("{server}, leader of term {term}, took {value} at index {index}");
        let result = {
            let mut commands = self.services.commands.lock();
            if life.is_over() {
                // The server has crashed in the meantime, at a reply or a save, and may have saved
                // the command.
                commands.may_be_at(index.0, term.0, value.clone());
                return None;
            }
            let leads = self.group.note_leader(server.0, term.0);
            leads.and(commands.place(server.0, index.0, term.0, value.clone()))
        };
        self.testbed().check(result);
        let incarnation = life.on_network().incarnation();
        self.record(EventKind::Took { server: incarnation, index: index.0, term: term.0 });
        if index.0 <= highest {
            self.check_out_of_date(Suspect { server: server.0, term: term.0, index: index.0 });
        }
        Some((index, term))
    }

    /// Checks that a leader was out of date if it put a command at an index that had already been
    /// applied. By now, a later term has begun, in which the applied command was committed. The
    /// leader of that term has sent requests in it, even if it has crashed since.
    #[track_caller]
    fn check_out_of_date(&self, suspect: Suspect) {
        let Some(latest) = self.testbed().events().latest_term() else { return };
        let checked = self.services.commands.lock().check_appended(suspect, latest);
        let disk = self.group.disk_at_restart(suspect.server);
        self.testbed().check(checked.map_err(|violation| violation.and(&disk)));
        stop_if_failed();
    }

    /// The number of servers, up or down, that have applied the index in their current
    /// incarnations, and the value that they applied.
    pub fn applied_at(&self, index: Index) -> (usize, Option<Value>) {
        let commands = self.services.commands.lock();
        match commands.count(index.0) {
            0 => (0, None),
            count => (count, commands.value(index.0).cloned()),
        }
    }

    /// Checks that no server has applied anything at the index.
    #[track_caller]
    pub fn check_nothing_applied_at(&self, index: Index, why: &str) {
        step!("check that nothing is applied at index {index}: {why}");
        let (count, value) = self.applied_at(index);
        if let Some(value) = value {
            self.fail(failure!(
                AppliedWithoutMajority,
                "{count} servers applied {value} at index {index}, although {why}"
            ));
        }
    }

    /// Checks that every server's Raft state, without its snapshot, is smaller than `limit` bytes.
    #[track_caller]
    pub fn check_raft_state(&self, limit: usize) {
        let sizes = self.group.disk_sizes().into_iter().map(|(state, _)| state).enumerate();
        let Some((server, size)) = sizes.max_by_key(|(_, size)| *size) else { return };
        self.ensure(size < limit, || {
            failure!(
                LogTooLong,
                "S{server}'s Raft state is {size} bytes (limit {limit}); is the log discarded up \
                 to the last index of each snapshot?"
            )
            .with_source("7")
        });
    }

    /// Waits until `servers` servers have applied the index, and returns the value. Returns `None`
    /// if `term` is given and a server moves on to a later term in the meantime: then the scenario
    /// has to start over.
    #[track_caller]
    pub fn wait_for(&self, index: Index, servers: usize, term: Option<Term>) -> Option<Value> {
        step!("wait until {servers} servers have applied index {index}");
        let since = world::elapsed();
        let mut pause = Duration::from_millis(10);
        let mut waited = Duration::ZERO;
        for _ in 0..WAIT_ROUNDS {
            if self.applied_at(index).0 >= servers {
                break;
            }
            thread::sleep(pause);
            waited += pause;
            stop_if_failed();
            if pause < Duration::from_secs(1) {
                pause *= 2;
            }
            if term.is_some_and(|term| self.has_later_term(term)) {
                return None;
            }
        }
        match self.applied_at(index) {
            (count, Some(value)) if count >= servers => Some(value),
            (count, _) => {
                let what = failure!(
                    NotApplied,
                    "only {count} of the {servers} servers that should apply index {index} did"
                );
                self.fail_since(since, what.at_index(index.0).after_waiting(waited))
            }
        }
    }

    fn has_later_term(&self, term: Term) -> bool {
        self.servers().any(|server| self.term_of(server).is_some_and(|now| now.0 > term.0))
    }

    fn no_agreement_failure(
        &self,
        value: &Value,
        servers: usize,
        limit: Duration,
        index: Option<Index>,
    ) -> CheckFailure {
        let seconds = limit.as_secs();
        let wanted = failure!(
            NoAgreement,
            "no agreement on {value} within {seconds} s among {servers} servers"
        );
        let wanted = wanted.after_waiting(limit);
        let Some(index) = index else { return wanted };
        let details = match self.applied_at(index) {
            (_, Some(other)) if other != *value => {
                format!("`start` returned index {index}, but {other} was applied there")
            }
            (count, _) => {
                format!("applied by {count} of {} at index {index}", self.size())
            }
        };
        wanted.with_details(&details).at_index(index.0)
    }
}
