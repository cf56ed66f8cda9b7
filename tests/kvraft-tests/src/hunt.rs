//! What the hunt does in parts 3A and 3B besides its faults: clients read and write keys.

use crate::{Client, Cluster, NetworkMode};
use ::hunt::scenario::{self, Scenario, Step};
use ::hunt::{ClientQueues, Stage, Workload};
use clients::KeySteps;
use harness::{ScenarioResult, ServerGroup};

/// Plays a scenario of this part, which the seed or a file provides.
pub fn hunt(part: &str) -> ScenarioResult {
    play(&::hunt::scenario_for(part))
}

pub(crate) fn play(scenario: &Scenario) -> ScenarioResult {
    let servers = scenario.servers();
    let max_raft_state = scenario.max_raft_state();
    let cluster = Cluster::new(servers, NetworkMode::Reliable, max_raft_state);
    let clients = ClientQueues::start(|number| cluster.make_client(number, cluster.servers()));
    let group = cluster.server_group().clone();
    let steps = KeySteps::of(scenario);
    ::hunt::play(scenario, &mut KeyClients { group, clients, steps });
    cluster.finish()
}

struct KeyClients {
    group: ServerGroup,
    clients: ClientQueues<Client>,
    steps: KeySteps,
}

impl Workload for KeyClients {
    fn groups(&self) -> Vec<ServerGroup> {
        vec![self.group.clone()]
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        let Step::UseKey { client, operation, key, times } = *step else { return false };
        self.clients.push(client, self.steps.work(client.0 as usize, operation, key, times));
        true
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        self.clients.check_answered(stage);
        self.clients.push(scenario::Client(1), self.steps.read_all());
        self.clients.check_answered(stage);
    }
}
