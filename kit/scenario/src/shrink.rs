//! Makes a failing scenario shorter and simpler while it fails in the same way.
//!
//! Whether a scenario fails depends on the seed. A changed scenario plays a few rounds, each with
//! seeds that it has not met before, until it survives one. It is accepted if it failed as many
//! rounds as the best scenario. Until any round has failed, the seed of the original failure counts
//! too. So a scenario does not shrink into one that needs a lucky seed, unless it needed one from
//! the beginning.
//!
//! Most of the work goes into scenarios that no longer fail. So a round has fewer seeds while the
//! best scenario fails often, and no scenario is rejected twice.

use crate::{Feature, Role, Scenario};
use std::collections::BTreeSet;
use std::mem::discriminant;
use std::ops::{Range, RangeInclusive};

/// How many new seeds a changed scenario gets to fail a round.
const SEEDS_PER_ROUND: RangeInclusive<u64> = 4..=12;

/// A round has enough seeds for the best scenario to fail this often.
const FAILURES_PER_ROUND: u64 = 3;

const MAX_ROUNDS: u32 = 4;

/// A run with several groups takes ten times as long, so it gets fewer rounds.
const MAX_ROUNDS_WITH_GROUPS: u32 = 2;

/// The first steps of a generated scenario start the servers, and prepare them for the others.
const SETUP_STEPS: usize = 3;

/// The result of playing a scenario with some seeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trial {
    /// This seed failed in the same way as the original.
    FailedAlike(u64),
    Survived,
    /// The caller has no time left.
    Stopped,
}

impl Scenario {
    /// Shrinks a scenario that fails with `seed`. `play` runs a scenario with the given seeds until
    /// one fails in the same way. Returns the smallest scenario found, and a seed that fails it.
    pub fn shrink(
        self,
        seed: u64,
        play: impl FnMut(&Scenario, Range<u64>) -> Trial,
    ) -> (Scenario, u64) {
        let has_groups = self.part.has(Feature::Groups);
        let mut search = Search {
            max_rounds: if has_groups { MAX_ROUNDS_WITH_GROUPS } else { MAX_ROUNDS },
            best: self,
            seed,
            next_seed: 0,
            failed_rounds: 0,
            seeds_per_round: *SEEDS_PER_ROUND.end(),
            tried: BTreeSet::new(),
            play,
        };
        // `None` means that the caller has stopped the search.
        let _ = search.run();
        (search.best, search.seed)
    }
}

struct Search<P> {
    max_rounds: u32,
    best: Scenario,
    /// A seed with which `best` fails.
    seed: u64,
    next_seed: u64,
    /// How many rounds `best` has failed.
    failed_rounds: u32,
    seeds_per_round: u64,
    /// The texts of the scenarios that have been played.
    tried: BTreeSet<String>,
    play: P,
}

/// The rounds that a scenario has failed in a row.
#[derive(Default)]
struct Rounds {
    failed: u32,
    /// How many seeds these rounds needed.
    seed_count: u64,
    last_failing_seed: Option<u64>,
}

impl<P: FnMut(&Scenario, Range<u64>) -> Trial> Search<P> {
    fn run(&mut self) -> Option<()> {
        let rounds = self.play_rounds(&self.best.clone())?;
        self.adopt_rounds(&rounds);
        self.keep_first_steps()?;
        self.keep_last_steps()?;
        self.remove_kinds_of_steps()?;
        loop {
            let before = self.best.clone();
            self.remove_steps()?;
            self.try_scenario(with_letters_in_order(&self.best))?;
            self.simplify_steps()?;
            if self.best == before {
                return Some(());
            }
        }
    }

    /// A lack of progress shows only at the end, but its cause may come early.
    fn keep_first_steps(&mut self) -> Option<()> {
        loop {
            let mut shorter = self.best.clone();
            shorter.steps.truncate(self.best.steps.len().div_ceil(2));
            if !self.try_scenario(shorter)? {
                return Some(());
            }
        }
    }

    /// Many failures need only what happened shortly before them, and short scenarios are cheap to
    /// try.
    fn keep_last_steps(&mut self) -> Option<()> {
        let mut kept = 4;
        while SETUP_STEPS + kept < self.best.steps.len() {
            let mut shorter = self.best.clone();
            shorter.steps.drain(SETUP_STEPS..self.best.steps.len() - kept);
            self.try_scenario(shorter)?;
            kept += kept / 2;
        }
        Some(())
    }

    /// Removes all steps of one kind at a time, such as every `isolate`, if they are a tenth or
    /// more.
    fn remove_kinds_of_steps(&mut self) -> Option<()> {
        for kind in self.best.steps.clone() {
            let mut shorter = self.best.clone();
            shorter.steps.retain(|step| discriminant(step) != discriminant(&kind));
            if shorter.steps.len() <= self.best.steps.len() * 9 / 10 {
                self.try_scenario(shorter)?;
            }
        }
        Some(())
    }

    /// Removes runs of steps, from long runs to single steps. Later steps go first, because those
    /// after the failure do not matter.
    fn remove_steps(&mut self) -> Option<()> {
        let mut length = self.best.steps.len() / 2;
        while length > 0 {
            let mut end = self.best.steps.len();
            while end > 1 {
                let start = end.saturating_sub(length).max(1);
                let mut shorter = self.best.clone();
                shorter.steps.drain(start..end);
                self.try_scenario(shorter)?;
                end = start;
            }
            length = if length == 3 { 2 } else { length / 2 };
        }
        Some(())
    }

