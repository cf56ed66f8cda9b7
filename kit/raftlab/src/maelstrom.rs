//! A node for Maelstrom, Jepsen's workbench. It speaks JSON lines on standard input and output, so
//! that Jepsen's checker can judge a student's Raft. The workload is lin-kv: registers with read,
//! write and compare-and-set.
//!
//! Maelstrom is also the network between the nodes. The messages of their Rafts are Maelstrom
//! messages of type `raftlab`.

mod node;
mod nodes;
mod registers;
mod wire;
pub mod workbench;

pub use node::run;
pub use nodes::kill_all_nodes;
pub use wire::{Body, Message, Payload, code};
