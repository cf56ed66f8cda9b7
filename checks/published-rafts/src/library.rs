//! The operations that the adapter needs from a library, and the choice of the library.

mod raft_rs;
mod raftbare;

use std::env;
use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;

use crate::message::Message;
use crate::store::Store;

pub const TICK: Duration = Duration::from_millis(20);
const HEARTBEAT_TICKS: usize = 5;
const ELECTION_TICKS: Range<usize> = 20..40;

/// One server's instance of a library. A method that returns messages has updated the store, and
/// the caller must save the store before it sends them.
pub trait Library: Send {
    fn tick(&mut self) -> Vec<Message>;

    fn receive(&mut self, message: Message) -> Vec<Message>;

    /// Appends a command. The server must be the leader.
    fn propose(&mut self, command: Bytes) -> Vec<Message>;

    /// Reports the end of a call that carried a snapshot.
    fn report_snapshot(&mut self, _to: usize, _has_arrived: bool) {}

    fn is_leader(&self) -> bool;

    fn commit_index(&self) -> u64;

    fn store(&mut self) -> &mut Store;
}

pub fn start(me: usize, servers: usize, store: Store) -> Box<dyn Library> {
    match env::var("PUBLISHED_RAFT").unwrap_or_default().as_str() {
        "raft-rs" => Box::new(raft_rs::RaftRs::new(me, servers, store)),
        "raftbare" => Box::new(raftbare::Raftbare::new(me, servers, store)),
        other => panic!("unknown library {other:?}; set PUBLISHED_RAFT to raft-rs or raftbare"),
    }
}
