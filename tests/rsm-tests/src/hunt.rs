//! What the hunt does in part 3R besides its faults: it submits commands.

use crate::replicas::{Replicas, Submits};
use ::hunt::scenario::Step;
use ::hunt::{Stage, Workload};
use clients::NetworkMode;
use harness::{ScenarioResult, ServerGroup};

/// Plays a scenario of part 3R, which the seed or a file provides.
#[must_use]
pub fn hunt() -> ScenarioResult {
    let scenario = ::hunt::scenario_for("3R");
    let servers = scenario.servers();
    let max_raft_state = scenario.max_raft_state();
    let replicas = Replicas::start(servers, NetworkMode::Reliable, max_raft_state);
    let mut workload = Submitter { replicas, pending: Vec::new() };
    ::hunt::play(&scenario, &mut workload);
    workload.replicas.finish()
}

struct Submitter {
    replicas: Replicas,
    pending: Vec<Submits>,
}

impl Workload for Submitter {
    fn groups(&self) -> Vec<ServerGroup> {
        vec![self.replicas.server_group().clone()]
    }

    /// A submit waits for its answer, so each has its own thread in any case.
    fn play(&mut self, step: &Step, stage: &Stage) -> bool {
        let (Step::Give { server, commands } | Step::GiveAtOnce { server, commands }) = *step
        else {
            return false;
        };
        let mut servers = stage.servers(server);
        servers.retain(|server| !stage.group().has_crashed(*server));
        let submit = |server: &usize| self.replicas.submit(*server, commands.0 as usize);
        self.pending.extend(servers.iter().map(submit));
        !servers.is_empty()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        let (group, limit) = (stage.group(), stage.progress_limit());
        let connected: Vec<usize> = group.servers().filter(|it| group.is_connected(*it)).collect();
        self.replicas.commit_within(&connected, 1, limit);
        for submits in self.pending.drain(..) {
            submits.all_return(&mut self.replicas, limit, "the faults ended");
        }
    }
}