    fn simplify_steps(&mut self) -> Option<()> {
        for index in 0..self.best.steps.len() {
            for step in self.best.steps[index].simpler() {
                let mut simpler = self.best.clone();
                simpler.steps[index] = step;
                if self.try_scenario(simpler)? {
                    break;
                }
            }
        }
        Some(())
    }

    /// Adopts the scenario if it fails. Returns whether it did.
    fn try_scenario(&mut self, scenario: Scenario) -> Option<bool> {
        let is_new = scenario != self.best && self.tried.insert(scenario.to_string());
        if !is_new || !scenario.is_playable() {
            return Some(false);
        }
        let mut rounds = self.play_rounds(&scenario)?;
        if rounds.failed < self.failed_rounds {
            return Some(false);
        }
        if rounds.failed == 0 {
            let original = self.seed..self.seed.saturating_add(1);
            rounds.last_failing_seed = self.find_failing_seed(&scenario, original)?;
        }
        let Some(seed) = rounds.last_failing_seed else { return Some(false) };
        (self.best, self.seed) = (scenario, seed);
        self.adopt_rounds(&rounds);
        Some(true)
    }

    fn adopt_rounds(&mut self, rounds: &Rounds) {
        self.failed_rounds = rounds.failed;
        if rounds.failed == self.max_rounds {
            let seeds = (FAILURES_PER_ROUND * rounds.seed_count).div_ceil(self.max_rounds.into());
            self.seeds_per_round = seeds.clamp(*SEEDS_PER_ROUND.start(), *SEEDS_PER_ROUND.end());
        }
    }

    fn play_rounds(&mut self, scenario: &Scenario) -> Option<Rounds> {
        let mut rounds = Rounds::default();
        while rounds.failed < self.max_rounds {
            let first = self.next_seed;
            self.next_seed += self.seeds_per_round;
            let Some(seed) = self.find_failing_seed(scenario, first..self.next_seed)? else {
                break;
            };
            rounds.failed += 1;
            rounds.seed_count += seed + 1 - first;
            rounds.last_failing_seed = Some(seed);
        }
        Some(rounds)
    }

    fn find_failing_seed(&mut self, scenario: &Scenario, seeds: Range<u64>) -> Option<Option<u64>> {
        match (self.play)(scenario, seeds) {
            Trial::FailedAlike(seed) => Some(Some(seed)),
            Trial::Survived => Some(None),
            Trial::Stopped => None,
        }
    }
}

/// Renames the founders so that A is mentioned first, then B, and so on. The servers that are never
/// mentioned then have the last letters, and can be removed.
fn with_letters_in_order(scenario: &Scenario) -> Scenario {
    let mut renamed = scenario.clone();
    let founders = scenario.founders();
    let mut seen = Vec::new();
    for role in renamed.steps.iter_mut().flat_map(|step| step.roles_mut()) {
        if let Role::Letter(letter) = role
            && usize::from(*letter) < founders
        {
            if !seen.contains(letter) {
                seen.push(*letter);
            }
            *letter = seen.iter().take_while(|it| *it != letter).count() as u8;
        }
    }
    renamed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Step;

    fn scenario(steps: &str) -> Scenario {
        format!("raftlab scenario 1\npart 2C\n{}", steps.replace("; ", "\n")).parse().unwrap()
    }

    const LONG: &str = "start 5 servers; heal; elect E; wait 1.37 timeouts; isolate B; \
                        give E 9 commands; settle; restart all servers; heal; wait 2 heartbeats";

    /// Whether an elected server gets at least three commands before a restart.
    fn has_bug(scenario: &Scenario) -> bool {
        let (mut steps, mut leader) = (scenario.steps.iter(), None);
        steps.any(|step| matches!(step, Step::Elect { server } if leader.insert(*server) == server))
            && steps.any(|step| {
                matches!(step, Step::Give { server, commands }
                    if Some(*server) == leader && commands.0 >= 3)
            })
            && steps.any(|step| matches!(step, Step::Crash { .. }))
    }

    fn fails_with(is_lucky: fn(&u64) -> bool) -> impl FnMut(&Scenario, Range<u64>) -> Trial {
        move |scenario, mut seeds| {
            let seed = seeds.find(is_lucky).filter(|_| has_bug(scenario));
            seed.map_or(Trial::Survived, Trial::FailedAlike)
        }
    }

    #[test]
    fn only_what_the_failure_needs_remains() {
        let expected = scenario("start 1 server; elect A; give A 3 commands; restart A");
        let (shrunk, seed) = scenario(LONG).shrink(1 << 40, fails_with(|seed| seed % 5 == 4));
        assert_eq!((shrunk, seed % 5), (expected.clone(), 4));
        let lucky = scenario(LONG).shrink(1 << 40, fails_with(|seed| *seed == 1 << 40));
        assert_eq!(lucky, (expected, 1 << 40));
    }

    #[test]
    fn a_search_that_is_stopped_returns_a_scenario_that_fails() {
        for trials in 0..30 {
            let (mut left, mut play) = (0..trials, fails_with(|_| true));
            let (shrunk, _) = scenario(LONG).shrink(0, |scenario, seeds| {
                left.next().map_or(Trial::Stopped, |_| play(scenario, seeds))
            });
            assert!(has_bug(&shrunk), "{shrunk}");
        }
    }
}
