//! Repeats the runs of the [stored reports](checks::reports), and compares or rewrites them.

use super::learners::patched;
use super::{CheckRun, trees};
use crate::places;
use checks::reports::excerpt::{begins_entry, has_label};
use checks::reports::{self, REWRITE, StoredReport};
use checks::tree::{read_text, replace_file, root, sources};
use course::{Course, Edition, Error, Result};
use handout::editions;
use handout::solutions::Sources;
use handout::tree::Tree;
use staff::work_tree::{WorkTree, remove};
use staff::zoo::firing;
use staff::zoo::patch::{Kind, Patch, Zoo};
use staff::zoo::plant::Planter;
use textwrap::{Options, WordSplitter};

/// With these settings, the output depends neither on the cores nor on the user's environment.
const SETTINGS: [&str; 4] = ["JOBS=1", "LC_ALL=C", "NO_COLOR=1", "RUST_BACKTRACE=0"];

/// Words of the entries that show real time: a command's progress, and how long it took.
const NOISY_WORDS: [&str; 5] =
    [" s of CPU", " scenarios of ", " tests done, ", " seeds done, ", "note: shrunk from "];

/// Checks that each command still prints its stored report. Tidy compares the samples with these.
pub(super) fn compare(check: &CheckRun) -> Result<()> {
    let stored = reports::read_all()?;
    for (old, new) in stored.iter().zip(repeat(check.course, &stored)?) {
        if let Some(difference) = first_difference(&old.output, &new.output) {
            let path = old.path();
            let advice = format!("if the change is intended, run `{REWRITE}`");
            return Err(Error::found(format!("{}: {difference}\n{advice}", path.display())));
        }
    }
    check.add_passed(stored.len());
    Ok(())
}

/// Rewrites the stored reports, whatever has changed.
pub(super) fn rewrite(check: &CheckRun) -> Result<()> {
    write(&repeat(check.course, &reports::read_all()?)?)
}

/// Rewrites the stored reports, except those whose verdict has changed. These are an error.
pub(super) fn rewrite_same_verdicts(check: &CheckRun) -> Result<()> {
    let stored = reports::read_all()?;
    let mut reports = repeat(check.course, &stored)?;
    let mut changed = Vec::new();
    for (old, new) in stored.iter().zip(&mut reports) {
        let before = verdict(&old.output).join("\n");
        let now = verdict(&new.output).join("\n");
        if let Some(difference) = first_difference(&before, &now) {
            changed.push(format!(
                "{} was not rewritten, because its verdict has changed: {difference}\n\
                 if that is intended, run `make reports`",
                old.path().display()
            ));
            *new = old.clone();
        }
    }
    write(&reports)?;
    Error::of(&changed)
}

/// Returns the lines that say whether a command has passed, and what it has found. Only the label
/// of a pass counts, because a new test changes the rest of that line.
fn verdict(output: &str) -> Vec<&str> {
    const FINDINGS: [&str; 10] = [
        "FAIL",
        "PANIC",
        "TIMEOUT",
        "CRASH",
        "MEMORY",
        "DIFFERS",
        "UNDECIDED",
        "KIT",
        "error",
        "warning",
    ];
    let mut is_in_finding = false;
    // A long headline continues on the following lines.
    let is_finding = |line: &&str| {
        if begins_entry(line) {
            is_in_finding = FINDINGS.iter().any(|label| has_label(line, label));
        }
        is_in_finding
    };
    let passes = output.lines().filter(|line| has_label(line, "PASS")).map(|_| "PASS");
    passes.chain(output.lines().filter(is_finding)).collect()
}

/// Writes the reports, and then the samples in all pages.
fn write(reports: &[StoredReport]) -> Result<()> {
    for report in reports {
        replace_file(&root().join(report.path()), report.text())?;
    }
    for page in sources().iter().filter(|source| source.is("md")) {
        let text = reports::with_samples(page, reports).map_err(Error::found)?;
        if text != page.text {
            replace_file(&root().join(&page.path), text)?;
            println!("{} has changed: does its text still fit the samples?", page.path.display());
        }
    }
    Ok(())
}

/// Returns the reports with the output that their commands print now.
fn repeat(course: &Course, stored: &[StoredReport]) -> Result<Vec<StoredReport>> {
    let zoo = Zoo::read(course)?;
    let planter = places::planter(course)?;
    let mut repeated = Vec::new();
    // Adjacent reports on the same code share a build.
    for group in stored.chunk_by(|a, b| a.edition == b.edition && a.bug == b.bug) {
        let first = &group[0];
        let work_tree = match &first.edition {
            None => plant_in_handout(&patches(&zoo, first)?, &planter)?,
            Some(edition) => plant_in_clone(edition, first.bug.as_deref())?,
        };
        for report in group {
            println!("{}: make {}", report.name, report.arguments);
            let output = without_noise(&run(report, &work_tree)?, report.columns);
            repeated.push(StoredReport { output, ..report.clone() });
        }
    }
    Ok(repeated)
}

