//! The servers, each with a journal, the commands that are submitted to them, and the final checks:
//! all servers have the same journal, and every answer was correct.

use crate::journal::{AppliedAt, Journal};
use crate::probe::{ProbeLog, serve_probe};
use crate::witness::Witness;
use clients::{Group, NetworkMode, SOON, Service, Start};
use harness::checks::stop_if_failed;
use harness::{CheckFailure, ScenarioResult, failure};
use labrpc::Server;
use labrt::channel::{Receiver, unbounded};
use labrt::sync::Mutex;
use labrt::thread::{self, for_server, sleep};
use labrt::time::{Duration, Instant};
use rsm::{Rsm, ServerId};
use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;
use trace::JournalStep;

/// The pause after a leader has left some commands unanswered, and between two checks of a server
/// that has not caught up.
const RETRY_PAUSE: Duration = Duration::from_millis(10);

/// How often the final check submits a command, if its leaders are deposed just as they answer.
const ROUNDS_FOR_LAST_COMMAND: u32 = 3;

/// Servers, each with its own journal. They have the methods of a [`Group`].
pub struct Replicas {
    pub(crate) group: Group,
    pub(crate) probes: Arc<Mutex<ProbeLog>>,
    /// The number of the last command. The first command has number 1.
    pub(crate) last_command: u64,
    /// The commands that were answered, and the position at which each was applied.
    pub(crate) answered: BTreeMap<u64, usize>,
}

pub(crate) struct Replica {
    pub(crate) rsm: Rsm<Journal>,
    me: usize,
    probes: Arc<Mutex<ProbeLog>>,
    witness: Option<Arc<Witness>>,
}

impl Replica {
    fn submit(&self, command: u64) -> Option<AppliedAt> {
        let note = |step| self.witness.iter().for_each(|witness| witness.note(step));
        note(JournalStep::Submitted { command });
        let answer = self.rsm.submit(command);
        note(JournalStep::Returned { command, answer: answer.map(|answer| answer.command) });
        answer
    }
}

impl Service for Replica {
    fn serve(&self, server: &mut Server) {
        self.rsm.serve(server);
        serve_probe(&self.probes, self.me, server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        let (term, leads) = self.rsm.raft().state();
        (term.0, leads)
    }

    fn kill(&self) {
        self.rsm.kill();
    }
}

impl Replicas {
    /// Starts `servers` servers. If `max_raft_state` is given, snapshots keep their Raft state
    /// below that many bytes.
    #[must_use]
    pub fn start(
        servers: usize,
        network_mode: NetworkMode,
        max_raft_state: Option<usize>,
    ) -> Replicas {
        let probes = Arc::new(Mutex::internal(ProbeLog::default()));
        let shared_probes = probes.clone();
        let group = Group::alone(servers, network_mode, move |start| {
            let (stream, server) = start.events();
            let witness = Witness::of(stream, server);
            let Start { me, peers, persister, .. } = start;
            let journal = Journal { commands: Vec::new(), witness: witness.clone() };
            let rsm = Rsm::new(peers, ServerId(me), persister, max_raft_state, journal);
            Replica { rsm, me, probes: shared_probes.clone(), witness }
        });
        Replicas { group, probes, last_command: 0, answered: BTreeMap::new() }
    }

    /// Submits `count` commands to this server, all at the same time.
    #[must_use]
    pub fn submit(&mut self, server: usize, count: usize) -> Submits {
        self.submit_after(server, count, |_| {})
    }

    /// Shuts a server down, and then submits a command to it, as a late handler would.
    pub fn submit_after_shutdown(&mut self, server: usize) -> Submits {
        self.submit_after(server, 1, |replicas| replicas.shut_down(server))
    }

