//! Looks for the one pause that decides whether a given run fails. These are conditions 2 to 5 of
//! [the search](super).

use super::gaps::Gap;
use super::lines;
use super::trials::{Observed, Plan, Trial, Trials, Unproven, first_where};
use course::{Race, SortedSet};
use labrt::watch::{Experiment, GapKind};

/// How many variants of the schedule are tried with a suspect, and without it.
const VARIANTS: usize = 6;
const MIN_FAILING_VARIANTS: usize = 4;

/// Most races are in one of the last gaps, so this many are tried one by one.
const GAPS_BEFORE_BISECTING: usize = 4;

/// If so many gaps prove nothing, simpler runs are a better use of the work.
const MAX_GAPS_PER_ROUND: usize = 12;

/// How often the search begins again with a run that has fewer pauses.
const MAX_FURTHER_ROUNDS: usize = 6;

pub(super) struct Proven {
    pub(super) race: Race,
    pub(super) kind: GapKind,
    pub(super) lacks_debug_lines: bool,
    /// Whether the run passes without the pauses in the other gaps.
    pub(super) needs_other_gaps: bool,
}

enum Round {
    Proven(Box<Proven>),
    /// No pause was proven, but this run fails with fewer of them.
    StillFails(Trial),
    Nothing,
}

pub(super) struct Proof<'p, 't> {
    pub(super) trials: &'p mut Trials<'t>,
    /// The causes of the given failure, and of those that took its place.
    pub(super) causes: &'p mut SortedSet<String>,
    /// No further gap is tried once only this much work is left.
    pub(super) reserved: u64,
}

/// Whether a suspect decides between failing and passing, whatever the threads do later. `plans`
/// gets a filter for the later choices, and returns the runs with and without the suspect.
pub(super) fn decides_variants(
    trials: &mut Trials,
    plans: impl Fn(&dyn Fn(usize) -> bool) -> [Plan; 2],
) -> Result<bool, Unproven> {
    let mut passed = 0;
    for variant in 0..VARIANTS {
        // Variant 0 keeps none of the later choices, and the others keep different shares.
        let [with, without] = plans(&|choice| !choice.is_multiple_of(variant + 1));
        passed += usize::from(!trials.fails(with)?);
        if passed > VARIANTS - MIN_FAILING_VARIANTS || trials.fails(without)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Checks that a late thread alone does not make a run fail. `rest` is that run without the gap's
/// pause. The same pause may lie in a wider gap, whose first operation it cannot precede.
pub(super) fn needs_the_gap(
    trials: &mut Trials,
    run: &Trial,
    gap: &Gap,
    rest: &Plan,
) -> Result<Option<Proven>, Unproven> {
    'gaps: for gap in [gap].into_iter().chain(gap.wider.as_deref()) {
        let Some(race) = lines::describe(gap, &run.accesses, run.seed()) else { continue };
        for pause in gap.earlier_pauses(&run.accesses) {
            let experiment = Experiment { extra_pause: Some(pause), ..Experiment::default() };
            if trials.fails(rest.clone().with(experiment))? {
                continue 'gaps;
            }
        }
        let kind = gap.kind_in(&run.accesses);
        let lacks_debug_lines = lines::lacks_debug_lines(gap, &run.accesses);
        return Ok(Some(Proven { race, kind, lacks_debug_lines, needs_other_gaps: false }));
    }
    Ok(None)
}

impl Proof<'_, '_> {
    pub(super) fn prove(&mut self, original: &Observed) -> Result<Option<Proven>, Unproven> {
        let mut round = self.try_gaps(original)?;
        // Without one pause, another thread may lose the same race. Its gap shows only in that run.
        for _ in 0..MAX_FURTHER_ROUNDS {
            let Round::StillFails(simpler) = &round else { break };
            let Some(observed) = self.trials.observe(simpler.keeping(|_| true))? else { break };
            round = self.try_gaps(&observed)?;
        }
        Ok(if let Round::Proven(proven) = round { Some(*proven) } else { None })
    }

    /// Takes out one pause after the other, from the last on, as long as the run still fails.
    fn try_gaps(&mut self, observed: &Observed) -> Result<Round, Unproven> {
        let Observed { run, gaps } = observed;
        let mut round = Round::Nothing;
        let mut needless = SortedSet::new();
        let mut untried = gaps.as_slice();
        let mut tried = 0;
        while let Some((gap, earlier)) = untried.split_first() {
            untried = earlier;
            let is_needless = gap.pauses.iter().all(|it| needless.contains(it));
            if is_needless || lines::describe(gap, &run.accesses, run.seed()).is_none() {
                continue;
            }
            let rest = run.keeping(|it| !needless.contains(&it) && !gap.pauses.contains(&it));
            let without = self.trials.run(rest.clone())?;
            // One race may violate several invariants.
            if without.failure.is_some() {
                self.causes.extend(without.failure.clone());
                needless.extend(gap.pauses.iter().copied());
                round = Round::StillFails(without);
            } else if self.decides_variants(run, gap, &needless)?
                && let Some(proven) = needs_the_gap(self.trials, run, gap, &rest)?
            {
                let needs_other_gaps = !self.is_enough(observed, gap)?;
                return Ok(Round::Proven(Box::new(Proven { needs_other_gaps, ..proven })));
            }
            tried += 1;
            if self.trials.points_left <= self.reserved {
                return Ok(Round::Nothing);
            }
            if tried == MAX_GAPS_PER_ROUND {
                break;
            }
            if tried == GAPS_BEFORE_BISECTING
                && let Some(index) = self.earliest_sufficient(run, untried)?
            {
                untried = &untried[index..];
                needless = (untried[0].later_choices..run.choices.len()).collect();
            }
        }
        Ok(round)
    }

    /// A failure may show long after its race. Returns the earliest of these gaps after which it
    /// needs no further choice.
    fn earliest_sufficient(
        &mut self,
        run: &Trial,
        gaps: &[Gap],
    ) -> Result<Option<usize>, Unproven> {
        let insufficient = first_where(gaps.len(), |index| {
            let beginning = run.keeping(|it| it < gaps[index].later_choices);
            Ok(self.trials.run(beginning)?.failure != run.failure)
        })?;
        Ok(insufficient.checked_sub(1))
    }

    fn decides_variants(
        &mut self,
        run: &Trial,
        gap: &Gap,
        left_out: &SortedSet<usize>,
    ) -> Result<bool, Unproven> {
        decides_variants(self.trials, |is_in_variant| {
            let is_kept = |choice: usize| {
                !left_out.contains(&choice) && (choice < gap.later_choices || is_in_variant(choice))
            };
            [run.keeping(is_kept), run.keeping(|it| is_kept(it) && !gap.pauses.contains(&it))]
        })
    }

    /// Whether the run fails without the pauses in the gaps of other kinds.
    fn is_enough(&mut self, observed: &Observed, gap: &Gap) -> Result<bool, Unproven> {
        let Observed { run, gaps } = observed;
        let kind = gap.kind_in(&run.accesses);
        let pauses_of = |is_alike: bool| {
            let gaps = gaps.iter().filter(|it| (it.kind_in(&run.accesses) == kind) == is_alike);
            SortedSet::from_iter(gaps.flat_map(|it| it.pauses.iter().copied()))
        };
        let own = pauses_of(true);
        let others = pauses_of(false);
        Ok(self.trials.fails(run.keeping(|it| own.contains(&it) || !others.contains(&it)))?
            || self.trials.fails(run.keeping(|it| own.contains(&it)))?)
    }
}
