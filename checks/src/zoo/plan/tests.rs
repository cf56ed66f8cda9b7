//! The plan begins with few seeds, and adds more if they do not find the bug.

use super::*;
use crate::zoo::record::{Failure, Stage};
use crate::zoo::sample::{failure, record, stage};

const RULE: &str = "one-vote-per-term";

/// Follows the plan to its end. `named` decides on which seeds a suite names the bug.
fn followed(named: fn(Suite, u32) -> bool) -> Vec<(Suite, Range<u32>)> {
    let rules = [RULE.to_owned()];
    let plan =
        Plan { lab: "2", seed_counts: [10, 40, 100, 200], rules: &rules, on_real_threads: true };
    let mut record = record(Vec::new());
    let mut steps = Vec::new();
    while let Some(ZooStep { suite, seeds }) = plan.next(&record) {
        let failed = seeds.clone().filter(|seed| named(suite, *seed));
        let failures: Vec<Failure> =
            failed.map(|seed| failure("test_2a", u64::from(seed), RULE)).collect();
        record.stages.push(stage(suite, seeds.clone(), failures));
        steps.push((suite, seeds));
        assert!(steps.len() < 14, "{steps:?}");
    }
    steps
}

use Suite::{Beyond, Graded, Hunt, RealThreads};

/// The steps of a hunt that names nothing.
const HUNT: [(Suite, Range<u32>); 4] =
    [(Hunt, 0..50), (Hunt, 50..500), (Hunt, 500..5000), (Hunt, 5000..12_000)];

#[test]
fn a_bug_is_run_with_as_many_seeds_as_it_takes() {
    let few = |suite| [0..10, 10..40, 40..100].map(|seeds| (suite, seeds));
    let last = [(Beyond, 100..200), (Graded, 100..200), (RealThreads, 0..1)];
    let every_seed = followed(|_, _| true);
    assert_eq!(every_seed, [(Graded, 0..10), (Beyond, 0..10), (RealThreads, 0..1)]);
    let every_tenth = followed(|suite, seed| suite == Graded && seed % 10 == 5);
    let expected = [(Graded, 0..10), (Graded, 10..40), (Beyond, 0..10), (RealThreads, 0..1)];
    assert_eq!(every_tenth, expected);
    let expected = [&few(Graded)[..], &few(Beyond), &HUNT, &last].concat();
    assert_eq!(followed(|_, _| false), expected);
    let on_seed_70 = followed(|suite, seed| suite == Beyond && seed == 70);
    assert_eq!(on_seed_70, [&few(Graded)[..], &few(Beyond), &last[2..]].concat());
    let hunted = followed(|suite, seed| suite == Hunt && seed == 70);
    assert_eq!(hunted, [&few(Graded)[..], &few(Beyond), &HUNT[..2], &last[2..]].concat());
}

#[test]
fn on_real_threads_only_the_first_base_is_run() {
    let plan =
        Plan { lab: "2", seed_counts: [10, 40, 100, 200], rules: &[], on_real_threads: false };
    let spent = |suite| stage(suite, 0..12_000, Vec::new());
    let whole = [Graded, Beyond, Hunt].map(spent);
    assert_eq!(plan.next(&record(whole.to_vec())), None);
    assert!(Plan { on_real_threads: true, ..plan }.next(&record(whole.to_vec())).is_some());
}

#[test]
fn only_the_measured_hunt_ends_earlier_on_a_slow_machine() {
    let plan = Plan { lab: "2", seed_counts: seed_counts("2"), rules: &[], on_real_threads: false };
    let after = |cpu_seconds| record(vec![Stage { cpu_seconds, ..stage(Hunt, 0..50, Vec::new()) }]);
    assert_eq!(next_hunt(&after(0.5), "2").map(|step| step.seeds), Some(50..3000));
    assert_eq!(next_hunt(&after(31.0), "2"), None);
    for cpu_seconds in [0.5, 31.0] {
        let step = plan.hunt_until_named(&after(cpu_seconds));
        assert_eq!(step.map(|step| step.seeds), Some(50..500));
    }
}

#[test]
fn a_hunt_goes_on_after_its_last_scenario_but_not_for_ever() {
    let plan = Plan { lab: "2", seed_counts: seed_counts("2"), rules: &[], on_real_threads: false };
    let played = |runs| Stage { runs, ..stage(Hunt, 0..50, vec![failure("hunt_2a", 7, "panic")]) };
    let next = |stages| plan.hunt_until_named(&record(stages)).map(|step| step.seeds.start);
    assert_eq!(next(vec![played(50)]), Some(50));
    assert_eq!(next(vec![played(8)]), Some(8));
    assert_eq!(next((0..MAX_HUNT_STEPS).map(|_| played(8)).collect()), None);
}

#[test]
fn tests_on_real_threads_failed_before_and_are_short() {
    let course = Course::load();
    let part =
        |name: &str| course.parts.iter().find(|part| part.name == name).expect("a known part");
    let failures = |tests: &[(&str, usize)]| {
        tests.iter().map(|(test, count)| ((*test).to_owned(), *count)).collect::<BTreeMap<_, _>>()
    };
    let in_2b = [("count_2b", 3), ("rejoin_2b", 9), ("backup_2b", 3)];
    let all = [&[("figure_8_2c", 10), ("re_election_2a", 1)][..], &in_2b].concat();
    let chosen = real_tests(&course, part("2A"), &failures(&all));
    assert_eq!(chosen, ["rejoin_2b", "count_2b", "backup_2b"], "figure 8 takes long");
    let only_long = failures(&[("figure_8_2c", 10), ("snapshot_install_2d", 1)]);
    assert_eq!(real_tests(&course, part("2C"), &only_long), ["figure_8_2c"]);
    let of_part = real_tests(&course, part("beyond-2A"), &failures(&[]));
    let mut shortest = part("2A").tests.clone();
    shortest.sort_by_key(|test| test.seconds);
    let shortest = Vec::from_iter(shortest.into_iter().take(REAL_TESTS).map(|test| test.name));
    assert_eq!(of_part, shortest);
}

#[test]
fn a_lab_without_a_hunt_plays_no_scenario() {
    let plan = Plan { lab: "1", seed_counts: seed_counts("1"), rules: &[], on_real_threads: false };
    assert_eq!(plan.hunt_until_named(&Record::default()), None);
}
