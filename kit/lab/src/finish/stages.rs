//! The commands that finish a part, and their order.

use crate::arguments::{StressArguments, TestArguments};
use crate::exit::CommandError;
use crate::run::profile::{Profile, first_scenarios};
use crate::select::{SelectedTest, with_earlier_parts};
use crate::session::selected;
use course::{Course, MAKE, Mode, Part, Simulation, sorted};
use std::num::NonZeroU32;

/// The scheduling points of a first look at some tests. Unless one seed is long, it needs no
/// optimizer. It is short, because a later stage plays the same seeds much faster.
const POINTS_OF_FIRST_LOOK: u64 = 400_000;

/// The scheduling points for the graded tests, and as many for those beyond. Nearly all bugs that
/// they find show within ten seeds, so further time is better spent on the hunt.
const POINTS_OF_TESTS: u64 = 45_000_000;

const FEWEST_SEEDS: u64 = 10;
const SEEDS: u64 = crate::arguments::SEEDS;
const MANY_SEEDS: u64 = 1000;

/// In a part without a hunt, the tests beyond the course get the hunt's time.
const SEEDS_WITHOUT_HUNT: u64 = 300;

/// The hunt gets fewer scenarios if one has more than this many points, as with shards.
const POINTS_OF_LIGHT_SCENARIO: u64 = 30_000;
const SCENARIOS: u32 = 6000;
const HEAVY_SCENARIOS: u32 = 4000;

/// About how many points the two builds simulate in a second.
const UNOPTIMIZED_SPEED: u64 = 300_000;
const OPTIMIZED_SPEED: u64 = 3_000_000;

pub struct Stage {
    /// The command of make that does the same.
    pub command: String,
    pub work: Work,
}

pub enum Work {
    Test(TestArguments),
    Hunt(StressArguments),
}

/// Returns the stages, the cheapest first. Those that need the optimized build come last. `common`
/// has the settings of all stages.
pub fn of(
    course: &Course,
    part: &Part,
    common: &TestArguments,
) -> Result<Vec<Stage>, CommandError> {
    let mut stages = vec![on_real_threads(course, part, common)];
    stages.extend(simulations(part, MANY_SEEDS, common));
    let seeds = if course.hunt(part).is_some() { SEEDS } else { SEEDS_WITHOUT_HUNT };
    for extra in [course.examples(part), course.beyond(part)].into_iter().flatten() {
        stages.extend(simulations(extra, seeds, common));
    }
    if let Some(hunt) = course.hunt(part) {
        let first = first_scenarios(&[SelectedTest { part: hunt, test: &hunt.tests[0] }]);
        stages.push(hunting(hunt, 0, first, common));
        let is_light = points_of(hunt) <= POINTS_OF_LIGHT_SCENARIO;
        let count = if is_light { SCENARIOS } else { HEAVY_SCENARIOS };
        let optimized = common.optimized.or(Some(true));
        stages.push(hunting(hunt, first, count, &TestArguments { optimized, ..common.clone() }));
    }
    let mut costed = Vec::new();
    for stage in stages {
        costed.push((stage.cost(course)?, stage));
    }
    sorted::sort_by_key(&mut costed, |(cost, _)| *cost);
    Ok(costed.into_iter().map(|(_, stage)| stage).collect())
}

impl Stage {
    /// Whether the stage simulates this seed of the part's tests.
    pub fn plays(&self, part: &Part, seed: u64) -> bool {
        match &self.work {
            Work::Test(arguments) => {
                let is_meant = |name: &String| {
                    *name == part.name || part.plays_scenarios() && name == part.in_course()
                };
                arguments.selectors.iter().any(is_meant)
                    && !part.is_hunt()
                    && arguments.request.seeds.is_some_and(|seeds| seeds.contains(seed))
            }
            Work::Hunt(hunt) => {
                let first = u64::from(hunt.hunt_from.unwrap_or(0));
                let count = u64::from(hunt.runs.map_or(0, u32::from));
                part.is_hunt() && (first..first + count).contains(&seed)
            }
        }
    }

    /// Whether the stage needs the optimized build, and about how many milliseconds it takes.
    fn cost(&self, course: &Course) -> Result<(bool, u64), CommandError> {
        let (arguments, runs) = match &self.work {
            Work::Test(arguments) => (arguments, arguments.runs()),
            Work::Hunt(hunt) => (&hunt.tests, hunt.runs.map_or(0, u32::from)),
        };
        let tests = selected(course, arguments)?;
        let is_optimized = match &self.work {
            Work::Test(_) => Profile::of(arguments, &tests) == Profile::Optimized,
            Work::Hunt(_) => arguments.optimized == Some(true),
        };
        let speed = if is_optimized { OPTIMIZED_SPEED } else { UNOPTIMIZED_SPEED };
        let milliseconds = |it: &SelectedTest| match arguments.request.mode {
            Mode::Sim => it.test.scheduling_points * u64::from(runs) * 1000 / speed,
            Mode::Os | Mode::Process => it.test.seconds * 1000 / it.part.tests_per_core as u64,
        };
        Ok((is_optimized, tests.iter().map(milliseconds).sum()))
    }
}

