//! What the hunt does in part 4B besides its faults: clients use keys and change the configuration.

use crate::{Client, Groups, NetworkMode};
use ::hunt::scenario::{self, GroupName, List, Scenario, Step};
use ::hunt::{ClientQueues, Stage, Workload};
use clients::KeySteps;
use harness::{ScenarioResult, ServerGroup};
use shardctrler_tests::ConfigSteps;

/// Plays a scenario of part 4B, which the seed or a file provides.
pub fn hunt() -> ScenarioResult {
    let groups = play(&::hunt::scenario_for("4B"));
    groups.controllers().finish(&mut groups.controllers().make_client(0))
}

/// Starts the groups, and plays a scenario on them.
pub(crate) fn play(scenario: &Scenario) -> Groups {
    let mut groups = Groups::new(NetworkMode::Reliable, scenario.max_raft_state());
    let clerks = |number| (groups.make_client(), groups.controllers().make_client(number));
    let mut workload = ShardClients {
        clients: ClientQueues::start(clerks),
        groups: groups.with_controllers().iter().map(|it| it.server_group().clone()).collect(),
        key_steps: KeySteps::of(scenario),
        config_steps: ConfigSteps::for_real_groups(),
    };
    ::hunt::play(scenario, &mut workload);
    groups
}

struct ShardClients {
    groups: Vec<ServerGroup>,
    /// Each client has a clerk for the keys and one for the controllers.
    clients: ClientQueues<(Client, shardctrler_tests::Client)>,
    key_steps: KeySteps,
    config_steps: ConfigSteps,
}

impl ShardClients {
    fn configure(&mut self, step: &Step) -> bool {
        let work = self.config_steps.work(step, &self.clients.busy().collect::<Vec<_>>());
        work.map(|(client, work)| self.clients.push(client, |(_, clerk)| work(clerk))).is_some()
    }

    /// Lets the client use keys. If no group is present, it adds one first. Returns false if that
    /// is not possible yet.
    fn use_keys(
        &mut self,
        client: scenario::Client,
        work: impl FnOnce(&mut Client) + Send + 'static,
    ) -> bool {
        let mut joins =
            GroupName::REAL.iter().map(|it| Step::Join { client, groups: List(vec![*it]) });
        let has_group = self.config_steps.has_groups() || joins.any(|it| self.configure(&it));
        if has_group {
            self.clients.push(client, |(clerk, _)| work(clerk));
        }
        has_group
    }
}

impl Workload for ShardClients {
    fn groups(&self) -> Vec<ServerGroup> {
        self.groups.clone()
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        let Step::UseKey { client, operation, key, times } = *step else {
            return self.configure(step);
        };
        let work = self.key_steps.work(client.0 as usize, operation, key, times);
        self.use_keys(client, work)
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        self.clients.check_answered(stage);
        self.use_keys(scenario::Client(1), self.key_steps.read_all());
        self.clients.check_answered(stage);
    }
}