    fn submit_after(
        &mut self,
        server: usize,
        count: usize,
        first: impl FnOnce(&mut Replicas),
    ) -> Submits {
        let (sender, returns) = unbounded();
        let name = self.server_name(server);
        // A server that is down answers nothing. Neither does one that crashes meanwhile, because
        // its answer may rely on a save that never reached the disk.
        let (running, life) = (self.running::<Replica>(server), self.server_group().life(server));
        first(self);
        for _ in 0..count {
            self.last_command += 1;
            let (command, sender, running) = (self.last_command, sender.clone(), running.clone());
            let life = life.clone();
            let submit = move || {
                let answer = running.and_then(|running| running.submit(command));
                // If the test has failed, nobody is listening any more.
                let _ = sender.send((command, answer.filter(|_| !life.is_over())));
            };
            let thread = thread::Builder::new().name("submits");
            let started = for_server(name.as_str(), || thread.spawn(submit));
            started.expect("cannot start a thread for the submit");
        }
        Submits { server: name, count, returned: 0, answered: 0, returns }
    }

    /// Submits commands to the leader among these servers until `count` commands are answered.
    #[track_caller]
    pub fn commit(&mut self, among: &[usize], count: usize) {
        self.commit_within(among, count, SOON);
    }

    /// Like [`Replicas::commit`], but keeps trying for `limit`. Returns the term of the last leader
    /// before it was asked.
    #[track_caller]
    pub(crate) fn commit_within(
        &mut self,
        among: &[usize],
        count: usize,
        limit: Duration,
    ) -> Option<u64> {
        let (began, mut left, mut term) = (Instant::now(), count, None);
        while left > 0 {
            let leader = self.wait_for_leader(among).filter(|_| began.elapsed() < limit);
            let Some(leader) = leader else {
                let seconds = limit.as_secs();
                let failure = failure!(
                    LeaderAnswers,
                    "no leader has answered {left} of {count} submitted commands in {seconds} s"
                );
                self.fail(failure.after_waiting(limit))
            };
            term = self.term_of(leader);
            let submits = self.submit(leader, left);
            left -= submits.all_return(self, limit, "they were submitted");
            sleep(RETRY_PAUSE);
        }
        term
    }

    /// Makes the final checks, for which all servers must be up and connected, and ends the
    /// servers.
    #[track_caller]
    pub fn finish(mut self) -> ScenarioResult {
        self.check_journals();
        self.group.finish()
    }

    /// Ends the servers. No commands may have been submitted to them.
    #[track_caller]
    pub fn end(&self) -> ScenarioResult {
        self.group.finish()
    }

    /// Checks that all servers, which must be up and connected, reach the same journal, and that
    /// the journal contains every command that was answered.
    #[track_caller]
    fn check_journals(&mut self) {
        let servers: Vec<usize> = self.servers().collect();
        let journals = self.await_journals(&servers);
        for (server, journal) in servers.iter().zip(&journals) {
            if let Some((position, [one, other])) = first_difference(&journals[0], journal) {
                let names = [0, *server].map(|server| self.server_name(server));
                self.fail(failure!(
                    SameCommands,
                    "the applied commands differ at position {position}: {} has {one} and {} has \
                     {other}",
                    names[0],
                    names[1]
                ));
            }
        }
        if let Err(problem) = check_answers(&journals[0], &self.answered) {
            self.fail(problem);
        }
    }

    /// Commits a command, and returns the servers' journals once all of them have applied it.
    #[track_caller]
    fn await_journals(&mut self, servers: &[usize]) -> Vec<Journal> {
        let mut rounds = 1..ROUNDS_FOR_LAST_COMMAND;
        loop {
            let term = self.commit_within(servers, 1, SOON);
            let last = self.last_command;
            let journal_of = |server: &usize| self.await_journal_with(*server, last).ok_or(*server);
            let server = match servers.iter().map(journal_of).collect() {
                Ok(journals) => return journals,
                Err(server) => self.server_name(server),
            };
            // If the leader was deposed before the others knew of the commit, the next leader
            // commits the entry only together with a command from its own term (5.4.2).
            let is_deposed = servers.iter().any(|server| self.term_of(*server) > term);
            self.ensure(is_deposed && rounds.next().is_some(), || {
                failure!(
                    EveryCommandApplied,
                    "{server} has not applied command {last} {} s after it was answered",
                    SOON.as_secs()
                )
            });
        }
    }

    fn term_of(&self, server: usize) -> Option<u64> {
        self.server_group().observe(server).map(|it| it.term)
    }

