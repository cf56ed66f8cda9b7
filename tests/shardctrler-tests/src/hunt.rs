//! What the hunt does in Lab 4 besides its faults: clients change and query the configuration.

use crate::{Client, Controllers, NetworkMode, group};
use ::hunt::scenario::{self, GroupName, Step};
use ::hunt::{ClientQueues, Stage, Workload};
use harness::{ScenarioResult, ServerGroup};
use std::collections::BTreeMap;

/// Plays a scenario of part 4A, which the seed or a file provides.
pub fn hunt() -> ScenarioResult {
    let scenario = ::hunt::scenario_for("4A");
    let controllers = Controllers::alone(NetworkMode::Reliable);
    let mut workload = ConfigClients {
        group: controllers.server_group().clone(),
        clients: ClientQueues::start(|number| controllers.make_client(number)),
        steps: ConfigSteps::default(),
    };
    ::hunt::play(&scenario, &mut workload);
    controllers.finish(&mut controllers.make_client(0))
}

struct ConfigClients {
    group: ServerGroup,
    clients: ClientQueues<Client>,
    steps: ConfigSteps,
}

impl Workload for ConfigClients {
    fn groups(&self) -> Vec<ServerGroup> {
        vec![self.group.clone()]
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        let work = self.steps.work(step, &self.clients.busy().collect::<Vec<_>>());
        work.map(|(client, work)| self.clients.push(client, work)).is_some()
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        self.clients.push(scenario::Client(1), |client| drop(client.query(None)));
        self.clients.check_answered(stage);
    }
}

type ConfigWork = Box<dyn FnOnce(&mut Client) + Send>;

/// Turns steps into the work of clients.
///
/// The course does not say what a Join of a present group does, or a Leave or Move that names an
/// absent one. So such a step has no effect. Neither has a step that might turn out so, because
/// another client is still working on the same group.
#[derive(Default)]
pub struct ConfigSteps {
    groups: BTreeMap<u32, GroupState>,
    /// Whether the groups really exist. Then they keep their servers, and the last one leaves only
    /// while all clients are idle.
    has_real_groups: bool,
}

#[derive(Default, Clone, Copy)]
struct GroupState {
    /// Whether the group is present when all work so far is done.
    is_present: bool,
    join_count: u32,
    last_client: Option<scenario::Client>,
}

impl ConfigSteps {
    pub fn for_real_groups() -> ConfigSteps {
        ConfigSteps { has_real_groups: true, ..ConfigSteps::default() }
    }

    pub fn has_groups(&self) -> bool {
        self.groups.values().any(|group| group.is_present)
    }

    /// Returns a step's client and its work, unless the step has no effect. `busy` lists the
    /// clients that have work left.
    pub fn work(
        &mut self,
        step: &Step,
        busy: &[scenario::Client],
    ) -> Option<(scenario::Client, ConfigWork)> {
        Some(match *step {
            Step::Query { client } => (client, Box::new(|it| drop(it.query(None)))),
            Step::QueryNumber { client, number } => {
                (client, Box::new(move |it| drop(it.query(Some(number.0.into())))))
            }
            Step::Join { client, ref groups } => {
                let keeps_servers = self.has_real_groups;
                let join = |name: &GroupName| {
                    let state = self.claim(*name, false, client, busy)?;
                    // A group that only exists by name comes back with other servers.
                    let first = if keeps_servers { 0 } else { state.join_count };
                    (state.is_present, state.join_count) = (true, state.join_count + 1);
                    let servers = [0, 1, 2].map(|server| format!("{name}.{}", first + server));
                    Some(group(name.0.into(), servers.join(" ")))
                };
                let joining: Vec<_> = groups.0.iter().filter_map(join).collect();
                joining.first()?;
                (client, Box::new(|it| it.join(joining)))
            }
            Step::Leave { client, ref groups } => {
                // An operation on a key would wait for a group, and hold up its client's next Join.
                if self.has_real_groups && !busy.is_empty() {
                    let mut others = GroupName::REAL.iter().filter(|it| !groups.0.contains(it));
                    others.find(|it| self.claim(**it, true, client, busy).is_some())?;
                }
                let leave = |name: &GroupName| {
                    self.claim(*name, true, client, busy)?.is_present = false;
                    Some(u64::from(name.0))
                };
                let leaving: Vec<_> = groups.0.iter().filter_map(leave).collect();
                leaving.first()?;
                (client, Box::new(move |it| it.leave(&leaving)))
            }
            Step::Move { client, shard, group: name } => {
                self.claim(name, true, client, busy)?;
                (client, Box::new(move |it| it.move_shard(shard.0 as usize, name.0.into())))
            }
            _ => return None,
        })
    }

    /// Reserves the group for this client, if it will certainly be present (or absent) when the
    /// client's next operation runs.
    fn claim(
        &mut self,
        name: GroupName,
        is_present: bool,
        client: scenario::Client,
        busy: &[scenario::Client],
    ) -> Option<&mut GroupState> {
        let state = self.groups.entry(name.0).or_default();
        let is_contested = state.last_client.is_some_and(|it| it != client && busy.contains(&it));
        (state.is_present == is_present && !is_contested).then(|| {
            state.last_client = Some(client);
            state
        })
    }
}
