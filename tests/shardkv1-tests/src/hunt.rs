//! What the hunt does in Lab 5 besides its faults: clients use keys, and act as controllers.

use crate::deaths::Deaths;
use crate::deployment::{Deployment, Setup, store_name};
use crate::generator::{ADMINISTRATOR, generate, is_change};
use crate::{Controller, key_in};
use ::hunt::scenario::{self, GroupName, Step};
use ::hunt::{ClientQueues, PartKey, Stage, Workload, is_part};
use harness::{ScenarioResult, ServerGroup};
use kvsrv1_tests::{Client, KeySteps};
use shardcfg::{Config, Gid, SHARDS};

/// A change may move every shard, with three log entries each.
const ENTRIES_PER_CHANGE: u32 = 3 * SHARDS as u32;

/// Plays a scenario of this part, which the seed or a file provides.
pub fn hunt(part: &str) -> ScenarioResult {
    let scenario = ::hunt::scenario_from(part, &generate);
    let max_raft_state = scenario.max_raft_state();
    let has_recovery = !is_part(scenario.part, &PartKey::MOVING_SHARDS);
    let setup = Setup { groups: 3, max_raft_state, has_recovery, ..Setup::default() };
    let mut deployment = Deployment::without_groups(setup);
    let mut groups = Vec::new();
    for gid in 1..=setup.groups {
        deployment.bring_up(gid);
        groups.push(deployment.group(gid).server_group().clone());
    }
    let has_rivals = is_part(scenario.part, &PartKey::RIVAL_CONTROLLERS);
    let deaths = scenario.steps.contains(&Step::KillController {}).then(|| {
        let servers = (1..=setup.groups).flat_map(|gid| Deployment::member(gid).1);
        Deaths::new(&groups[0], servers.chain([store_name()]).collect())
    });
    let clients = ClientQueues::start(|number| User {
        client: deployment.make_client(),
        make_controller: Box::new(deployment.controller_maker(number)),
        has_recovery,
        deaths: deaths.clone(),
    });
    let key_steps = KeySteps::default();
    let mut users = Users { groups, clients, key_steps, has_rivals, deaths, changes: 0 };
    ::hunt::play(&scenario, &mut users);
    drop(users);
    deployment.history.finish()
}

/// A client that makes a new controller for each step that needs one.
struct User {
    client: Client,
    make_controller: Box<dyn Fn() -> Controller + Send>,
    has_recovery: bool,
    deaths: Option<Deaths>,
}

impl User {
    fn new_controller(&self) -> Controller {
        let mut controller = (self.make_controller)();
        if self.has_recovery {
            controller.recover();
        }
        controller
    }

    fn configure(&self, step: &Step, has_rivals: bool) {
        let mut controller = self.new_controller();
        let Some(new) = after(step, &controller.query()) else { return };
        if let Some(deaths) = &self.deaths {
            return self.change_mortally(deaths, &new);
        }
        controller.change_to(&new);
        if !has_rivals {
            controller.expect(&new);
        }
    }

    /// If the controller dies, new ones recover until one survives. The change may then be lost.
    fn change_mortally(&self, deaths: &Deaths, new: &Config) {
        let asked = new.clone();
        let change = move |controller: &mut Controller| {
            controller.recover();
            controller.change_to(&asked);
        };
        if deaths.survives((self.make_controller)(), change) {
            return (self.make_controller)().expect(new);
        }
        while !deaths.survives((self.make_controller)(), Controller::recover) {}
        // The answer also wakes the player, which may be waiting for this client.
        (self.make_controller)().query();
    }
}

/// Returns the configuration that a step asks for, unless it changes nothing. The last group stays.
fn after(step: &Step, config: &Config) -> Option<Config> {
    let gid = |name: &GroupName| Gid::from(name.0);
    let is_present = |gid: &Gid| config.groups.contains_key(gid);
    let new = match step {
        Step::Join { groups, .. } => config
            .join(groups.0.iter().map(gid).filter(|it| !is_present(it)).map(Deployment::member)),
        Step::Leave { groups, .. } => config.leave(groups.0.iter().map(gid).filter(is_present)),
        Step::Move { shard, group, .. } => return config.move_shard(shard.0 as usize, gid(group)),
        _ => None,
    };
    new.filter(|new| !new.groups.is_empty() && new.groups != config.groups)
}

struct Users {
    groups: Vec<ServerGroup>,
    clients: ClientQueues<User>,
    key_steps: KeySteps,
    has_rivals: bool,
    deaths: Option<Deaths>,
    /// The changes since progress was last checked.
    changes: u32,
}

impl Workload for Users {
    fn groups(&self) -> Vec<ServerGroup> {
        self.groups.clone()
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        match step.clone() {
            Step::UseKey { client, operation, key, times } => {
                let work = self.key_steps.work(operation, key_in("k", key.0 as usize), times);
                self.clients.push(client, |user| work(&mut user.client));
            }
            Step::Join { client, .. }
            | Step::Leave { client, .. }
            | Step::Move { client, .. }
            | Step::Query { client }
                if self.has_rivals || client == ADMINISTRATOR =>
            {
                self.changes += u32::from(is_change(step));
                let step = step.clone();
                let has_rivals = self.has_rivals;
                self.clients.push(client, move |user| user.configure(&step, has_rivals));
            }
            Step::KillController {} if self.deaths.as_ref().is_some_and(Deaths::kill) => {
                self.changes += 1;
            }
            _ => return false,
        }
        true
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        stage.count_entries(ENTRIES_PER_CHANGE * std::mem::take(&mut self.changes));
        self.clients.check_answered(stage);
        let read_all = self.key_steps.read_all();
        self.clients.push(scenario::Client(1), |user| {
            user.new_controller().query();
            read_all(&mut user.client);
        });
        self.clients.check_answered(stage);
    }
}