fn patches<'z>(zoo: &'z Zoo, report: &StoredReport) -> Result<Vec<&'z Patch>> {
    let Some(name) = &report.bug else { return Ok(Vec::new()) };
    let unknown = || format!("{}: the zoo has no bug {name}", report.path().display());
    let bug = zoo.find(Kind::Bug, name).ok_or_else(unknown)?;
    Ok(zoo.stack(bug, bug.bases.first().and_then(Option::as_deref)))
}

fn plant_in_handout(patches: &[&Patch], planter: &Planter) -> Result<WorkTree> {
    let tree = planter.tree_with_assertions(patches)?;
    planter.make(&without_counter(tree, planter.sources(patches)?))
}

/// A planter knows only the edition of this process, but a copy of this tree runs any edition.
fn plant_in_clone(name: &str, bug: Option<&str>) -> Result<WorkTree> {
    let edition = Edition::all(&root())?.into_iter().find(|edition| edition.name() == name);
    let edition =
        edition.ok_or_else(|| format!("a stored report has the unknown edition {name}"))?;
    let mut files = trees::files_of(&root())?;
    if let Some(bug) = bug {
        let folder = root().join(edition.own(Kind::Bug.folder()));
        let diff = read_text(&folder.join(format!("{bug}.patch")))?;
        let mut sources = Sources::new();
        for path in diff.lines().filter_map(|line| line.strip_prefix("--- a/")) {
            sources.insert(path.into(), read_text(&root().join(path))?);
        }
        for (path, text) in patched(&sources, &diff)? {
            files.insert(path, firing::without_calls(&text).into_bytes());
        }
    }
    let work_tree = places::for_clone()?;
    work_tree.replace(&files)?;
    Ok(work_tree)
}

fn run(report: &StoredReport, work_tree: &WorkTree) -> Result<String> {
    // The runner's advice depends on the earlier runs that it remembers.
    remove(&work_tree.build.join("lab"))?;
    remove(&work_tree.build.join("editions"))?;
    for edition in editions::all()? {
        for part in &edition.course.parts {
            let _ = std::fs::remove_file(edition.look_in(&work_tree.build, part));
        }
    }
    let edition = report.edition.as_ref().map(|name| format!("EDITION={name}"));
    let screen = [format!("COLUMNS={}", report.columns), format!("LINES={}", report.rows)];
    let mut arguments: Vec<&str> = report.arguments.split_whitespace().chain(SETTINGS).collect();
    arguments.extend(screen.iter().chain(&edition).map(String::as_str));
    let output = work_tree.make_output(&arguments)?;
    let printed = String::from_utf8_lossy(&output.stdout);
    let label = required_label(report, &printed);
    if printed.lines().any(|line| has_label(line, label)) {
        return Ok(printed.replace(&*work_tree.build.to_string_lossy(), "target"));
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    Err(format!("{}: the command must print {label}:\n{printed}{errors}", report.path().display())
        .into())
}

/// Returns the label that shows that the command has worked: a verdict, or the heading of a log.
fn required_label(report: &StoredReport, printed: &str) -> &'static str {
    if has_label(&report.arguments, "log") {
        return "seconds";
    }
    let has = |label| printed.lines().any(|line| has_label(line, label));
    if report.bug.is_none() || has("warning") {
        return "PASS";
    }
    if has("PANIC") { "PANIC" } else { "FAIL" }
}

/// Replaces the sources of a planted tree with ones that do not count the bug's firings, so
/// that the quoted lines are those of an exercise.
fn without_counter(mut tree: Tree, sources: Tree) -> Tree {
    tree.retain(|path, _| !path.ends_with("src/planted.rs"));
    for (path, text) in sources {
        tree.insert(path, firing::without_calls(&String::from_utf8_lossy(&text)).into_bytes());
    }
    tree
}

/// Leaves out the entries that differ from machine to machine. The output of a failure begins with
/// its first note or its heading, because the lines above show the progress in real time.
fn without_noise(output: &str, columns: u16) -> String {
    let mut text = String::new();
    let mut is_noise = false;
    let lines: Vec<&str> = output.lines().collect();
    let is_heading =
        |line: &&str| ["  Test (", "  Test: "].iter().any(|title| line.contains(title));
    let heading = lines.iter().rposition(|line| is_heading(line) || line.ends_with(", simulated"));
    let note = lines.iter().position(|line| line.starts_with("note: the "));
    for &line in &lines[note.into_iter().chain(heading).min().unwrap_or(0)..] {
        if begins_entry(line) {
            is_noise = NOISY_WORDS.iter().any(|words| line.contains(words));
        }
        if !is_noise {
            text.extend([&as_in_terminal(line.trim_end(), columns), "\n"]);
        }
    }
    format!("{}\n", text.trim_end())
}

