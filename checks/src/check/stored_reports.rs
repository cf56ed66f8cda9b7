//! Repeats the runs of the [stored reports](checks::reports), and compares or rewrites them.

use super::CheckRun;
use crate::places;
use crate::problem::Problem;
use checks::reports::excerpt::{begins_entry, has_label};
use checks::reports::{self, REWRITE, StoredReport};
use checks::tree::{replace_file, root, sources};
use course::Course;
use handout::tree::Tree;
use staff::work_tree::remove;
use staff::zoo::firing;
use staff::zoo::patch::{Kind, Patch, Zoo};
use staff::zoo::plant::Planter;

/// With these settings, the output depends neither on the cores nor on the user's environment.
const SETTINGS: [&str; 4] = ["JOBS=1", "LC_ALL=C", "NO_COLOR=1", "RUST_BACKTRACE=0"];

/// The labels of the entries that depend on this machine's paths or on real time.
const NOISY_LABELS: [&str; 4] = ["picture", "files", "shrunk", "more"];

/// Words of the lines that sum up a command or show its progress, in real time.
const NOISY_WORDS: [&str; 3] = [" s of CPU", " scenarios of ", " tests done, "];

/// Checks that each command still prints its stored report. Tidy compares the samples with these.
pub(super) fn compare(check: &CheckRun) -> Result<(), Problem> {
    let stored = reports::read_all()?;
    for (old, new) in stored.iter().zip(repeat(check.course, &stored)?) {
        if let Some(difference) = first_difference(&old.output, &new.output) {
            let path = old.path();
            let advice = format!("if the change is intended, run `{REWRITE}`");
            return Err(Problem::Found(format!("{}: {difference}\n{advice}", path.display())));
        }
    }
    check.add_passed(stored.len());
    Ok(())
}

/// Rewrites the stored reports, and then the samples in all pages.
pub(super) fn rewrite(check: &CheckRun) -> Result<(), Problem> {
    let reports = repeat(check.course, &reports::read_all()?)?;
    for report in &reports {
        replace_file(&root().join(report.path()), report.text())?;
    }
    for page in sources().iter().filter(|source| source.is("md")) {
        let text = reports::with_samples(page, &reports).map_err(Problem::Found)?;
        if text != page.text {
            replace_file(&root().join(&page.path), text)?;
            println!("{} has changed: does its text still fit the samples?", page.path.display());
        }
    }
    Ok(())
}

/// Returns the reports with the output that their commands print now.
fn repeat(course: &Course, stored: &[StoredReport]) -> Result<Vec<StoredReport>, String> {
    let zoo = Zoo::read(course)?;
    let planter = places::planter(course)?;
    let mut repeated = Vec::new();
    for report in stored {
        println!("{}: make {}", report.name, report.arguments);
        let output = run(report, &patches(&zoo, report)?, &planter)?;
        repeated.push(StoredReport { output: without_noise(&output), ..report.clone() });
    }
    Ok(repeated)
}

fn patches<'z>(zoo: &'z Zoo, report: &StoredReport) -> Result<Vec<&'z Patch>, String> {
    let Some(name) = &report.bug else { return Ok(Vec::new()) };
    let unknown = || format!("{}: the zoo has no bug {name}", report.path().display());
    let bug = zoo.find(Kind::Bug, name).ok_or_else(unknown)?;
    Ok(zoo.stack(bug, bug.bases.first().and_then(Option::as_deref)))
}

fn run(report: &StoredReport, patches: &[&Patch], planter: &Planter) -> Result<String, String> {
    let work_tree =
        planter.make(&without_counter(planter.tree(patches)?, planter.sources(patches)?))?;
    // The runner's advice depends on the earlier runs that it remembers.
    remove(&work_tree.build.join("lab"))?;
    let screen = [format!("COLUMNS={}", report.columns), format!("LINES={}", report.rows)];
    let mut arguments: Vec<&str> = report.arguments.split_whitespace().chain(SETTINGS).collect();
    arguments.extend(screen.iter().map(String::as_str));
    let output = work_tree.make_output(&arguments)?;
    let printed = String::from_utf8_lossy(&output.stdout);
    let has_warning = printed.lines().any(|line| has_label(line, "warning"));
    let verdict = if report.bug.is_some() && !has_warning { "FAIL" } else { "PASS" };
    if printed.lines().any(|line| has_label(line, verdict)) {
        return Ok(printed.replace(&*work_tree.build.to_string_lossy(), "target"));
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    Err(format!(
        "{}: the command must print {verdict}:\n{printed}{errors}",
        report.path().display()
    ))
}

/// Replaces the sources of a planted tree with ones that do not count the bug's firings. The runner
/// would warn that grading refuses the counter.
fn without_counter(mut tree: Tree, sources: Tree) -> Tree {
    tree.retain(|path, _| !path.ends_with("src/planted.rs"));
    for (path, text) in sources {
        tree.insert(path, firing::without_calls(&String::from_utf8_lossy(&text)).into_bytes());
    }
    tree
}

/// Leaves out the entries that differ from machine to machine. The output of a failure begins with
/// its scenario or its heading, because the lines above them show the progress in real time.
fn without_noise(output: &str) -> String {
    let mut text = String::new();
    let mut is_noise = false;
    let lines: Vec<&str> = output.lines().collect();
    let heading = lines.iter().rposition(|line| {
        begins_entry(line) && (line.contains("  Test (") || line.ends_with(", simulated"))
    });
    let scenario = lines.iter().rposition(|line| has_label(line, "scenario"));
    for &line in &lines[scenario.into_iter().chain(heading).min().unwrap_or(0)..] {
        if begins_entry(line) {
            is_noise = line.starts_with(' ')
                && NOISY_LABELS.iter().any(|label| has_label(line, label))
                || NOISY_WORDS.iter().any(|words| line.contains(words));
        }
        if !is_noise {
            text.extend([line.trim_end(), "\n"]);
        }
    }
    format!("{}\n", text.trim_end())
}

fn first_difference(stored: &str, printed: &str) -> Option<String> {
    let same = stored.lines().zip(printed.lines()).take_while(|(old, new)| old == new).count();
    let [old, new] = [stored, printed].map(|text| text.lines().nth(same).unwrap_or("(the end)"));
    (stored != printed).then(|| format!("the output differs\nstored:  {old}\nprinted: {new}"))
}

#[test]
fn paths_and_real_times_are_left_out() {
    let output = "  seed     6\n  files    /a/long\n           /path/\n  what     lost\n\
                  0.3 s, 0.1 s of CPU, largest test process 9 MiB\n";
    assert_eq!(without_noise(output), "  seed     6\n  what     lost\n");
    let hunt = "0 scenarios, 0 per minute\nFAIL  a  Test (2A): b\n  shrunk   in 9 s\n\n";
    assert_eq!(without_noise(hunt), "FAIL  a  Test (2A): b\n");
}

#[test]
fn a_changed_or_missing_line_is_named() {
    assert_eq!(first_difference("a\nb\n", "a\nb\n"), None);
    let missing = "the output differs\nstored:  b\nprinted: (the end)";
    assert_eq!(first_difference("a\nb\n", "a\n").as_deref(), Some(missing));
}
