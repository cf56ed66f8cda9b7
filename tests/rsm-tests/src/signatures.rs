//! Everything in `rsm` that the tests use. If this file compiles, all tests of 3R compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use crate::journal::{AppliedAt, Journal};
use crate::probe::Probe;
use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId, Servers, StateMachine};
use std::sync::Arc;

type New = fn(Vec<ClientEnd>, ServerId, Arc<Persister>, Option<usize>, Journal) -> Rsm<Journal>;
type Look = fn(&Rsm<Journal>, fn(&Journal) -> usize) -> usize;
type Ask = fn(&mut Servers, &Probe, fn(bool) -> Option<()>) -> Option<()>;

const _: New = Rsm::new; // `Rsm::new(peers, me, persister, max_raft_state, machine)`.
const _: fn(&Rsm<Journal>) -> Rsm<Journal> = Rsm::clone; // An `Rsm` is a handle on one server.
const _: fn(&Rsm<Journal>, u64) -> Option<AppliedAt> = Rsm::submit; // `None` if it is unknown.
const _: Look = Rsm::look; // Looks at the state as it is on this server.
const _: fn(&Rsm<Journal>, &mut Server) = Rsm::serve; // Registers the handlers of its Raft.
const _: fn(&Rsm<Journal>) -> &Raft = Rsm::raft; // The Raft under the server.
const _: fn(&Rsm<Journal>) = Rsm::kill; // Ends the server and its Raft.
const _: fn(Rsm<Journal>) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(&Raft) -> (u64, bool) = |it| (it.state().0.0, it.state().1); // `pub use raft::Raft;`
const _: fn(usize) -> ServerId = ServerId; // `pub use raft::ServerId;`

const _: fn(Vec<ClientEnd>) -> Servers = Servers::new; // An end to each server.
const _: Ask = Servers::ask; // Asks each server once at most, until one has an answer.

/// The tests bring a state machine of their own, which has exactly these items.
#[allow(dead_code, reason = "it only has to compile")]
struct Machine;

impl StateMachine for Machine {
    type Command = u64;
    type Answer = AppliedAt;

    fn apply(&mut self, _: u64) -> AppliedAt {
        AppliedAt { command: 0, position: 0 }
    }

    fn snapshot(&self) -> Vec<u8> {
        Vec::new()
    }

    fn restore(&mut self, _: &[u8]) -> Result<(), DecodeError> {
        Ok(())
    }
}
