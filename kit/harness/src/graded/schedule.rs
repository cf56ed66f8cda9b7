//! The schedule of a simulated run, from the user's settings.

use crate::run_context::RunContext;
use crate::settings::{ALONE, current};
use crate::slowness;
use course::Simulation;
use labrt::sim::{LatenessSettings, Reorder, Schedule, Simulated};

/// Applies the settings. The seed chooses the rest, but no message overtakes another unless
/// `REORDER` asks for it. In a test beyond the course, threads may be so late that some correct
/// solutions would miss the course's time limits.
pub(super) fn schedule_of(simulation: &Simulation) -> Schedule {
    let (expected_points, severe) =
        current().map_or((0, false), |it| (it.usual.points, it.is_beyond_course));
    let lateness = Some(LatenessSettings { kind: None, severe });
    let mut schedule = Schedule { expected_points, lateness, ..Schedule::default() };
    for (name, value) in simulation.iter() {
        if ![slowness::SETTING, ALONE].contains(&name) {
            let known = schedule.set(name, value);
            known.unwrap_or_else(|| panic!("labrt does not know {name}={value}"));
        }
    }
    schedule
}

/// A new context for a run with these settings.
pub(super) fn context_of(simulation: &Simulation) -> RunContext {
    let is_slowness_off = simulation.get(slowness::SETTING).is_some();
    RunContext { is_slowness_off, ..RunContext::default() }
}

/// The policy, the lateness and the order of messages (unless it is off), as settings: `PREEMPT=0.3
/// LATE=off REORDER=links`.
pub(super) fn describe_schedule<T>(simulated: &Simulated<T>, reorder: Reorder) -> String {
    let words = format!("{} LATE={}", simulated.policy, simulated.lateness);
    if reorder == Reorder::Off { words } else { format!("{words} REORDER={reorder}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use course::settings::OF_SIMULATION;

    #[test]
    fn labrt_knows_each_setting_and_prints_it_as_it_is_set() {
        let words =
            "off spawned woken relock points mixed messages links 0.3 3 1 threads coroutines";
        for setting in OF_SIMULATION {
            let values = words.split(' ').chain(["reliable", "steady"]);
            let values = values.flat_map(|word| setting.read::<String>(word.as_ref()));
            for value in values.filter(|value| !value.is_empty()) {
                let simulation = Simulation::default().with(setting.name(), &value);
                let Schedule { policy, lateness, reorder, .. } = schedule_of(&simulation);
                let printed = match setting.name() {
                    "LATE" => lateness.and_then(|it| it.kind).map(|kind| format!("LATE={kind}")),
                    "REORDER" => Some(format!("REORDER={reorder}")),
                    _ => policy.map(|policy| policy.to_string()),
                };
                let expected = format!("{}={value}", setting.name());
                assert!(printed.is_none_or(|printed| printed == expected), "{expected}");
            }
        }
    }

    #[test]
    fn the_seed_chooses_what_is_not_set() {
        let drawn = schedule_of(&Simulation::default());
        assert_eq!(drawn.lateness, Some(LatenessSettings { kind: None, severe: false }));
        assert_eq!(drawn.reorder, Reorder::Off);
        assert_eq!(drawn.policy, None);
    }
}
