//! Adapts the usual scenarios of the hunt to groups that never call each other, adds deaths in
//! part 5B, and adds rivals in part 5C.

use hunt::scenario::{Action, Client, GroupName, KeyOperation, Message, Number, Part, Party};
use hunt::scenario::{Feature, Scenario, Selection, Span, Step, Times};
use kvsrv1_tests::hold_instead_of_copying;
use labrt::rand::{Rng, RngExt, mix, seeded};
use labrt::world;

/// Before 5C, only this client changes the configuration.
pub(crate) const ADMINISTRATOR: Client = Client(3);

const RIVAL: Client = Client(2);
const WRITER: Client = Client(1);

/// With more changes, the slowest correct solution could not finish them in time.
const MOST_CHANGES: usize = 12;

/// Keeps these random numbers apart from those of the usual scenario and of the run.
const STREAM: u64 = 0x72_69_76_61_6c;

pub(crate) fn generate(part: Part) -> Scenario {
    let mut random = seeded(mix(world::seed(), STREAM));
    let has_rivals = hunt::is_part(part, &hunt::PartKey::RIVAL_CONTROLLERS);
    let mut steps = Vec::new();
    for step in hunt::usual_scenario(part).steps.into_iter().filter_map(adapted) {
        if has_rivals && is_change(&step) && random.random_bool(0.5) {
            steps.extend(with_rival(step, &part.groups(), &mut random));
        } else {
            steps.push(step);
        }
    }
    let mut changes = 0;
    steps.retain(|step| {
        changes += usize::from(is_change(step));
        !is_change(step) || changes <= MOST_CHANGES
    });
    let mut scenario = Scenario { part, steps };
    while !scenario.is_playable() {
        scenario.steps.pop();
    }
    if part.has(Feature::Deaths) {
        let is_second_query = |step: &&mut Step| **step == Step::Query { client: Client(2) };
        scenario
            .steps
            .iter_mut()
            .filter(is_second_query)
            .for_each(|it| *it = Step::KillController {});
    }
    if !has_rivals && !hunt::is_part(part, &hunt::PartKey::MOVING_SHARDS) {
        add_deaths(&mut scenario, &mut random);
    }
    hunt::with_background_faults(scenario)
}

/// Kills the controllers of some changes, and sometimes their successors too.
fn add_deaths(scenario: &mut Scenario, random: &mut impl Rng) {
    for at in (0..scenario.steps.len()).rev() {
        while is_change(&scenario.steps[at]) && random.random_bool(0.5) {
            // A change takes from a fraction of a heartbeat to several.
            let longest = [20, 100, 400][random.random_range(0..3)];
            let span = Span::Heartbeats(random.random_range(1..=longest));
            let mut longer = scenario.clone();
            let death = [Step::Wait { span }, Step::KillController {}];
            longer.steps.splice(at + 1..=at, death);
            if longer.is_playable() {
                *scenario = longer;
            }
        }
    }
}

pub(crate) fn is_change(step: &Step) -> bool {
    matches!(step, Step::Join { .. } | Step::Leave { .. } | Step::Move { .. })
}

/// Faults between two groups become faults between a group and the controller.
fn adapted(mut step: Step) -> Option<Step> {
    match &mut step {
        Step::TurnToControllers {} | Step::QueryNumber { .. } => return None,
        // The usual generator assumes that key 0 is in shard 8 of 10. Here, key n is in shard n.
        Step::Move { shard, .. } => shard.0 = (shard.0 + 2) % 10,
        Step::Intercept { message, from, to, .. }
        | Step::Delay { message, from, to, .. }
        | Step::Scatter { message, from, to, .. } => {
            let caller = if message.is_reply { to } else { from };
            if let Party::Group(_) = caller {
                *caller = Party::Client(ADMINISTRATOR);
            }
        }
        _ => {}
    }
    hold_instead_of_copying(&mut step);
    Some(step)
}

/// Holds the administrator in the middle of a change. Meanwhile, a rival recovers and makes changes
/// of its own, and a client writes.
fn with_rival(change: Step, groups: &[GroupName], random: &mut impl Rng) -> Vec<Step> {
    let group = groups[random.random_range(0..groups.len())];
    let other = if random.random_bool(0.8) { Party::Group(group) } else { Party::Anyone };
    let is_reply = random.random_bool(0.4);
    let administrator = Party::Client(ADMINISTRATOR);
    let (from, to) = if is_reply { (other, administrator) } else { (administrator, other) };
    let message = Message { subject: None, is_reply };
    let hold =
        Step::Intercept { action: Action::Hold, selection: Selection::Every, message, from, to };
    let wait = Step::Wait { span: Span::Heartbeats(200) };
    let key = match change {
        Step::Move { shard, .. } => shard,
        _ => Number(0),
    };
    let write =
        Step::UseKey { client: WRITER, operation: KeyOperation::Append, key, times: Times(1) };
    let mut steps = vec![hold, change, wait.clone(), Step::Query { client: RIVAL }, write.clone()];
    for _ in 0..random.random_range(0..=2) {
        let group = groups[random.random_range(0..groups.len())];
        let shard = if random.random_bool(0.7) { key } else { Number(9) };
        steps.extend([Step::Move { client: RIVAL, shard, group }, wait.clone(), write.clone()]);
    }
    steps.extend([wait, Step::Release { from: Party::Anyone, to: Party::Anyone }]);
    steps
}
