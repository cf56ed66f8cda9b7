//! What a test can ask about the threads of its world.

use std::panic::Location;
use std::sync::Arc;

use crate::sim::guard::foreign_threads;
use crate::thread_info::ThreadInfo;
use crate::wait::{report, threads_of};

/// Describes which threads of the current world are running, and which are waiting: for what, since
/// when and where. Outside a world, this covers all worlds.
#[must_use]
pub fn threads_report() -> String {
    report(ThreadInfo::current().world.as_ref()).to_string()
}

/// A thread that works for a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerThread {
    /// Identifies the thread within its world.
    pub id: u64,
    /// The thread's name, and where it is waiting: `S1/ticker in raft/src/election.rs:34`.
    pub name: String,
    /// How often the thread has begun to wait for something other than a lock or a reply.
    pub rounds: u64,
    /// Is the thread in one of the kit's operations, such as a call? Those end by themselves.
    pub calls: bool,
    /// Is the thread in a wait that only another thread can end?
    pub waits_for_ever: bool,
}

/// A [`ServerThread`], with the parts of its name and the line that spawned it.
#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerThreadDetails {
    pub thread: ServerThread,
    pub server: Arc<str>,
    /// The thread's name without its server.
    pub own_name: String,
    pub waits_at: Option<String>,
    pub spawned_at: Option<&'static Location<'static>>,
}

/// The threads of the current world that work for a server, oldest first, except the test's own.
/// (Those wait for the server's threads. For example, the thread that receives what Raft applies
/// waits until the last handle to that Raft is dropped, and it holds one itself.)
#[must_use]
pub fn server_threads() -> Vec<ServerThread> {
    server_thread_details().into_iter().map(|details| details.thread).collect()
}

/// Like [`server_threads`], with details for a test harness.
#[doc(hidden)]
#[must_use]
pub fn server_thread_details() -> Vec<ServerThreadDetails> {
    let Some(world) = &ThreadInfo::current().world else { return Vec::new() };
    let threads = world.threads();
    let servers = threads.iter().filter(|it| it.server.is_some() && !it.is_test_thread());
    servers.map(|it| it.as_server_thread()).collect()
}

/// Describes what was odd about the threads of the current world, or of all worlds if called
/// outside a world, without failing the test. On the OS, they may have started a thread without
/// labrt (reported if the source line is in one of `these` files), or they may be in an endless
/// loop.
#[must_use]
pub fn oddities(these: impl Fn(&str) -> bool) -> Vec<String> {
    let endless = |info: &Arc<ThreadInfo>| Some(format!("{info} {}", info.endless_loop.get()?));
    let threads = threads_of(ThreadInfo::current().world.as_ref());
    foreign_threads::take_warning(these)
        .into_iter()
        .chain(threads.iter().filter_map(endless))
        .collect()
}
