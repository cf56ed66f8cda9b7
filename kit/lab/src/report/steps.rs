//! Describes the steps of a scenario: in the report of a failure, and if they have no effect.

use crate::report::diagnosis::Section;
use crate::report::text::short;
use crate::run::results::{Results, TestResults};
use crate::run::scenario_files;
use course::{Playback, Run, RunVerdict, SortedSet};
use scenario::{Scenario, Step, with_servers};
use std::fmt::Write;

/// A report lists at most this many steps, which end near the failure.
const MAX_LISTED_STEPS: usize = 25;

fn playback(run: &Run) -> Option<&Playback> {
    run.simulated.as_ref()?.playback.as_ref()
}

/// Reads the scenario of a failed run, if it played one and its files were kept.
fn scenario(run: &Run) -> Option<Result<Scenario, String>> {
    let file = run.files.as_ref()?.join(scenario::FILE_NAME);
    file.exists().then(|| scenario_files::read(&file).map_err(|problem| problem.to_string()))
}

/// Names the step in which a scenario has failed.
pub(crate) fn last_step(run: &Run) -> Option<String> {
    let Playback { last_step: number, roles, .. } = playback(run)?;
    Some(match in_words(&scenario(run)?.ok()?, roles).get(number.checked_sub(1)?) {
        Some(step) => format!("action {number}: {step}"),
        None => String::from("the `settle` that follows the scenario's last action"),
    })
}

/// Returns the steps, with servers in the place of letters. `roles` names those of the first group,
/// so the letters stay when the scenario has turned to another one.
fn in_words(scenario: &Scenario, roles: &str) -> Vec<String> {
    let mut has_turned = false;
    let text = |step: &Step| {
        has_turned |= matches!(step, Step::TurnToGroup { .. } | Step::TurnToControllers {});
        with_servers(&step.to_string(), if has_turned { "" } else { roles })
    };
    scenario.steps.iter().map(text).collect()
}

/// Returns the numbered steps of a failed run. Like all other rows, they name servers, not roles.
pub(crate) fn listed(run: &Run) -> Option<Section> {
    Some(match scenario(run)? {
        Ok(scenario) => list_steps(run, &scenario),
        Err(problem) => {
            Section::new(format!("the scenario is unreadable: {}:{problem}", scenario::FILE_NAME))
        }
    })
}

fn list_steps(run: &Run, scenario: &Scenario) -> Section {
    let played = playback(run).cloned().unwrap_or_default();
    let mut steps = in_words(scenario, &played.roles);
    if played.last_step > steps.len() {
        steps.push(String::from("settle"));
    }
    let end = played.last_step.max(MAX_LISTED_STEPS).min(steps.len());
    let start = end.saturating_sub(MAX_LISTED_STEPS);
    let mut heading =
        format!("the scenario of part {}{}", scenario.part.name, course::edition().suffix());
    if scenario.version() > 1 {
        let _ = write!(heading, ", version {}", scenario.version());
    }
    if !played.roles.is_empty() {
        let _ = write!(heading, ", where {}", played.roles);
    }
    if end - start < steps.len() {
        let _ = write!(heading, "; {} has all actions", scenario::FILE_NAME);
    }
    let mut section = Section::new(heading);
    for (step, number) in steps.iter().zip(1..).take(end).skip(start) {
        let remark = match number {
            _ if number > scenario.steps.len() => "   # ends every scenario; the failure came here",
            _ if number == played.last_step => "   # the failure came here",
            _ if !played.steps_without_effect.contains(&number) => "",
            _ if scenario.steps.get(number - 1).is_some_and(Step::waits_for_event) => {
                "   # waited in vain"
            }
            _ => "   # had no effect",
        };
        section.add(format!("{number:>3}  "), format!("{step}{remark}"));
    }
    section
}

/// Returns a line for each step of a student's scenario that had no effect in any run, if all runs
/// passed.
pub(crate) fn steps_without_effect(results: &Results) -> String {
    results.tests.iter().filter_map(never_effective_steps).collect()
}

fn never_effective_steps(test: &TestResults) -> Option<String> {
    let file = test.selected().test.scenario.as_ref()?;
    let scenario = scenario_files::read(file).ok()?;
    let mut steps = scenario.steps.iter().zip(1..).collect::<Vec<_>>();
    if test.selected().part.has_examples() {
        // The guide asks for a change of members that a correct leader refuses.
        steps.retain(|(_, number)| !ends_with_second_removal(&scenario.steps[..*number]));
    }
    for run in &test.runs {
        let passed = playback(run).filter(|_| run.verdict == RunVerdict::Pass)?;
        let missed: SortedSet<&usize> = passed.steps_without_effect.iter().collect();
        steps.retain(|(_, number)| missed.contains(number));
    }
    let (path, runs) = (short(file), test.runs.len());
    let when = if runs == 1 { String::from("this run") } else { format!("any of {runs} runs") };
    let line = |(step, number)| {
        format!(
            "note  {}: action {number} ({step}) had no effect in {when}, so the pass may prove \
             nothing\n",
            path.display()
        )
    };
    (runs > 0).then(|| steps.into_iter().map(line).collect())
}

/// Whether the last step asks for a removal while the one before it is still pending.
fn ends_with_second_removal(steps: &[Step]) -> bool {
    matches!(steps, [.., Step::Remove { .. }, Step::Remove { .. }])
}

#[test]
fn only_the_second_of_two_removals_may_be_refused() {
    let text = "raftlab scenario 1\npart 5A\nstart 3 servers\nask A to remove C\n\
                ask A to remove B\nheal\nask A to remove B";
    let scenario = text.parse::<Scenario>().expect("a scenario");
    let refused = (1..=5).filter(|number| ends_with_second_removal(&scenario.steps[..*number]));
    assert_eq!(refused.collect::<Vec<_>>(), [3]);
}

#[test]
fn only_the_steps_for_the_first_group_name_servers() {
    let text =
        "raftlab scenario 1\npart 4B\nstart 3 servers\nisolate A\nturn to group 101\nisolate A";
    let scenario: scenario::Scenario = text.parse().expect("a scenario");
    let steps = in_words(&scenario, "A is 100.2");
    assert_eq!([&steps[1], &steps[3]], ["isolate 100.2", "isolate A"]);
}
