//! Looks for a race in simpler runs, each of which pauses threads in only one kind of gap.
//!
//! Such a run meets the last condition of [the search](super) by itself. It is cut off after the
//! pause that decides it, so it has no later choices that conditions 3 and 4 could vary. Instead,
//! several runs with different seeds must each need a pause between the same two lines.

use super::gaps::Gap;
use super::lines;
use super::proof::{Proven, needs_the_gap};
use super::trials::{Observed, Plan, Trial, Trials, Unproven, first_where};
use course::{Race, SortedSet};
use labrt::sim::Choices;
use labrt::time::Duration;
use labrt::watch::{Experiment, GapKind, OnlyGap};

/// How many kinds of gaps are tried, and how many runs they get together.
const MAX_SUSPECTS: usize = 8;
const MAX_RUNS: usize = 1000;

/// So many runs must need the pause, and one more for each that needs only a late thread.
const WITNESSES: usize = 2;

/// A thread that was only interrupted gets pauses of up to this length.
const SHORT_PAUSE: Duration = Duration::from_millis(4);

/// After a pause, the thread may have to wait for a lock before its gap ends.
const TIME_AFTER_PAUSE: Duration = Duration::from_secs(1);

/// Other seeds follow in steps of this size, because the hunt's seeds for races do so too.
const SEED_STEP: u64 = 5;
const SEED_COUNT: u64 = 100;

struct Suspect {
    kind: GapKind,
    /// How long such gaps have lasted in the original run, the last one first.
    lengths: Vec<Duration>,
    runs: u64,
    /// The races of the failed runs.
    witnesses: Vec<Race>,
    /// How many runs have failed with the pause before the gap too.
    refutations: usize,
}

enum Testimony {
    For(Box<Proven>),
    Against,
    None,
}

/// Returns a race between two lines that are also the ends of a gap in the `original` run. `own` is
/// the pause that decides that run, which needs only a single failure to confirm it.
pub(super) fn prove(
    trials: &mut Trials,
    original: &Observed,
    causes: &SortedSet<String>,
    mut own: Option<Proven>,
) -> Result<Proven, Unproven> {
    let mut suspects = suspects(original, own.as_ref().map(|own| own.kind));
    let lengths = suspects.iter().flat_map(|it| it.lengths.iter().copied());
    let longest_gap = lengths.max().unwrap_or_default();
    for _ in 0..MAX_RUNS {
        let ranked = suspects.iter_mut().zip(0..).filter(|it| it.0.refutations < WITNESSES);
        let (suspect, _) = ranked.min_by_key(|(it, rank)| it.turn(*rank)).ok_or(Unproven)?;
        let (seed, pauses) = suspect.next_run(original.run.seed(), longest_gap);
        let experiment = Experiment { only_gap: Some(pauses), ..Experiment::default() };
        let run = trials.run(trials.of_seed(seed).along(Choices::default()).with(experiment))?;
        if run.failure.as_ref().is_none_or(|cause| !causes.contains(cause)) {
            continue;
        }
        if let Some(own) = own.take_if(|own| own.kind == suspect.kind) {
            return Ok(own);
        }
        match examine(trials, &run, pauses.longest)? {
            Testimony::For(proven) => {
                suspect.witnesses.push(proven.race.clone());
                if suspect.is_proven_by(&proven.race)
                    && let Some(like) = original.race_like(&proven.race)
                {
                    let seed = original.run.seed();
                    let in_own_run = Some(Box::new(like));
                    let race = Race { seed, is_of_simpler_run: true, in_own_run, ..proven.race };
                    return Ok(Proven { race, ..*proven });
                }
            }
            Testimony::Against => suspect.refutations += 1,
            Testimony::None => {}
        }
    }
    Err(Unproven)
}

