//! A killed leader no longer leads. A solution may pass the kill on to its own threads, so the test
//! first waits until the others have agreed without it, and a while longer.

use super::{agree, agree_all};
use crate::node::raft_of;
use crate::{Cluster, ELECTION_TIMEOUT, Value};
use harness::{Figures, Running, failure};
use labrt::thread::{for_server, sleep};

pub fn start_after_kill(cluster: Cluster) -> Figures {
    cluster.network().set_long_delays(false);
    agree_all(&cluster);
    let leader = cluster.check_one_leader();
    let running = cluster.server_group().running_with_life(leader.0);
    cluster.crash(leader);
    agree(&cluster, cluster.size() - 1);
    sleep(ELECTION_TIMEOUT * 2);
    if let Some((Running::Here(node), _)) = running {
        let raft = raft_of(&node);
        let command = labgob::encode(&Value::random());
        let started = for_server(leader.to_string(), || raft.start(command));
        cluster.ensure(started.is_none(), || {
            failure!(KilledTakesNothing, "{leader} was killed, but `start` returned an index")
        });
        let (_, leads) = for_server(leader.to_string(), || raft.state());
        cluster.ensure(!leads, || {
            failure!(KilledTakesNothing, "{leader} was killed, but `state` says that it leads")
        });
    }
    cluster.finish()
}
