//! Faults that no move plans. They are added to a finished scenario, so they reach every situation
//! of every move and crossing, also those of the services.

use super::message_moves::fault;
use super::service_moves::turn_to_group;
use super::{FIRST_CROSSING, Generator};
use labrt::rand::{RngExt, mix, seeded};
use scenario::Feature::{Crashes, Groups, RawCommands};
use scenario::{
    Commands, CrashPoint, Message, Outage, Party, Percent, Role, Scenario, Selection, Span, Step,
};

/// The share of the scenarios with such faults. A fault may also spoil what a move has prepared.
const SURPRISE_CHANCE: f64 = 0.3;

/// The share of the scenarios with a coarse wall clock, and what keeps that choice apart from
/// others.
const CLOCK_CHANCE: f64 = 0.25;
const CLOCK_SALT: u64 = 0x63_6c_6f_63_6b;

/// The share of the scenarios with shards that end with several changes and a restart.
const BACKLOG_CHANCE: f64 = 0.3;

/// The share of Raft's scenarios with a stream of commands, and its length.
const STREAM_CHANCE: f64 = 0.25;
const STREAM_COMMANDS: u32 = 25;

/// The share of the scenarios in which some servers take snapshots at intervals of their own.
const OWN_INTERVAL_CHANCE: f64 = 0.5;

/// The share of the scenarios with late copies. A copy may also repair what a bug has damaged.
const COPY_CHANCE: f64 = 0.5;

/// Keeps the random numbers for copies apart from those of the scenario and of the run.
const COPY_SALT: u64 = 0x63_6f_70_79;

/// The configuration changes several times in a row, and a group restarts while it follows them.
pub(super) fn add_backlog(generator: &mut Generator) {
    if !generator.has(Groups) || !generator.chance(BACKLOG_CHANCE) {
        return;
    }
    generator.push(Step::Heal {});
    turn_to_group(generator);
    for _ in 0..generator.within(3..=6) {
        generator.change_configuration();
    }
    generator.pause();
    generator.push(Step::Crash { outage: Outage::Restart, server: Role::All });
}

pub(super) fn add_faults(generator: &mut Generator) {
    if !generator.chance(SURPRISE_CHANCE) {
        return;
    }
    for _ in 0..generator.within(1..=3) {
        let Some(position) = beside_a_wait(generator) else { return };
        let fault = any_fault(generator);
        generator.scenario.steps.insert(position, fault);
    }
}

/// Moves give their commands in bursts. These keep coming while the servers work on earlier ones.
pub(super) fn add_stream(generator: &mut Generator) {
    if !generator.has(RawCommands) || !generator.chance(STREAM_CHANCE) {
        return;
    }
    let Some(position) = beside_a_wait(generator) else { return };
    let give = Step::Give { server: Role::Leader, commands: Commands(1) };
    let gap = Step::Wait { span: Span::Heartbeats(generator.log_uniform(2.0..20.0)) };
    let stream = std::iter::repeat_n([give, gap], generator.spend(STREAM_COMMANDS) as usize);
    let mut longer = generator.scenario.clone();
    longer.steps.splice(position..position, stream.flatten());
    if longer.is_playable() {
        generator.scenario = longer;
    }
}

/// With one interval for all, no server's snapshot is ever ahead of its leader's.
pub(super) fn vary_snapshots(generator: &mut Generator) {
    let is_for_all = matches!(generator.scenario.steps.get(1), Some(Step::Snapshot { .. }));
    if !is_for_all || !generator.chance(OWN_INTERVAL_CHANCE) {
        return;
    }
    for server in generator.letters() {
        if generator.chance(0.5) {
            let interval = Commands(generator.pick(&[1, 2, 30]));
            generator.scenario.steps.insert(2, Step::Snapshot { server, interval });
        }
    }
}

/// A move lets time pass when it has set up a situation. Returns the place before or after that.
fn beside_a_wait(generator: &mut Generator) -> Option<usize> {
    let steps = &generator.scenario.steps;
    let is_wait = |step: &Step| step.waits_for_event() || matches!(step, Step::Wait { .. });
    let waits = Vec::from_iter((0..steps.len()).filter(|&at| is_wait(&steps[at])));
    (!waits.is_empty()).then(|| generator.pick(&waits) + generator.below(2) as usize)
}

fn any_fault(generator: &mut Generator) -> Step {
    let letter = generator.other_than(Role::All);
    let server = generator.pick(&[Role::Leader, letter]);
    let outage = Outage::Restart;
    match generator.below(if generator.has(Crashes) { 8 } else { 5 }) {
        0 => Step::Isolate { server },
        1 => Step::Elect { server: letter },
        2 => Step::Pause { server, span: generator.delay() },
        3 | 4 => {
            let message = Message { subject: None, is_reply: generator.chance(0.5) };
            let mut ends = [Party::Server(server), Party::Anyone];
            ends.rotate_left(generator.below(2) as usize);
            fault(generator, Selection::Every, message, ends[0], ends[1])
        }
        5 => Step::CrashAt { outage, server, point: generator.pick(CrashPoint::ALL) },
        _ => Step::Crash { outage, server },
    }
}

/// In some scenarios, old requests arrive again from the beginning to the end.
pub(crate) fn with_late_copies(mut scenario: Scenario, seed: u64) -> Scenario {
    let mut random = seeded(mix(seed, COPY_SALT));
    if seed >= FIRST_CROSSING && scenario.servers() > 1 && random.random_bool(COPY_CHANCE) {
        let share = Percent([10, 30, 90][random.random_range(0..3)]);
        // The first wait measures the solution's timeout.
        let is_set_up = |step: &Step| matches!(step, Step::Snapshot { .. });
        let first_move = 1 + scenario.steps[1..].iter().take_while(|step| is_set_up(step)).count();
        let waits = scenario.steps.get(first_move).is_some_and(Step::waits_for_event);
        scenario.steps.insert(
            first_move + usize::from(waits),
            Step::Repeat { share, span: Span::Timeouts(800) },
        );
    }
    scenario
}

/// In some scenarios, two clients can read the same time.
pub(crate) fn with_coarse_clock(mut scenario: Scenario, seed: u64) -> Scenario {
    let mut random = seeded(mix(seed, CLOCK_SALT));
    if seed >= FIRST_CROSSING && scenario.part.has_clients() && random.random_bool(CLOCK_CHANCE) {
        scenario.steps.insert(1, Step::CoarseClock {});
    }
    scenario
}
