//! Scenarios for races. A race needs two things at once: a thread that is paused in a gap, and
//! another thread that changes what the first has seen. So these scenarios keep pausing threads,
//! and their moves give a server several things to do at once. Each fault is healed right away,
//! because a server that is cut off reaches few of its gaps.

use super::Generator;
use super::crossings::{EVERYTHING, every};
use super::moves::{Move, contest_election, depose_leader, pile_up};
use super::service_moves::{change_members, turn_to_group};
use labrt::rand::{RngExt, mix, seeded};
use scenario::Feature::{self, Configurations, Crashes, Groups, Members};
use scenario::{
    Action, Bytes, Client, Commands, KeyOperation, Message, Number, Outage, Party, Role, Scenario,
    Span, Step, Times,
};
use std::ops::Range;

/// Each move, its weight, and the feature that it needs.
const MOVES: [(Move, usize, Option<Feature>); 10] = [
    (crowd, 2, None),
    (overtake_leader, 3, None),
    (fall_behind, 2, None),
    (settle_at_once, 2, None),
    (contest_election, 1, None),
    (pile_up, 1, None),
    (depose_leader, 1, None),
    (restart_all, 2, Some(Crashes)),
    (change_members, 4, Some(Members)),
    (turn_to_group, 1, Some(Groups)),
];

/// How many moves a scenario has. The clients of a service make each move cost more.
const MOVE_COUNT: u32 = 10;
const MOVE_COUNT_WITH_CLIENTS: u32 = 7;

/// The share of the scenarios with five servers instead of three.
const FIVE_SERVERS_CHANCE: f64 = 0.1;

/// The share of a sharded service's scenarios in which a shard only goes from group to group, and
/// how often it does.
const HANDOVERS_CHANCE: f64 = 0.4;
const HANDOVERS: usize = 9;

/// Snapshots are so frequent that they often fall into a pause.
const MAX_SNAPSHOT_INTERVAL: u32 = 3;
const MAX_RAFT_STATE: u32 = 300;

/// The range of the longest pause, in hundredths of an election timeout.
const LONGEST_PAUSES: Range<f64> = 30.0..300.0;

/// Other gaps are chosen after this many steps.
const STEPS_PER_CHOICE: usize = 15;

/// Keeps the random numbers for pauses apart from those of the scenario and of the run.
const PAUSE_SALT: u64 = 0x67_61_70_73;

/// Two of five scenarios are for races at first, because the second look plays only these seeds.
/// Later it is one of five, because the bugs that are left mostly need rare faults.
const EARLY_SEEDS: u64 = 1000;

const ANY_REQUEST: Message = Message { subject: None, is_reply: false };

pub(super) fn is_for_races(seed: u64) -> bool {
    seed % 5 == 4 || seed % 5 == 3 && seed < EARLY_SEEDS
}

pub(super) fn generate(generator: &mut Generator) {
    let has_five = !generator.has(Configurations) && generator.chance(FIVE_SERVERS_CHANCE);
    let start = generator.start_with(if has_five { 5 } else { 3 });
    generator.begin(start);
    generator.key_count = 1;
    for step in &mut generator.scenario.steps {
        match step {
            Step::Snapshot { interval, .. } => interval.0 = interval.0.min(MAX_SNAPSHOT_INTERVAL),
            Step::StartWithSnapshots { size, .. } => *size = Bytes(size.0.min(MAX_RAFT_STATE)),
            _ => {}
        }
    }
    if generator.has(Groups) && generator.chance(HANDOVERS_CHANCE) {
        return hand_over_repeatedly(generator);
    }
    let mut bag = Vec::new();
    for (make_move, weight, feature) in MOVES {
        if feature.is_none_or(|it| generator.has(it)) {
            bag.extend(std::iter::repeat_n(make_move, weight));
        }
    }
    let has_clients = generator.scenario.part.has_clients();
    for _ in 0..if has_clients { MOVE_COUNT_WITH_CLIENTS } else { MOVE_COUNT } {
        generator.pick(&bag)(generator);
        generator.push(Step::Heal {});
    }
    generator.choose_writes();
}