    /// Waits until this server has applied the command, and returns the server's journal.
    #[track_caller]
    fn await_journal_with(&self, server: usize, command: u64) -> Option<Journal> {
        let began = Instant::now();
        while began.elapsed() < SOON {
            stop_if_failed();
            let replica = self.running::<Replica>(server).expect("the server should be up");
            let journal = replica.rsm.look(Journal::clone);
            if journal.commands.contains(&command) {
                return Some(journal);
            }
            sleep(RETRY_PAUSE);
        }
        None
    }
}

impl Deref for Replicas {
    type Target = Group;

    fn deref(&self) -> &Group {
        &self.group
    }
}

/// Commands that were submitted to one server, each on its own thread, as in a service's handlers.
pub struct Submits {
    server: String,
    count: usize,
    /// How many submits have returned, and how many of them with an answer.
    returned: usize,
    answered: usize,
    /// Each command that returns, with its answer.
    returns: Receiver<(u64, Option<AppliedAt>)>,
}

impl Submits {
    /// Checks that no command has been answered so far, because the server can reach no other
    /// server.
    #[track_caller]
    pub fn none_is_answered(&mut self, replicas: &mut Replicas) {
        while let Ok((command, answer)) = self.returns.try_recv() {
            self.record_return(replicas, command, answer);
        }
        let (answered, count, server) = (self.answered, self.count, &self.server);
        replicas.ensure(answered == 0, || {
            failure!(
                MinorityStalls,
                "{server} was disconnected, but answered {answered} of {count} commands"
            )
        });
    }

    /// Checks that all submits return within this time. Returns how many were answered. `what`
    /// completes the failure message: it says what has just happened, such as "they were
    /// submitted".
    #[track_caller]
    pub fn all_return(mut self, replicas: &mut Replicas, within: Duration, what: &str) -> usize {
        let deadline = Instant::now() + within;
        while self.returned < self.count {
            let left = deadline.saturating_duration_since(Instant::now());
            let Ok((command, answer)) = self.returns.recv_timeout(left) else {
                stop_if_failed();
                let (waiting, server) = (self.count - self.returned, &self.server);
                let failure = failure!(
                    SubmitReturns,
                    "{waiting} of {} calls of `submit` on {server} have not returned {} s after \
                     {what}",
                    self.count,
                    within.as_secs()
                );
                replicas.fail(failure.after_waiting(within))
            };
            self.record_return(replicas, command, answer);
        }
        self.answered
    }

    /// Records that a submit has returned.
    #[track_caller]
    fn record_return(&mut self, replicas: &mut Replicas, command: u64, answer: Option<AppliedAt>) {
        self.returned += 1;
        let Some(AppliedAt { command: answered, position }) = answer else { return };
        replicas.ensure(answered == command, || {
            let server = &self.server;
            failure!(
                SubmitOwnAnswer,
                "on {server}, `submit` of command {command} got the answer of command {answered}"
            )
            .with_value(Some(("submitted", command.to_string())))
        });
        self.answered += 1;
        replicas.answered.insert(command, position);
        replicas.count_operation();
    }
}

/// The first position at which two journals differ, and what each journal has there.
fn first_difference(one: &Journal, other: &Journal) -> Option<(usize, [String; 2])> {
    let length = one.commands.len().max(other.commands.len());
    let place = (0..length).find(|place| one.commands.get(*place) != other.commands.get(*place))?;
    let there = [one, other].map(|journal| match journal.commands.get(place) {
        Some(command) => format!("command {command}"),
        None => "nothing".to_owned(),
    });
    Some((place + 1, there))
}

/// Checks that each command was applied at most once, and that each answered command is at the
/// position named in its answer.
fn check_answers(journal: &Journal, answered: &BTreeMap<u64, usize>) -> Result<(), CheckFailure> {
    let mut positions = BTreeMap::new();
    for (command, position) in journal.commands.iter().zip(1..) {
        if let Some(before) = positions.insert(*command, position) {
            return Err(failure!(
                CommandAppliedOnce,
                "command {command} was applied twice, at positions {before} and {position}"
            ));
        }
    }
    for (command, position) in answered {
        let found = match positions.get(command) {
            Some(there) if there == position => continue,
            Some(there) => format!("is at {there}"),
            None => "is on no server".to_owned(),
        };
        return Err(failure!(
            AnsweredIsApplied,
            "command {command} was answered at position {position}, but {found}"
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