/// Returns the kinds of gaps in a run. The `first` leads, and then those with the last pauses.
fn suspects(original: &Observed, first: Option<GapKind>) -> Vec<Suspect> {
    let accesses = &original.run.accesses;
    let is_first = |gap: &&Gap| Some(gap.kind_in(accesses)) == first;
    let mut suspects: Vec<Suspect> = Vec::new();
    for gap in original.gaps.iter().filter(is_first).chain(&original.gaps) {
        let kind = gap.kind_in(accesses);
        let length = gap.length_in(accesses);
        if let Some(known) = suspects.iter_mut().find(|it| it.kind == kind) {
            known.lengths.push(length);
            continue;
        }
        // Nothing could refute a witness against a new thread, which has no earlier operation.
        let is_provable = !kind.starts_thread || Some(kind) == first;
        if is_provable
            && suspects.len() < MAX_SUSPECTS
            && lines::describe(gap, accesses, 0).is_some()
        {
            let lengths = vec![length];
            suspects.push(Suspect {
                kind,
                lengths,
                runs: 0,
                witnesses: Vec::new(),
                refutations: 0,
            });
        }
    }
    suspects
}

impl Suspect {
    /// The lowest runs next. Early suspects get more runs, and so do those with a witness.
    fn turn(&self, rank: u64) -> u64 {
        let weight = if self.witnesses.is_empty() { 8 + 4 * rank } else { 1 };
        (self.runs + 1) * weight
    }

    /// Every other run has the original seed, whose faults are known to be enough.
    fn next_run(&mut self, seed: u64, longest_gap: Duration) -> (u64, OnlyGap) {
        let attempt = self.runs;
        self.runs += 1;
        let is_used = self.witnesses.iter().any(|it| it.seed == seed);
        let steps = if attempt % 2 == 1 || is_used { 1 + attempt % SEED_COUNT } else { 0 };
        // Some races need a long pause, but others need a server that keeps working.
        let length = match attempt % 4 {
            0 => self.lengths.iter().copied().max().unwrap_or_default(),
            3 => longest_gap,
            _ => self.lengths[attempt as usize / 4 % self.lengths.len()],
        };
        let only_gap = OnlyGap {
            kind: self.kind,
            one_in: [1, 2, 4][attempt as usize % 3],
            longest: SHORT_PAUSE.max(length * 3 / 2),
            variant: attempt,
        };
        (seed.wrapping_add(steps * SEED_STEP), only_gap)
    }

    fn is_proven_by(&self, race: &Race) -> bool {
        let alike = self.witnesses.iter().filter(|it| it.has_lines_of(race));
        let seeds = SortedSet::from_iter(alike.map(|it| it.seed));
        seeds.iter().count() >= WITNESSES + self.refutations
    }
}

/// Finds the pause after which a failed run needs no other, and checks that it needs the gap. No
/// pause of the run is longer than `longest`.
fn examine(trials: &mut Trials, run: &Trial, longest: Duration) -> Result<Testimony, Unproven> {
    let pauses = Vec::from_iter(run.choices.all_pauses());
    let up_to = |count: usize| run.keeping(|it| pauses.get(count).is_none_or(|next| it < *next));
    let needed = first_where(pauses.len(), |count| trials.fails(up_to(count)))?;
    // A run that fails without any pause has another bug.
    let Some(decisive) = needed.checked_sub(1) else { return Ok(Testimony::Against) };
    // A stall takes a minute to become a failure, but only the pause needs to be seen.
    let paused_at = run.choices.retain(|it| it <= pauses[decisive]).last_at().unwrap_or_default();
    let beginning = Plan { time_limit: paused_at + longest + TIME_AFTER_PAUSE, ..up_to(needed) };
    let Some(Observed { run: shortest, gaps }) = &trials.observe(beginning)? else {
        return Ok(Testimony::None);
    };
    let is_shown = |gap: &&Gap| lines::describe(gap, &shortest.accesses, 0).is_some();
    let mut around = gaps.iter().filter(|gap| gap.pauses.contains(&pauses[decisive]));
    let Some(gap) = around.find(is_shown) else { return Ok(Testimony::None) };
    let proven = needs_the_gap(trials, shortest, gap, &up_to(decisive))?;
    Ok(proven.map_or(Testimony::Against, |proven| Testimony::For(Box::new(proven))))
}
