//! Everything in `raft` that the tests use. If this file compiles, all tests up to 2D compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use labrt::channel::Sender;
use raft::{ApplyMsg, Bytes, Index, Raft, ServerId, Term};
use std::fmt::{Debug, Display};
use std::sync::Arc;

type New = fn(Vec<ClientEnd>, ServerId, Arc<Persister>, Sender<ApplyMsg>) -> Raft;
type Start = fn(&Raft, Vec<u8>) -> Option<(Index, Term)>;
type Snapshot = fn(&Raft, Index, Vec<u8>);

const _: New = Raft::new; // `Raft::new(peers, me, persister, apply)`, with a crossbeam `Sender`.
const _: fn(&Raft) -> Raft = Raft::clone; // A `Raft` is a handle: its clones are the same server.
const _: fn(&Raft, &mut Server) = Raft::serve; // `serve` registers the handlers of its RPCs.
const _: Start = |raft, bytes| raft.start(bytes); // `start` returns index and term, or `None`.
const _: fn(&Raft) -> (Term, bool) = Raft::state; // `state` returns its term, and whether it leads.
const _: Snapshot = |raft, index, bytes| raft.snapshot(index, bytes); // The service has a snapshot.
const _: fn(&Raft) = Raft::kill; // `kill` ends the server.
const _: fn(Raft) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share a `Raft`.
const _: fn(ApplyMsg) -> Box<dyn Send> = |it| Box::new(it); // An `ApplyMsg` is `Send`.

const NAMES: (Index, Term, ServerId) = (Index(1u64), Term(1u64), ServerId(0usize));
const _: fn((Index, Term, ServerId)) -> bool = |it| matches!(it, NAMES); // Derive `PartialEq`.
const _: () = is_printable::<Index>(); // `Index` is `Copy` and `Display`.
const _: () = is_sortable::<Term>(); // `Term` is `Copy`, `Display` and `Ord`.
const _: () = is_sortable::<ServerId>(); // `ServerId` is `Copy`, `Display` and `Ord`.
const _: fn(&ServerId) -> &dyn Debug = |it| it; // `ServerId` is `Debug`.
const _: fn(&Persister) -> Bytes = Persister::snapshot; // `pub use bytes::Bytes;`

const fn is_printable<T: Copy + Display>() {}
const fn is_sortable<T: Copy + Display + Ord>() {}

const _: fn(ApplyMsg) = |message| match message {
    // Additional fields, such as a term, are fine.
    ApplyMsg::Command { index: Index(_), command: Bytes { .. }, .. } => {} // This is committed.
    ApplyMsg::Snapshot { index: Index(_), snapshot: Bytes { .. }, .. } => {} // Continue from this.
};
