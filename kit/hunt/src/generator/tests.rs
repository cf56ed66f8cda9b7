//! The generator writes playable scenarios, and uses each ingredient about as often as intended.

use super::*;
use crate::parts::part_named;
use scenario::KeyOperation::Put;
use scenario::{Action, Party, Step};
use std::collections::BTreeSet;
use std::mem::discriminant;

#[test]
fn every_scenario_can_be_saved_and_read_and_every_step_is_generated() {
    let mut kinds = BTreeSet::new();
    for (part, seed) in
        scenario::edition().parts().iter().copied().flat_map(|it| (0..400).map(move |n| (it, n)))
    {
        let scenario = generate(part, seed);
        kinds.extend(scenario.steps.iter().map(|step| format!("{:?}", discriminant(step))));
        assert_eq!(scenario.to_string().parse(), Ok(scenario), "{} {seed}", part.name);
    }
    // The last five are added afterwards, or only by one lab.
    assert_eq!(
        kinds.len(),
        Step::TEMPLATES.len() - 5,
        "add a move for a new action, or count it here"
    );
}

#[test]
fn few_scenarios_require_a_steady_leader_and_about_half_have_late_copies() {
    let scenarios =
        Vec::from_iter(usual_seeds(0).take(2000).map(|seed| generate(part_named("2D"), seed)));
    let steady = scenarios.iter().filter(|it| it.steps.last() == Some(&Step::Settle {}));
    assert!((70..130).contains(&steady.count()));
    let scenarios = scenarios.into_iter().zip(0..).map(|(it, seed)| with_late_copies(it, seed));
    let with_copies = Vec::from_iter(scenarios.filter(|scenario| scenario.version() == 2));
    assert!((800..1000).contains(&with_copies.len()));
    for scenario in with_copies {
        let read = scenario::edition().read(scenario.to_string().as_bytes());
        assert_eq!(read, Ok(scenario));
    }
}

#[test]
fn a_quarter_of_the_later_scenarios_with_clients_have_a_coarse_clock() {
    for (name, first, expected) in [("3A", 101, 15..35), ("3A", 0, 0..1), ("2B", 101, 0..1)] {
        let part = crate::parts::part_named(name);
        let scenario = |seed| with_coarse_clock(generate(part, seed), seed);
        let coarse =
            Vec::from_iter((first..first + 100).map(scenario).filter(|it| it.version() == 2));
        assert!(expected.contains(&coarse.len()), "{name}: {}", coarse.len());
        for scenario in coarse {
            let read = scenario::edition().read(scenario.to_string().as_bytes());
            assert_eq!(read, Ok(scenario));
        }
    }
}

/// Returns the seeds from this one on, without those for races.
fn usual_seeds(first: u64) -> impl Iterator<Item = u64> {
    (first..).filter(|seed| !races::is_for_races(*seed))
}

#[test]
fn two_of_five_early_scenarios_pause_threads_and_resume_that_after_each_settle() {
    let is_pause = |step: &Step| matches!(step, Step::PauseInGaps { .. });
    for &part in scenario::edition().parts() {
        let scenario = |seed| with_gap_pauses(generate(part, seed), seed);
        let mut scenarios = Vec::from_iter((0..100).map(scenario));
        scenarios.retain(|scenario| scenario.steps.iter().any(is_pause));
        assert_eq!(scenarios.len(), 40, "{}", part.name);
        for scenario in scenarios {
            let settles = |pair: &&[Step]| pair[0] == Step::Settle {};
            assert!(scenario.steps.windows(2).filter(settles).all(|pair| is_pause(&pair[1])));
            let read = scenario::edition().read(scenario.to_string().as_bytes());
            assert_eq!(read, Ok(scenario));
        }
    }
}

/// Returns the scenarios of a part from the first crossing on.
fn later_scenarios(name: &str) -> Vec<Scenario> {
    let part = crate::parts::part_named(name);
    Vec::from_iter(usual_seeds(FIRST_CROSSING).take(400).map(|seed| generate(part, seed)))
}

#[test]
fn a_loss_of_calls_to_the_controllers_is_renewed_for_them_and_healed_in_the_end() {
    let part = crate::parts::part_named("4B");
    let all_servers = Party::Server(Role::All);
    let is_loss = |step: &Step| match step {
        Step::Intercept { action: Action::Lose, from, to, .. } => {
            [*from, *to].contains(&all_servers)
        }
        _ => false,
    };
    let mut renewed = 0;
    for seed in 0..400 {
        let mut generator = Generator::new(part, seed);
        let start = generator.choose_start(false);
        generator.begin(start);
        crossings::cross(&mut generator);
        let steps = &generator.scenario.steps;
        let losses = Vec::from_iter((0..steps.len()).filter(|&at| is_loss(&steps[at])));
        for &at in &losses {
            assert_eq!(steps[at - 1], Step::TurnToControllers {}, "{seed}");
            assert!(steps[at..].contains(&Step::Heal {}), "{seed}");
        }
        renewed += usize::from(losses.len() > 1);
    }
    assert!((15..60).contains(&renewed), "{renewed}");
}

#[test]
fn many_scenarios_have_no_put_that_could_hide_an_earlier_write() {
    let is_put = |step: &Step| matches!(step, Step::UseKey { operation: Put, .. });
    let scenarios = later_scenarios("3A");
    let with_puts = scenarios.iter().filter(|it| it.steps.iter().any(is_put));
    assert!((100..180).contains(&with_puts.count()));
}

#[test]
fn some_servers_take_snapshots_at_intervals_of_their_own() {
    let is_own = |step: &Step| matches!(step, Step::Snapshot { server: Role::Letter(_), .. });
    let scenarios = later_scenarios("2D");
    let uneven = scenarios.iter().filter(|it| it.steps.get(2).is_some_and(is_own));
    assert!((100..180).contains(&uneven.count()));
}

#[test]
fn leaving_out_lone_servers_changes_no_other_scenario() {
    let part = part_named("2B");
    for seed in 0..100 {
        let usual = generate(part, seed);
        let several = generate_with(part, seed, false);
        assert!(several.servers() > 1);
        assert_eq!(usual == several, usual.servers() > 1, "{seed}");
    }
}
