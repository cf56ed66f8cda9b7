//! Faults that no move plans. They are added to a finished scenario, so they reach every situation
//! of every move and crossing, also those of the services.

use super::message_moves::fault;
use super::{FIRST_CROSSING, Generator};
use labrt::rand::{RngExt, mix, seeded};
use scenario::Feature::Crashes;
use scenario::{
    AnyStep, CrashPoint, Message, Outage, Party, Percent, Role, Script, Selection, Span, Step,
};

/// The share of the scenarios with such faults. A fault may also spoil what a move has prepared.
const SURPRISE_CHANCE: f64 = 0.3;

/// The share of the scenarios with late copies. A copy may also repair what a bug has damaged.
const COPY_CHANCE: f64 = 0.5;

/// Keeps the random numbers for copies apart from those of the scenario and of the run.
const COPY_STREAM: u64 = 0x63_6f_70_79;

/// A move lets time pass when it has set up a situation. A fault begins before or after that.
pub(super) fn add_faults(generator: &mut Generator) {
    if !generator.chance(SURPRISE_CHANCE) {
        return;
    }
    for _ in 0..generator.within(1..=3) {
        let steps = &generator.scenario.steps;
        let is_wait = |step: &Step| step.waits_for_event() || matches!(step, Step::Wait { .. });
        let waits = Vec::from_iter((0..steps.len()).filter(|&at| is_wait(&steps[at])));
        if waits.is_empty() {
            return;
        }
        let position = generator.pick(&waits) + generator.below(2) as usize;
        let fault = any_fault(generator);
        generator.scenario.steps.insert(position, fault);
    }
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
pub(crate) fn with_late_copies(mut script: Script, seed: u64) -> Script {
    let mut random = seeded(mix(seed, COPY_STREAM));
    if seed >= FIRST_CROSSING && script.opening().servers() > 1 && random.random_bool(COPY_CHANCE) {
        let share = Percent([10, 30, 90][random.random_range(0..3)]);
        // The first wait measures the solution's timeout.
        let first_wait = script.steps.iter().take(3).position(AnyStep::waits_for_event);
        script.steps.insert(
            first_wait.unwrap_or(0) + 1,
            AnyStep::Repeat { share, span: Span::Timeouts(800) },
        );
    }
    script
}
