//! `lab merge`: merges the results of `lab stress` or `lab hunt` from several machines, each of
//! which ran one share, and lists the missing shares.

use crate::report::color::Colors;
use crate::report::console::Console;
use crate::report::json_file::open_json;
use crate::report::table::table;
use crate::report::text::printable;
use crate::report::{stress as report, terminal};
use crate::run::results::{Results, RunSetup, TestResults};
use course::{Error, Exit, MAKE, Mode, Result, RunShare, path_in_command};
use std::path::{Path, PathBuf};

const MAX_LISTED_SHARES: usize = 20;

pub(crate) fn merge(files: &[PathBuf], json: Option<&Path>) -> Result<Exit> {
    let shares = files.iter().map(|file| Ok((file.as_path(), Results::read(file)?)));
    let shares: Vec<(&Path, Results)> = shares.collect::<Result<_>>()?;
    let files = Vec::from_iter(shares.iter().map(|(file, results)| (results.share, *file)));
    let whole = merge_all(shares)?;
    if let Some(json) = open_json(json)? {
        json.write(&whole)?;
    }
    let colors = Colors::for_stdout();
    let unfinished = unfinished_share_lines(&whole, &files);
    let exit = match whole.exit_of_search() {
        Exit::Passed if !unfinished.is_empty() => Exit::Undecided,
        exit => exit,
    };
    let table = table(&whole.tests, true, colors, terminal::width());
    let failures = whole.tests.iter().flat_map(|test| &test.failures);
    let scenarios = failures.filter_map(|it| it.shortest.scenario.as_ref());
    let lines = scenarios.flat_map(|scenario| [""].into_iter().chain(scenario.text.lines()));
    let scenarios: String = lines.map(|line| format!("{}\n", printable(line))).collect();
    let mut text = table + &scenarios + "\n";
    unfinished.iter().for_each(|line| text += &format!("{line}\n"));
    Console::open().print(&(text + &report::final_summary(&whole, exit, colors)));
    Ok(exit)
}

/// Merges the results. The error names two files that do not belong together.
fn merge_all<'c>(shares: Vec<(&Path, Results<'c>)>) -> Result<Results<'c>> {
    let mut shares = shares.into_iter();
    let (first, mut whole) = shares.next().expect("the command line names a file");
    let mut added = vec![(first, whole.clone())];
    for (file, results) in shares {
        if let Some(difference) = first_mismatch(&whole, &results) {
            let (one, other) = (first.display(), file.display());
            return Err(Error::usage(format!("cannot merge {one} and {other}: {difference}")));
        }
        for (earlier, other) in &added {
            for (one, other) in results.tests.iter().zip(&other.tests) {
                if let Some(runs) = one.done.first_overlap(&other.done) {
                    return Err(Error::usage(format!(
                        "cannot merge {} and {}: both have runs {}..{} of {} (is a share listed \
                         twice?)",
                        earlier.display(),
                        file.display(),
                        runs.start,
                        runs.end,
                        one.name
                    )));
                }
            }
        }
        whole.merge(results.clone());
        added.push((file, results));
    }
    Ok(whole)
}

/// Describes the first difference that prevents two results from being merged.
fn first_mismatch(one: &Results, other: &Results) -> Option<String> {
    let facts = |results: &Results| {
        let RunSetup { kit_version, code, settings, runs, hunt_from, .. } = &results.setup;
        let tests = results.tests.iter().map(|test| format!("{} ({})", test.name, test.mode));
        [
            ("versions of the kit", kit_version.clone()),
            ("code", code.clone()),
            ("settings", settings.join(" ")),
            ("tests", tests.collect::<Vec<_>>().join(" ")),
            ("numbers of runs (N)", runs.map_or("unlimited".into(), |runs| runs.to_string())),
            ("first seeds (SEED)", hunt_from.map_or("none".into(), |seed| seed.to_string())),
            ("numbers of shares", results.share.of.to_string()),
        ]
    };
    let mut facts = facts(one).into_iter().zip(facts(other));
    let ((what, one), (_, other)) = facts.find(|(one, other)| one != other)?;
    Some(format!("different {what}: {one} and {other}"))
}

/// Returns a line for each unfinished share, with the command that finishes it.
fn unfinished_share_lines(whole: &Results, files: &[(RunShare, &Path)]) -> Vec<String> {
    let RunSetup { asked, runs, settings, hunt_from, .. } = &whole.setup;
    // A hunt ends at its first failure, whatever the other shares find.
    if whole.is_hunt() && whole.exit_by_failures() != Exit::Passed {
        return Vec::new();
    }
    let (command, seed) = match hunt_from {
        Some(seed) => ("hunt", format!(" SEED={seed}")),
        None => ("stress", String::new()),
    };
    // If the number of runs is unlimited, a share is missing only if it has no run at all.
    let is_unfinished = |share: &RunShare| {
        let part = whole.run_numbers_of(*share);
        let mut tests = whole.tests.iter().filter(|test| !test.given_up);
        let is_missing = |test: &TestResults| test.done.gaps_within(part.clone());
        match runs {
            Some(_) => tests.any(|test| !is_missing(test).is_empty()),
            None => tests.all(|test| is_missing(test) == [part.clone()]),
        }
    };
    let mode = match whole.modes()[..] {
        [] | [Mode::Sim] => String::new(),
        [mode] => format!(" MODE={mode}"),
        _ => String::from(" MODE=both"),
    };
    let number = runs.map(|runs| format!(" N={runs}")).unwrap_or_default();
    let settings: String = settings.iter().map(|setting| format!(" {setting}")).collect();
    let line = |share| {
        let asked = asked.join(" ");
        let command = format!(
            "{MAKE} {command} TEST=\"{asked}\"{number}{seed}{mode}{settings} SHARD={share}"
        );
        let part = whole.run_numbers_of(share);
        let has_runs = |test: &TestResults| test.done.gaps_within(part.clone()) != [part.clone()];
        let file = files.iter().find(|(of, _)| *of == share).map(|(_, file)| path_in_command(file));
        let file = file.unwrap_or_else(|| String::from("file"));
        // A hunt keeps no counts from which it could resume.
        let resume = if whole.is_hunt() { "" } else { " RESUME=1" };
        match whole.tests.iter().any(has_runs) {
            true => format!("share {share} is unfinished: {command}{resume} JSON={file}"),
            false => format!("share {share} is missing: {command} JSON={file}"),
        }
    };
    let mut lines: Vec<String> =
        whole.share.all().filter(is_unfinished).take(MAX_LISTED_SHARES + 1).map(line).collect();
    if lines.len() > MAX_LISTED_SHARES {
        lines[MAX_LISTED_SHARES] = String::from("... and more shares");
    }
    lines
}
