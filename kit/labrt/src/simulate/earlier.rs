//! `labrt::simulate`, which serves the programs of two releases that gave it different meanings.
//!
//! In 2026.2b, all seeds run in the caller's process and share its statics. In 2026.3, each seed
//! has a copy of the process, unless the closure owns something. Nothing at the call shows which
//! meaning a program expects, so this function provides both. CHANGELOG.md lists the exceptions.

use super::Simulation;
use super::runner::{RunOutput, SeedRunner};
use crate::sim::LateKind;
use crate::sim::guard::write_to_stderr;
use crate::sim::world_rules::RunPurpose;

/// Runs `body` for each seed, on simulated threads and in virtual time. Use a [`Simulation`]
/// instead, which says where the runs take place.
///
/// If `body` owns something, such as an `Arc`, each seed runs in this process. Otherwise, each seed
/// first runs in its own copy of the process, which gives the verdict. Then all seeds run in one
/// copy, without late threads. If they pass there too, they run in this process, so that they leave
/// their results in statics.
///
/// In this process, a `OnceLock` or `LazyLock` starts afresh in each run. When a run has passed,
/// the threads that still sleep are unwound, so `unsafe` code must expect a panic from `sleep`.
///
/// # Panics
/// At the first seed that fails, with a report of the failure and the last operations.
#[deprecated(
    note = "use `Simulation::new().run(..)`, or `Simulation::new().in_this_process().run(..)` to \
            collect results; `simulate` may run a seed three times, and leaves statics changed"
)]
#[track_caller]
pub fn simulate<F: Fn() + Clone + Send + 'static>(seeds: impl IntoIterator<Item = u64>, body: F) {
    let mut seeds = seeds.into_iter();
    #[cfg(unix)]
    if !std::mem::needs_drop::<F>() {
        let runner = SeedRunner::new(settings(RunPurpose::Verdict), body);
        let mut passed = Vec::new();
        let mut output = RunOutput::held();
        check_seeds(&runner, &mut seeds.inspect(|seed| passed.push(*seed)), &mut output);
        return leave_results(&runner, &passed, output);
    }
    let runner = SeedRunner::new(settings(RunPurpose::VerdictAndResults), body);
    check_seeds(&runner, &mut seeds, &mut RunOutput::held());
}

fn settings(purpose: RunPurpose) -> Simulation {
    let simulation = Simulation { purpose: Some(purpose), ..Simulation::new() };
    match purpose {
        RunPurpose::Verdict => simulation,
        RunPurpose::Results => simulation.in_this_process().late(LateKind::Off),
        RunPurpose::VerdictAndResults => simulation.in_this_process(),
    }
}

/// Panics at the first seed that fails. A program of 2026.2b knows no late threads, so a seed in
/// which they only make a short timeout expire gets a warning instead.
#[track_caller]
fn check_seeds<F: Fn() + Clone + Send + 'static>(
    runner: &SeedRunner<F>,
    seeds: &mut dyn Iterator<Item = u64>,
    output: &mut RunOutput,
) {
    let mut seeds = seeds.peekable();
    let first_seed = seeds.peek().copied();
    let punctual = runner.with_settings(runner.settings.clone().late(LateKind::Off));
    let mut has_warned = false;
    while let Err((seed, failure)) = runner.run_each(&mut seeds, output) {
        let is_excused = failure.follows_short_timeout
            && punctual.run_each(&mut [seed].into_iter(), &mut RunOutput::held()).is_ok();
        if !is_excused {
            output.print();
            runner.fail(seed, &failure, first_seed);
        }
        if !has_warned {
            has_warned = true;
            write_to_stderr(format_args!(
                "warning: {}: seed {seed} fails if late threads make a timeout below 20 ms expire, \
                 so it was repeated without them; `Simulation::new().run([{seed}], ..)` shows the \
                 failure\n",
                runner.name
            ));
        }
    }
}

/// Repeats seeds that have passed in copies, so that they leave their results in this process. A
/// rehearsal keeps a program that needs fresh statics from damaging this process. `output` is that
/// of the copies, and is printed only if this process does not print it again.
#[cfg(unix)]
#[track_caller]
fn leave_results<F: Fn() + Clone + Send + 'static>(
    runner: &SeedRunner<F>,
    seeds: &[u64],
    mut output: RunOutput,
) {
    /// Only one simulation at a time can use a `static` lock.
    static TURN: parking_lot::Mutex<()> = parking_lot::Mutex::new(());

    let runner = runner.with_settings(settings(RunPurpose::Results));
    let run_all = |_| {
        let ended = runner.run_each(&mut seeds.iter().copied(), &mut RunOutput::held());
        ended.map_err(|(_, failure)| failure)
    };
    let mut once = seeds.iter().copied().take(1);
    let rehearsal = super::fork_server::run_each(&mut once, &run_all, &mut RunOutput::held());
    let ended = rehearsal.map_err(|(_, failure)| failure).and_then(|()| {
        let _turn = TURN.lock();
        run_all(0)
    });
    if let Err(failure) = ended {
        // These runs had no late threads, so they may have found a bug that the first ones missed.
        let apart = runner.with_settings(settings(RunPurpose::Verdict).late(LateKind::Off));
        check_seeds(&apart, &mut seeds.iter().copied(), &mut RunOutput::held());
        output.print();
        write_to_stderr(format_args!(
            "warning: {}: each seed passes in its own copy of the process, but not if the seeds \
             share this one, so statics lack their results; choose `Simulation::new().run(..)` or \
             `Simulation::new().in_this_process().run(..)`. The failure: {:.150}\n",
            runner.name,
            failure.report.lines().next().unwrap_or_default(),
        ));
    }
}
