//! The parts of `rsm` that the tests call. Only their names and types must stay the same, together
//! with the trait `StateMachine`, which `journal.rs` implements.
//!
//! If this file does not compile, a signature has changed in `rsm`: the comment at the end of the
//! marked line says what the tests expect. You may change everything else: fields, files, threads.

use crate::journal::{AppliedAt, Journal};
use crate::probe::Probe;
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId, Servers};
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

const _: fn(Vec<ClientEnd>) -> Servers = Servers::new; // An end to each server.
const _: Ask = Servers::ask; // Asks each server once at most, until one has an answer.
