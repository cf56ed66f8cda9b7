//! Makes a failing scenario shorter and simpler while it fails in the same way.
//!
//! Whether a scenario fails depends on the seed. A changed scenario plays a few rounds, each with
//! seeds that it has not met before, until it survives one. It is accepted if it failed as many
//! rounds as the best scenario. Until any round has failed, the seed of the original failure counts
//! too. So a scenario does not shrink into one that needs a lucky seed, unless it needed one from
//! the beginning.

use crate::{Role, Scenario};
use std::ops::Range;

/// How many new seeds a changed scenario gets to fail a round.
const SEEDS_PER_ROUND: u64 = 12;

const MAX_ROUNDS: u32 = 4;

/// The result of playing a scenario with some seeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trial {
    /// This seed failed in the same way as the original.
    FailedAlike(u64),
    Survived,
    /// The caller has no time left.
    Stopped,
}

/// Shrinks a scenario that fails with `seed`. `play` runs a scenario with the given seeds until one
/// fails in the same way. Returns the smallest scenario that was found, and a seed that fails it.
pub fn shrink(
    scenario: Scenario,
    seed: u64,
    play: impl FnMut(&Scenario, Range<u64>) -> Trial,
) -> (Scenario, u64) {
    let mut search = Search { best: scenario, seed, next_seed: 0, failed_rounds: 0, play };
    // `None` means that the caller has stopped the search.
    let _ = search.run();
    (search.best, search.seed)
}

struct Search<P> {
    best: Scenario,
    /// A seed with which `best` fails.
    seed: u64,
    next_seed: u64,
    /// How many rounds `best` has failed.
    failed_rounds: u32,
    play: P,
}

impl<P: FnMut(&Scenario, Range<u64>) -> Trial> Search<P> {
    fn run(&mut self) -> Option<()> {
        (self.failed_rounds, _) = self.play_rounds(&self.best.clone())?;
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
        if scenario == self.best || !scenario.is_playable() {
            return Some(false);
        }
        let (failed_rounds, mut failing_seed) = self.play_rounds(&scenario)?;
        if failed_rounds < self.failed_rounds {
            return Some(false);
        }
        let original = self.seed..self.seed.saturating_add(1);
        if failing_seed.is_none() {
            failing_seed = self.find_failing_seed(&scenario, original)?;
        }
        let Some(seed) = failing_seed else { return Some(false) };
        (self.best, self.seed, self.failed_rounds) = (scenario, seed, failed_rounds);
        Some(true)
    }

    /// Returns how many rounds in a row the scenario fails, and the last seed that failed.
    fn play_rounds(&mut self, scenario: &Scenario) -> Option<(u32, Option<u64>)> {
        let (mut failed_rounds, mut failing_seed) = (0, None);
        while failed_rounds < MAX_ROUNDS {
            let new_seeds = self.next_seed..self.next_seed + SEEDS_PER_ROUND;
            self.next_seed = new_seeds.end;
            let Some(seed) = self.find_failing_seed(scenario, new_seeds)? else { break };
            (failed_rounds, failing_seed) = (failed_rounds + 1, Some(seed));
        }
        Some((failed_rounds, failing_seed))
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
    let (mut renamed, founders, mut seen) = (scenario.clone(), scenario.founders(), Vec::new());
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
        let (shrunk, seed) = shrink(scenario(LONG), 1 << 40, fails_with(|seed| seed % 5 == 4));
        assert_eq!((shrunk, seed % 5), (expected.clone(), 4));
        let lucky = shrink(scenario(LONG), 1 << 40, fails_with(|seed| *seed == 1 << 40));
        assert_eq!(lucky, (expected, 1 << 40));
    }

    #[test]
    fn a_search_that_is_stopped_returns_a_scenario_that_fails() {
        for trials in 0..30 {
            let (mut left, mut play) = (0..trials, fails_with(|_| true));
            let (shrunk, _) = shrink(scenario(LONG), 0, |scenario, seeds| {
                left.next().map_or(Trial::Stopped, |_| play(scenario, seeds))
            });
            assert!(has_bug(&shrunk), "{shrunk}");
        }
    }
}
