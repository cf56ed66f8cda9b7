//! Starts a service in the test's process or in a process of its own (`MODE=process`). Such a
//! process answers calls from the test.

use crate::client::{Clerk, Operation};
use crate::cluster::Shared;
use crate::links::{MakeEnd, make_end};
use harness::process::{Host, Hosted};
use harness::{Boot, HostRole, ServerGroup, Service, serve_state};
use labdisk::Persister;
use labrpc::{ClientEnd, Rpc, Server};
use labrt::sync::Mutex;
use labrt::thread::for_server;
use std::sync::Arc;
use trace::{Incarnation, Party, ShardRecorder, Stream};

/// The group and the cluster of a server that runs in the test's process.
type GroupAndCluster<'c> = (&'c ServerGroup, &'c Arc<Shared>);

/// Everything that a server gets when it starts.
pub struct Start<'c> {
    pub me: usize,
    /// An end to each server of the group, including this one.
    pub peers: Vec<ClientEnd>,
    pub persister: Arc<Persister>,
    /// The incarnation, with the server's number in the events.
    incarnation: Incarnation,
    stream: Stream,
    group_and_cluster: Option<GroupAndCluster<'c>>,
}

impl<'c> Start<'c> {
    pub(crate) fn new(
        boot: Boot,
        stream: Stream,
        group_and_cluster: Option<GroupAndCluster<'c>>,
    ) -> Self {
        let Boot { me, peers, persister, incarnation } = boot;
        Start { me, peers, persister, incarnation, stream, group_and_cluster }
    }
}

impl Start<'_> {
    /// Creates an end to each server of another group, in order. The ends stay enabled until this
    /// server is shut down.
    ///
    /// # Panics
    /// If no group has this name.
    #[track_caller]
    pub fn ends_to(&self, group: &str) -> Vec<ClientEnd> {
        self.group_and_cluster().0.make_ends_to_group(self.me, group)
    }

    /// Returns a function that creates ends to any server by its name. The ends stay enabled when
    /// this server is shut down, because its remaining threads may still send messages.
    pub fn make_end(&self) -> MakeEnd {
        make_end(self.group_and_cluster().1, Party::Server(self.incarnation))
    }

    /// Returns a recorder for what this server does with its shards. The rules check what it
    /// records.
    pub fn shard_recorder(&self) -> ShardRecorder {
        ShardRecorder::new(self.stream.clone(), self.incarnation)
    }

    /// Returns the stream of events, and this server as the events name it.
    pub fn events(&self) -> (Stream, Incarnation) {
        (self.stream.clone(), self.incarnation)
    }

    fn group_and_cluster(&self) -> GroupAndCluster<'_> {
        self.group_and_cluster.expect("a server in its own process can reach only its own group")
    }
}

/// The call to a [`Clerk`] in another process.
impl Rpc for Operation {
    const NAME: &'static str = "Test.Operation";
    /// The value that was read, or empty for a write.
    type Reply = String;
}

/// If this process was started as a server or a client of the test, runs that server or client and
/// never returns. A scenario must call this where it would start its servers. `launch` creates the
/// student's server, and `make_clerk` the student's clerk.
pub fn host<S: Service, C: Clerk>(
    launch: impl Fn(Start<'_>) -> S,
    make_clerk: impl FnOnce(Vec<ClientEnd>) -> C,
) {
    let Some(host) = Host::present() else { return };
    let (mut kit, mut students) = (Server::new(), Server::new());
    match host.role() {
        HostRole::Client(ends) => {
            let clerk = Mutex::internal(make_clerk(ends));
            kit.on(move |operation: Operation| clerk.lock().perform(&operation));
        }
        HostRole::Server(boot) => {
            let start = Start::new(boot, host.stream(), None);
            let service = Arc::new(for_server(host.name(), || launch(start)));
            service.serve(&mut students);
            serve_state(&mut kit, &service);
        }
    }
    host.serve(kit, students)
}

/// The clerk of a client that has its own process.
impl Clerk for Hosted {
    fn perform(&mut self, operation: &Operation) -> String {
        match self.kit().call(operation) {
            Some(value) => value,
            // Either the process is gone, which fails the test, or the test is over.
            None => harness::checks::leave(),
        }
    }
}
