//! The same records always give the same page. The verdict says what is wrong with the zoo.

use super::*;
use crate::sample;
use crate::zoo::record::Failure;
use crate::zoo::sample::{bug, failure, record, stage};
use course::{Error, Exit};

fn survivor(name: &str, why: &str) -> Patch {
    Patch { survives: Some(why.to_owned()), ..bug(name, 4) }
}

fn row(patch: &Patch, graded: Vec<Failure>, beyond: Vec<Failure>) -> Row<'_> {
    let stages = vec![stage(Suite::Graded, 0..10, graded), stage(Suite::Beyond, 0..10, beyond)];
    Row { specimen: Specimen { patch, base: None }, record: record(stages), is_earlier: false }
}

fn named(seed: u64) -> Failure {
    failure("initial_2a", seed, "one-vote-per-term")
}

#[test]
fn the_page_lists_what_only_the_hunt_names() {
    let common = bug("common", 1);
    let rare = bug("rare", 2);
    let mut hunted = row(&rare, Vec::new(), Vec::new());
    hunted.record.stages.push(stage(Suite::Hunt, 0..50, vec![named(7)]));
    let rows = [row(&common, Vec::new(), vec![named(3)]), hunted];
    let text = |rows: &[Row]| page(&sample::course(), "2", rows);
    assert!(text(&rows).contains("## What only the hunt names\n\n- `rare` on reference\n\n"));
    assert!(!text(&rows[..1]).contains("only the hunt"));
}

#[test]
fn the_page_has_the_key_the_kills_and_the_survivors() {
    let (twice, waits) = (bug("votes-twice", 17), survivor("waits", "it waits; 200 seeds."));
    let rows = [
        row(&twice, vec![named(3), failure("initial_2a", 4, "timeout")], Vec::new()),
        row(&waits, Vec::new(), Vec::new()),
    ];
    let page = page(&sample::course(), "2", &rows);
    for line in [
        &format!(
            "This page describes version {RELEASE} of the kit, and is not handed out. `make zoo` \
             writes it;"
        ),
        "## 2A: part 2A",
        "| 17 | 2 | `votes-twice` | votes-twice does it \\| so |",
        "| `votes-twice` | reference | 1 of 10 | 3 | `initial_2a` | one-vote-per-term | 1 |  | \
         0 of 10 | 2 | 2 |",
        "- `waits` on reference: it waits; 200 seeds.",
        "| `votes-twice` | reference | 1 of 10 | 0 of 10 |",
        "| `make test-2 MODE=sim` | the course's tests once, simulated | 5 % |",
        "| `make sim-2 SEEDS=40` | the course's tests with 40 seeds, simulated | 50 % |",
        "| `make sim TEST=\"2 beyond-2\" SEEDS=40` | beyond the course as well, 40 seeds | 50 % |",
    ] {
        assert!(page.lines().any(|it| it == line), "no line {line:?} in\n{page}");
    }
    assert!(
        page.contains(
            "find 0 of the bugs on every seed that was tried, and miss 1 on 40 seeds or more."
        ),
        "{page}"
    );
    assert_eq!(first_failure(&page, "votes-twice", "reference"), Some(("initial_2a".into(), 3)));
    assert_eq!(first_failure(&page, "votes-twice", "naive"), None);
    assert_eq!(first_failure(&page, "waits", "reference"), None);
    assert_eq!(page, super::page(&sample::course(), "2", &rows));
}

#[test]
fn a_lab_without_tests_beyond_the_course_has_no_figures_for_them() {
    let twice = bug("votes-twice", 17);
    let mut rows = [row(&twice, vec![named(3)], Vec::new())];
    rows[0].record.stages[1].runs = 0;
    let page = page(&sample::course(), "2", &rows);
    assert!(page.contains("\n| `votes-twice` | reference | 1 of 10 |  |\n"), "{page}");
    assert!(!page.contains("0 of 10") && !page.contains("beyond-2"), "{page}");
}

#[test]
fn what_is_of_an_earlier_state_is_marked() {
    let twice = bug("votes-twice", 17);
    let mut rows = [row(&twice, vec![named(3)], Vec::new())];
    let of_now = page(&sample::course(), "2", &rows);
    assert!(!of_now.contains("earlier"), "{of_now}");
    rows[0].is_earlier = true;
    let page = page(&sample::course(), "2", &rows);
    assert!(page.contains("| `votes-twice` | reference, earlier | 1 of 10 |"), "{page}");
}

