//! Finds out whether a failure needs a spurious wake-up from a condvar.
//!
//! A correct thread checks its condition and waits again, so that no time passes and no other
//! thread notices. The wake-up is therefore blamed only if all of this holds:
//!
//! 1. The thread did not go straight back to the same wait.
//! 2. The wake-up decides between failing and passing, whatever the threads do later.
//! 3. Other seeds do not fail like this without spurious wake-ups.

use super::proof::decides_variants;
use super::trials::{Trial, Trials, Unproven, first_where};
use super::{OTHER_SEEDS, lines};
use crate::accesses::Access;
use course::{ActionKind, SortedSet, ThreadAction};
use labrt::watch::Experiment;

/// `run` is a failed run with its accesses. Returns the wait that the failure needs to end early.
pub(super) fn guilty_wait(
    trials: &mut Trials,
    run: &Trial,
) -> Result<Option<ThreadAction>, Unproven> {
    let accesses = &run.accesses;
    let suspects = Vec::from_iter((0..accesses.len()).filter(|it| is_unchecked(accesses, *it)));
    let from = |suspect: usize| until(accesses[suspect].position.points);
    let up_to = |suspect: usize| until(accesses[suspect].position.points + 1);
    let Some(&first) = suspects.first() else { return Ok(None) };
    if trials.run(run.keeping(|_| true).with(from(first)))?.failure == run.failure {
        return Ok(None);
    }
    // The earliest wake-up after which the failure needs no other.
    let index = first_where(suspects.len() - 1, |index| {
        trials.fails(run.keeping(|_| true).with(up_to(suspects[index])))
    })?;
    let suspect = suspects[index];
    let is_decisive = decides_variants(trials, |is_in_variant| {
        let plan = run.keeping(|it| it < accesses[suspect].position.choices || is_in_variant(it));
        [plan.clone().with(up_to(suspect)), plan.with(from(suspect))]
    })?;
    if !is_decisive {
        return Ok(None);
    }
    for step in 1..=OTHER_SEEDS {
        let other = trials.of_seed(run.seed().wrapping_add(step)).with(until(0));
        if trials.run(other)?.failure == run.failure {
            return Ok(None);
        }
    }
    let with_caller = trials.repeat(run, SortedSet::from_iter([suspect]))?;
    Ok(with_caller.and_then(|run| lines::describe_access(&run.accesses, suspect)))
}

fn until(points: u64) -> Experiment {
    Experiment { spurious_until: Some(points), ..Experiment::default() }
}

/// Whether this is a wait that ends spuriously, and after which the thread goes on.
fn is_unchecked(accesses: &[Access], index: usize) -> bool {
    let wait = &accesses[index];
    let own = accesses[index + 1..].iter().filter(|it| it.thread == wait.thread);
    // The wait releases the lock and takes it again. The condition may use atomics.
    let mut after_wait = own.skip_while(|it| !it.takes_lock()).skip(1);
    let is_same_wait = |it: &Access| it.kind == ActionKind::Await && it.site == wait.site;
    wait.is_spurious && !after_wait.find(|it| !it.is_atomic()).is_some_and(is_same_wait)
}
