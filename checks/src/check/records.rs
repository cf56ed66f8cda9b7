//! The step that records graded tests on real threads, and replays each of them.

use super::CheckRun;
use super::programs::{lab, output};
use super::reference::{SHORT_TESTS, run_lab_test};
use course::{LabKind, Result, Run, RunVerdict, about};
use staff::results::Results;
use staff::work_tree::target_directory;
use std::fs;
use std::path::Path;
use trace::Event;

/// `make check-all` replays some short tests. In the sweep, each lab is a case.
pub fn record_and_replay(check: &CheckRun) -> Result<()> {
    let tests = if check.case.is_empty() { SHORT_TESTS } else { check.case };
    let json = target_directory().join("check.json");
    let arguments = format!("--mode=os --optimized=1 --keep {tests}");
    let results = run_lab_test(check, &arguments, &[], &[("EVENTS", "1")], &json)?;
    for (test, run) in results.all() {
        let about_test = |why| format!("{test}: {why}");
        let again = replay(run, &json).map_err(about_test)?;
        let kind = check.course.test(test).and_then(|(part, _)| LabKind::of(part.lab()));
        if kind == Some(LabKind::Batch) {
            println!("{test}: the replay has the same figures");
            continue;
        }
        let events = compare_events(run, &again).map_err(about_test)?;
        let kib = run.record_file().and_then(|file| file.metadata().ok());
        let kib = kib.map_or(0, |file| file.len() >> 10);
        println!("{test}: the replay has the same {events} events, from {kib} KiB");
    }
    Ok(())
}

/// Returns the replay, which must pass with the same figures.
fn replay(run: &Run, json: &Path) -> Result<Run> {
    let record = run.record_file().ok_or("the run has left no record")?;
    let mut lab = lab(&["replay", "--optimized=1", "--record"]);
    lab.arg(record).arg("--json").arg(json);
    output(&mut lab)?;
    let results = Results::read(&fs::read(json).map_err(about(json))?)?;
    let (_, again) = results.all().next().ok_or("the replay has not run")?;
    if again.verdict != RunVerdict::Pass {
        return Err(format!("{}; its record is {}", again.summary(), record.display()).into());
    }
    if again.figures != run.figures {
        return Err(format!("the figures are {:?}, then {:?}", run.figures, again.figures).into());
    }
    Ok(again.clone())
}

/// Returns the number of events that were compared.
fn compare_events(run: &Run, again: &Run) -> Result<usize> {
    // The recorded run goes on after the end of its record.
    let first = events(run)?;
    let second = events(again)?;
    match first.iter().zip(&second).find(|(one, other)| one != other) {
        Some((one, other)) => {
            Err(format!("the run has {one:?}, but its replay has {other:?}").into())
        }
        None if second.is_empty() => Err("the replay has no events".into()),
        None => Ok(first.len().min(second.len())),
    }
}

/// Returns the events up to the first gap in their file, with their times and threads. Their
/// numbers are left out, because log lines have numbers too.
fn events(run: &Run) -> Result<Vec<Event>> {
    let file = run.files.as_ref().ok_or("the run has left no files")?.join(trace::file::NAME);
    let events = trace::file::read(&file).map_err(about(&file))?.events;
    let whole = events.into_iter().zip(1..).take_while(|(event, number)| event.number == *number);
    let recorded = whole.filter(|(event, _)| event.what.digest().is_some());
    Ok(recorded.map(|(event, _)| Event { number: 0, ..event }).collect())
}