/// In a pipe, a headline is one line. A terminal shows it wrapped, and indented under its text.
fn as_in_terminal(line: &str, columns: u16) -> String {
    let level = ["error: ", "warning: "].into_iter().find(|level| line.starts_with(level));
    let Some(indent) = level.map(|level| " ".repeat(level.len())) else { return line.to_owned() };
    let options = Options::new(columns.into()).subsequent_indent(&indent).break_words(false);
    textwrap::fill(line, options.word_splitter(WordSplitter::NoHyphenation))
}

fn first_difference(stored: &str, printed: &str) -> Option<String> {
    let pairs = stored.lines().zip(printed.lines());
    let same = pairs.take_while(|(old, new)| without_record(old) == without_record(new)).count();
    let lines = [stored, printed].map(|text| text.lines().nth(same));
    let [old, new] = lines.map(|line| line.unwrap_or("(the end)"));
    (lines != [None, None]).then(|| format!("the output differs\nstored:  {old}\nprinted: {new}"))
}

/// A diagnosis leaves the record out of its command if the path does not fit on the screen. That
/// depends on the folder in which this check runs.
fn without_record(line: &str) -> &str {
    const AGAIN: &str = "again  make replay";
    let has_record = line.strip_prefix(AGAIN).is_some_and(|rest| rest.starts_with(" RECORD="));
    if has_record { AGAIN } else { line }
}

#[test]
fn real_times_are_left_out() {
    assert_eq!(without_noise("PASS\n0.3 s, 0.1 s of CPU, largest process 9 MiB\n", 80), "PASS\n");
    assert_eq!(without_noise("9/20 seeds done, 50 per minute, 0 failed\nPASS\n", 80), "PASS\n");
    let found = "note: the scenario:\n\nFAIL  a  Test (2A): b\n";
    let hunt = found.replace(":\n", ":\nnote: shrunk from 9 actions\n      to 2 in 9 s\n");
    assert_eq!(without_noise(&format!("0 scenarios, 0 per minute\n{hunt}"), 80), found);
}

#[test]
fn a_headline_is_wrapped_as_in_a_terminal() {
    assert_eq!(
        without_noise("error: a well-known bug\n", 18),
        "error: a\n       well-known\n       bug\n"
    );
}

#[test]
fn a_bug_must_fail_but_its_log_has_no_verdict() {
    for (header, label) in [
        ("Command: make sim", "PASS"),
        ("Bug: b\nCommand: make sim", "FAIL"),
        ("Bug: b\nCommand: make log SEED=0", "seconds"),
    ] {
        let report = StoredReport::parse("a", &format!("{header}\nScreen: 80x24"));
        assert_eq!(required_label(&report.expect("a stored report"), ""), label);
    }
}

#[test]
fn a_changed_or_missing_line_is_named() {
    assert_eq!(first_difference("a\nb\n", "a\nb\n"), None);
    let missing = "the output differs\nstored:  b\nprinted: (the end)";
    assert_eq!(first_difference("a\nb\n", "a\n").as_deref(), Some(missing));
}

#[test]
fn the_length_of_a_records_path_makes_no_difference() {
    let stored = "again  make replay RECORD=target/lab/choices.txt\n";
    assert_eq!(first_difference(stored, "again  make replay\n"), None);
    assert!(first_difference(stored, "again  make replay TEST=a SEED=1\n").is_some());
}

#[test]
fn a_verdict_changes_with_a_finding_but_not_with_the_number_of_passed_tests() {
    let passed = verdict("PASS  10 of 10 tests passed\n");
    assert_eq!(passed, verdict("a FAIL in a sentence\nPASS  11 of 11 tests passed\n"));
    assert_ne!(passed, verdict("FAIL  9 of 10 tests passed\n"));
    assert_ne!(passed, verdict("PASS  10 of 10 tests passed\nwarning: a scenario fails\n"));
    let failed =
        "TIMEOUT  a  17 times\nerror: deadlock\n  in S1\n --> a.rs:1\nFAIL  0 of 1 tests passed\n";
    assert_eq!(verdict(failed), verdict(&failed.replace("a.rs:1", "a.rs:2")));
    for (old, new) in [("TIMEOUT", "PANIC"), ("17", "2"), ("deadlock", "race"), ("S1", "S2")] {
        assert_ne!(verdict(failed), verdict(&failed.replace(old, new)), "{new}");
    }
}
