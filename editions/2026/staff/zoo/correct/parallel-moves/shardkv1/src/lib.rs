//! A sharded key/value service.

#![forbid(unsafe_code)]

mod clerk;
mod controller;
mod message;
mod moves;
mod server;
mod shards;
mod store;

use std::sync::Arc;
use std::time::Duration;

use labrpc::ClientEnd;
use rsm::Servers;

pub use rsm::{Raft, ServerId};

pub use crate::clerk::Clerk;
pub use crate::controller::ShardCtrler;
pub use crate::server::ShardServer;

/// Returns an end to the server with this name. Configurations contain such names.
pub type MakeEnd = Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>;

/// The pause after a round of calls without an answer.
const PAUSE: Duration = Duration::from_millis(40);

fn connect(make_end: &MakeEnd, names: &[String]) -> Servers {
    Servers::new(names.iter().map(|name| make_end(name)).collect())
}