fn points_of(part: &Part) -> u64 {
    part.tests.iter().map(|test| test.scheduling_points).sum()
}

/// A first look at the part's tests, and then all seeds, unless the first look covers them.
fn simulations(part: &Part, most_seeds: u64, common: &TestArguments) -> Vec<Stage> {
    let seeds = (POINTS_OF_TESTS / points_of(part).max(1)).clamp(FEWEST_SEEDS, most_seeds);
    let first = (POINTS_OF_FIRST_LOOK / points_of(part).max(1)).clamp(1, FEWEST_SEEDS);
    let mut counts = vec![first, seeds];
    counts.dedup();
    let is_named_alone = part.is_beyond() && !part.plays_scenarios();
    let prefix = if is_named_alone { "" } else { "sim-" };
    let stage = |count: u64| {
        let mut arguments = selecting(vec![part.name.clone()], common);
        arguments.request.mode = Mode::Sim;
        arguments.request.seeds = count.to_string().parse().ok();
        arguments.with_scenarios = true;
        // The last stage needs the optimized build anyway.
        arguments.optimized = common.optimized.or((count > first).then_some(true));
        let command = format!("{MAKE} {prefix}{} SEEDS={count}", part.name);
        Stage { command, work: Work::Test(arguments) }
    };
    counts.into_iter().map(stage).collect()
}

/// Returns the command that continues the hunt where these stages end.
pub fn further_search(stages: &[Stage]) -> Option<String> {
    let hunts = stages.iter().filter_map(|stage| match &stage.work {
        Work::Hunt(hunt) => Some(hunt),
        Work::Test(_) => None,
    });
    let last = hunts.max_by_key(|hunt| hunt.hunt_from)?;
    let end = last.hunt_from? + u32::from(last.runs?);
    Some(format!("{MAKE} {} SEED={end} FOR=10m", last.tests.selectors.first()?))
}

fn on_real_threads(course: &Course, part: &Part, common: &TestArguments) -> Stage {
    let parts = with_earlier_parts(course, part);
    let names: Vec<String> = parts.iter().map(|it| it.name.clone()).collect();
    let command = match &names[..] {
        [name] => format!("{MAKE} test-{name}"),
        names => format!("{MAKE} test TEST=\"{}\"", names.join(" ")),
    };
    let mut arguments = selecting(names, common);
    arguments.request.mode = Mode::Os;
    arguments.request.simulation = Simulation::default();
    Stage { command, work: Work::Test(arguments) }
}

fn hunting(hunt: &Part, from: u32, count: u32, common: &TestArguments) -> Stage {
    let seed = if from == 0 { String::new() } else { format!(" SEED={from}") };
    let build = if common.optimized == Some(true) { " OPTIMIZED=1" } else { "" };
    let command = format!("{MAKE} {} N={count}{seed}{build}", hunt.name);
    let tests = selecting(vec![hunt.name.clone()], common);
    let runs = NonZeroU32::new(count);
    Stage {
        command,
        work: Work::Hunt(StressArguments { runs, ..StressArguments::hunt(tests, from) }),
    }
}

fn selecting(selectors: Vec<String>, common: &TestArguments) -> TestArguments {
    TestArguments { selectors, first: true, is_stage: true, ..common.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn commands(name: &str) -> Vec<String> {
        let course = Course::load();
        let stages = of(&course, course.parts_named(name)[0], &TestArguments::default());
        stages.expect("the part exists").into_iter().map(|stage| stage.command).collect()
    }

    #[test]
    fn the_cheapest_stages_come_first_and_the_optimizer_last() {
        let expected = [
            "make beyond-2B SEEDS=1",
            "make sim-2B SEEDS=9",
            "make hunt-2B N=100",
            "make test TEST=\"2A 2B\"",
            "make beyond-2B SEEDS=100",
            "make hunt-2B N=6000 SEED=100 OPTIMIZED=1",
            "make sim-2B SEEDS=1000",
        ];
        assert_eq!(commands("2B"), expected);
    }

    #[test]
    fn a_part_without_a_hunt_gets_more_seeds_beyond_the_course() {
        let commands = commands("1A");
        assert!(commands.contains(&"make beyond-1A SEEDS=300".into()), "{commands:?}");
    }

    #[test]
    fn a_service_is_simulated_once_before_its_longer_stages() {
        let commands = commands("3A");
        let place = |command: &str| commands.iter().position(|it| it == command).expect(command);
        assert!(place("make sim-3A SEEDS=1") < place("make test-3A"));
        assert!(place("make sim-3A SEEDS=1") < place("make sim-3A SEEDS=10"));
    }
}
