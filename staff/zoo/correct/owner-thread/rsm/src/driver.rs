//! The thread between Raft and the state machine.
//!
//! Commands carry no identity. A leader never replaces its own entries, so as long as this server
//! leads the term in which it took a command, the entry at that index is that command.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use crossbeam_channel::{Receiver, select};
use labdisk::Persister;
use raft::{ApplyMsg, Index, Raft, Term};

use crate::StateMachine;

/// How often an idle driver checks whether its server still leads.
const LEADER_CHECK: Duration = Duration::from_millis(100);

/// An encoded command. Dropping `answer_to` tells its submitter to give up.
pub struct Submission<A> {
    pub command: Vec<u8>,
    pub answer_to: mpsc::Sender<A>,
}

pub struct Driver<M: StateMachine> {
    raft: Raft,
    machine: Arc<Mutex<M>>,
    persister: Arc<Persister>,
    max_raft_state: Option<usize>,
    /// The submitters that wait, by the index of their command.
    waiting: HashMap<Index, mpsc::Sender<M::Answer>>,
    /// The term in which Raft took all the commands in `waiting`.
    term: Term,
}

impl<M: StateMachine> Driver<M> {
    pub fn new(
        raft: Raft,
        machine: Arc<Mutex<M>>,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> Driver<M> {
        Driver { raft, machine, persister, max_raft_state, waiting: HashMap::new(), term: Term(0) }
    }

    /// Works until Raft closes `committed`, or no handle is left that could submit.
    pub fn run(
        mut self,
        committed: &Receiver<ApplyMsg>,
        submitted: &Receiver<Submission<M::Answer>>,
    ) {
        loop {
            select! {
                recv(committed) -> message => {
                    let Ok(first) = message else { return };
                    self.apply_batch(first, committed);
                }
                recv(submitted) -> submission => {
                    let Ok(submission) = submission else { return };
                    self.start(submission);
                }
                default(LEADER_CHECK) => {}
            }
            self.dismiss_if_deposed();
        }
    }

    fn start(&mut self, submission: Submission<M::Answer>) {
        let Some((index, term)) = self.raft.start(submission.command) else { return };
        if term != self.term {
            self.waiting.clear();
            self.term = term;
        }
        self.waiting.insert(index, submission.answer_to);
    }

    fn dismiss_if_deposed(&mut self) {
        if !self.waiting.is_empty() && self.raft.state() != (self.term, true) {
            self.waiting.clear();
        }
    }

    /// Applies `first` and the messages that are already behind it, and then takes at most one
    /// snapshot.
    fn apply_batch(&mut self, first: ApplyMsg, committed: &Receiver<ApplyMsg>) {
        let mut index = self.apply(first);
        for message in committed.try_iter().take(committed.len()) {
            index = self.apply(message);
        }
        if self.max_raft_state.is_some_and(|max| self.persister.state_size() > max) {
            let snapshot = self.machine.lock().unwrap().snapshot();
            self.raft.snapshot(index, snapshot);
        }
    }

    /// Applies the message, and returns its index.
    fn apply(&mut self, message: ApplyMsg) -> Index {
        self.dismiss_if_deposed();
        let mut machine = self.machine.lock().unwrap();
        match message {
            ApplyMsg::Command { index, command } => {
                let answer = machine.apply(labgob::decode(&command).expect("a command is damaged"));
                if let Some(submitter) = self.waiting.remove(&index) {
                    let _ = submitter.send(answer);
                }
                index
            }
            ApplyMsg::Snapshot { index, snapshot } => {
                machine.restore(&snapshot).expect("a leader's snapshot is damaged");
                index
            }
        }
    }
}