#[test]
fn a_zoo_in_which_all_is_found_or_says_why_is_as_it_should_be() {
    let (twice, waits) = (bug("votes-twice", 17), survivor("waits", "it waits"));
    let rows = [
        row(&twice, Vec::new(), vec![named(3)]),
        row(&waits, vec![failure("initial_2a", 1, "timeout")], Vec::new()),
    ];
    let said = verdict(&rows).expect("all results are as expected");
    assert_eq!(said, "planted trees: 2, named: 1, surviving: 1");
}

#[test]
fn what_is_wrong_with_a_bug_is_said() {
    let (plain, excused) = (bug("waits", 4), survivor("waits", "it waits"));
    let misnamed = || vec![failure("initial_2a", 1, "timeout")];
    let mut never = row(&excused, Vec::new(), Vec::new());
    never.record.stages.iter_mut().for_each(|stage| stage.fired = 0);
    for (row, expected) in [
        (row(&plain, Vec::new(), Vec::new()), "survived: "),
        (
            row(&plain, misnamed(), Vec::new()),
            "found, but no failure has a cause in its Rule: waits",
        ),
        (
            row(&excused, vec![named(1)], Vec::new()),
            "found, although the header says that the bug survives",
        ),
        (never, "never fired: "),
    ] {
        let Err(Error { exit: Exit::Failed, message: problem }) = verdict(&[row]) else {
            panic!("{expected}")
        };
        assert!(problem.starts_with(expected), "{problem}");
        assert!(problem.ends_with(": waits on reference"), "{problem}");
    }
}

#[test]
fn a_row_says_who_found_the_bug() {
    let twice = bug("votes-twice", 17);
    let line = row(&twice, vec![named(3)], vec![named(0)]).line();
    let words: Vec<&str> = line.split_whitespace().collect();
    let expected = "votes-twice reference 1 of 10 3 initial_2a 1 of 10 2 2 s one-vote-per-term (1)";
    assert_eq!(words.join(" "), expected);
}

#[test]
fn each_page_states_the_version_that_it_describes() {
    let folder = checks::tree::root().join(RESULTS_FOLDER);
    for entry in std::fs::read_dir(folder).expect("the folder exists") {
        let file = entry.expect("readable").path();
        let text = std::fs::read_to_string(&file).expect("readable");
        assert!(text.contains("\nThis page describes version 20"), "{}", file.display());
    }
}

#[test]
fn the_pages_of_each_edition_link_to_the_one_legend() {
    let link = |edition: &str| link_to_legend(&Path::new(edition).join(RESULTS_FOLDER));
    assert_eq!(link(""), "../../../staff/zoo/README.md");
    assert_eq!(link("editions/2026"), "../../../../../staff/zoo/README.md");
}

#[test]
fn the_manual_has_the_figures_of_the_generated_pages() {
    let root = checks::tree::root();
    let manual = std::fs::read_to_string(root.join("docs/measurements.md")).expect("readable");
    for entry in std::fs::read_dir(root.join(RESULTS_FOLDER)).expect("the folder exists") {
        let file = entry.expect("readable").path();
        let text = std::fs::read_to_string(&file).expect("readable");
        let name = file.file_stem().expect("the file has a name").to_string_lossy();
        let rows = rows_for_manual(&name, &text);
        assert!(!rows.is_empty(), "{} has no summary", file.display());
        for row in rows {
            let is_there = manual.lines().any(|line| line.starts_with(&row));
            assert!(
                is_there,
                "docs/measurements.md lacks `{row}`: copy it from {}",
                file.display()
            );
        }
    }
}

/// Returns the beginnings of the rows in which docs/measurements.md repeats the summary of a page.
fn rows_for_manual(name: &str, page: &str) -> Vec<String> {
    let summary = page.split("\n## ").nth(1).expect("the page has sections");
    let Some(lab) = name.strip_prefix("lab-") else {
        let is_of_lab = |row: &&str| {
            let cells = row.strip_prefix("| ").unwrap_or_default();
            let cells = cells.trim_start_matches("Lab ");
            cells.starts_with(char::is_numeric) || cells.starts_with("all ")
        };
        return summary.lines().filter(is_of_lab).map(String::from).collect();
    };
    let shares = summary.lines().filter(|row| row.starts_with("| `"));
    let shares: Vec<&str> = shares.filter_map(|row| row.rsplit('|').nth(1)).collect();
    vec![format!("| {lab} |{}|", shares.join("|"))]
}