/// Clients use a shard just when its group is about to learn that the shard has moved. The other
/// moves seldom meet that moment, because their faults keep the clients waiting.
fn hand_over_repeatedly(generator: &mut Generator) {
    let use_key = |generator: &mut Generator, client, operation, count| {
        let times = Times(generator.spend(count));
        let step = Step::UseKey { client: Client(client), operation, key: Number(0), times };
        generator.scenario.steps.extend((times.0 > 0).then_some(step));
    };
    for group in generator.scenario.part.groups().into_iter().cycle().take(HANDOVERS) {
        use_key(generator, 1, KeyOperation::Append, 1);
        generator.push(Step::WaitForClients {});
        generator.move_to(group);
        generator.push(Step::WaitForClients {});
        let operation = generator.pick(&[KeyOperation::Get, KeyOperation::Append]);
        use_key(generator, 1, KeyOperation::Get, 3);
        use_key(generator, 2, operation, 3);
        generator.push(Step::WaitForClients {});
    }
}

/// The leader gets bursts of work, each while it may still be busy with the last one.
fn crowd(generator: &mut Generator) {
    for _ in 0..generator.within(1..=3) {
        work_at_once(generator, Role::Leader);
        let span = Span::Heartbeats(generator.log_uniform(5.0..200.0));
        generator.push(Step::Wait { span });
    }
}

fn work_at_once(generator: &mut Generator, server: Role) {
    if generator.has(Feature::Commands) {
        let commands = Commands(generator.spend(2));
        if commands.0 > 0 {
            generator.push(Step::GiveAtOnce { server, commands });
        }
    } else if generator.has(Groups) {
        (1..=2).for_each(|client| generator.use_client(Client(client), 2));
        generator.change_configuration();
    } else if generator.scenario.part.has_clients() {
        (1..=3).for_each(|client| generator.use_client(Client(client), 2));
    }
}

/// The leader is busy when it hears of a later term.
fn overtake_leader(generator: &mut Generator) {
    block_requests(generator, Party::Server(Role::Leader), Party::Anyone);
    generator.push(Step::Wait { span: Span::Timeouts(50) });
    work_at_once(generator, Role::Leader);
    generator.push(Step::WaitForElection {});
    generator.push(EVERYTHING);
    generator.forget_leader();
    work_at_once(generator, Role::All);
}

/// A server catches up, perhaps by a snapshot, while new entries keep coming.
fn fall_behind(generator: &mut Generator) {
    let server = generator.other_than(Role::All);
    block_requests(generator, Party::Anyone, Party::Server(server));
    crowd(generator);
    generator.push(Step::Heal {});
    generator.push(EVERYTHING);
    crowd(generator);
}

fn block_requests(generator: &mut Generator, from: Party, to: Party) {
    let action = generator.pick(&[Action::Lose, Action::Hold]);
    generator.push(every(action, ANY_REQUEST, from, to));
}

/// Progress is required while threads are still paused, which shows a lost wake-up.
fn settle_at_once(generator: &mut Generator) {
    crowd(generator);
    generator.push(Step::Settle {});
}

/// Shows whether the last of several saves has the newest state.
fn restart_all(generator: &mut Generator) {
    crowd(generator);
    generator.pause();
    generator.push(Step::Crash { outage: Outage::Restart, server: Role::All });
    generator.push(Step::WaitForNewLeader {});
    generator.forget_leader();
}

/// Adds the pauses to a scenario for races. They begin after the first wait, which measures the
/// solution's timeout, and begin again after each step that settles.
pub(crate) fn with_gap_pauses(mut scenario: Scenario, seed: u64) -> Scenario {
    if !is_for_races(seed) {
        return scenario;
    }
    let mut random = seeded(mix(seed, PAUSE_SALT));
    let mut steps_since_pause = None;
    for step in std::mem::take(&mut scenario.steps) {
        let is_due = match (&step, steps_since_pause) {
            (Step::Settle {} | Step::SettleWithout { .. }, _) => true,
            (Step::Wait { .. }, None) => true,
            (_, None) => step.waits_for_event(),
            (_, Some(count)) => count >= STEPS_PER_CHOICE,
        };
        scenario.steps.push(step);
        steps_since_pause = steps_since_pause.map(|count| count + 1);
        if is_due {
            let exponent = random.random_range(LONGEST_PAUSES.start.ln()..LONGEST_PAUSES.end.ln());
            let span = Span::Timeouts(exponent.exp().round() as u32);
            scenario.steps.push(Step::PauseInGaps { span });
            steps_since_pause = Some(1);
        }
    }
    scenario
}
