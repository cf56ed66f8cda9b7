//! The runner of this tree, with `EDITION`.

use crate::bench::Bench;
use course::{Edition, Make, root};
use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

/// Returns all that the runner prints. It cannot build anything.
fn lab(edition: &str, words: &[&str], run: &str) -> String {
    let mut lab = Command::new(env!("CARGO_BIN_EXE_lab"));
    Make::clear(lab.args(words).env_remove("CARGO_PKG_NAME").env("CARGO", "false"));
    let output = lab.env("EDITION", edition).env("RUN", run).env("LC_ALL", "C").output().unwrap();
    String::from_utf8([output.stderr, output.stdout].concat()).unwrap()
}

#[test]
fn each_of_mits_tests_has_a_counterpart_under_its_own_name() {
    let list = fs::read_to_string(root().join("editions/2026/staff/mit-tests.txt")).unwrap();
    let names: Vec<&str> = list.lines().filter(|line| line.starts_with("Test")).collect();
    let said = lab("2026", &[&["test"], &names[..]].concat(), "");
    let notices = said.lines().filter_map(|line| line.strip_suffix(" here")?.split_once(" is "));
    let chosen = said.lines().filter_map(|line| line.split_once(" chose ")?.1.split(' ').next());
    let found: BTreeSet<&str> = notices.map(|(_, ours)| ours).chain(chosen).collect();
    assert_eq!((names.len(), found.len()), (98, 98), "{said}");
}

#[test]
fn a_command_has_the_names_of_its_edition_or_says_what_that_lacks() {
    for (edition, words, run, expected) in [
        ("2026", "hint rejoin_3b", "", "a disconnected leader takes commands"),
        ("2026", "hint reliable_put_2a", "", "it does"),
        ("2026", "hint persist_1_3c --level=3", "", "3C: what a reply"),
        ("2026", "hunt", "", "as in make hunt-3C"),
        ("2026", "help cluster", "", "run your key/value service"),
        ("2026", "make mr RUN", "-run Rejoin", "no test of 1A matches Rejoin"),
        ("2026", "hunt 1A", "", "1A has no hunt; `make stress-beyond-1A"),
        ("2026", "make kvsrv1 RUN", "-run Test.*Put", "RUN does not support patterns"),
        ("2026", "hint TestBasic4A", "", "chose basic_4a in 4A"),
        ("2026", "hint TestBasic4A", "", "write basic_4b instead"),
        ("2026", "hint TestSpeed4B", "", "write speed_4c instead"),
        ("2026", "hint TestJoinLeave", "", "TestJoinLeave is join_leave_5b here"),
        ("2026", "hint TestSpeed", "", "name one of them: speed_4b speed_4c"),
        ("2026", "picture lesson-lock-mabye", "", "did you mean lesson-lock-maybe?"),
        ("2026", "--version", "", ", edition 2026"),
        ("../editions/2026", "make list EDITION", "", "the editions are 2023 (the default), 2026"),
        ("enterprise", "make list", "", "2A  leader election"),
    ] {
        let said = lab(edition, &words.split(' ').collect::<Vec<_>>(), run);
        assert!(said.contains(expected), "{words}: {said}");
    }
}

#[test]
fn the_help_names_only_parts_tests_and_pages_of_its_edition() {
    for edition in Edition::all(root()).unwrap() {
        let pages = edition.render("pages.txt", include_str!("../../src/cli/pages.txt")).unwrap();
        assert_eq!(pages.missing, [""; 0]);
        for page in pages.text.split(['(', ')']).filter(|words| words.starts_with("docs/")) {
            assert_ne!(edition.read_page(page.as_ref()).unwrap(), "", "{page}");
        }
        for example in pages.text.lines().filter_map(|line| line.strip_prefix("  cargo lab ")) {
            let words: Vec<&str> = example.split("  ").next().unwrap().split(' ').collect();
            for pair in words.windows(2).filter(|pair| !pair[0].starts_with('-')) {
                // The number of a lab would not be translated.
                let is_name = pair[1].starts_with(char::is_numeric) || pair[1].contains('_');
                let mut tests = edition.course.tests();
                let is_known =
                    tests.any(|(part, test)| part.name == pair[1] || test.name == pair[1]);
                assert_eq!(is_name, is_known, "{example}");
            }
        }
    }
}

#[test]
fn the_tree_the_table_and_the_progress_of_2026_6_are_read() {
    let bench = Bench::new("tree-of-2026.6");
    let tree = bench.stored("e1ff83c/learner-tree");
    fs::rename(tree.join("solutions.bin"), tree.join(".solutions")).unwrap();
    for folder in ["kit/course", "editions", "raft", "tests/raft-tests"] {
        fs::create_dir_all(tree.join(folder)).unwrap();
    }
    std::os::unix::fs::symlink(root().join("docs"), tree.join("docs")).unwrap();
    fs::rename(bench.stored("e1ff83c/edition-table"), tree.join("editions/raft-only")).unwrap();
    std::os::unix::fs::symlink(root().join("editions/2026"), tree.join("editions/2026")).unwrap();
    let results = bench.file("editions/2026/target");
    fs::create_dir_all(&results).unwrap();
    fs::rename(bench.stored("e1ff83c/edition-2026"), results.join("lab")).unwrap();
    for (tree, edition, words, expected) in [
        (&*tree, "2023", "solution 2C --step=1", "fn persist"),
        (&tree, "2023", "next", "done  2A (given), 2B (given)"),
        (&tree, "raft-only", "list", "1D  log compaction"),
        (root(), "2026", "hint --part=3A", "re_election_3a"),
    ] {
        let mut lab = bench.lab(&words.split(' ').collect::<Vec<_>>(), &[("EDITION", edition)]);
        let output = lab.env("CARGO_MANIFEST_DIR", tree).output().unwrap();
        let said = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
        assert!(said.contains(expected), "{words}: {said}");
    }
}

#[test]
fn the_tree_and_the_progress_of_2026_7_are_read() {
    let bench = Bench::new("tree-of-2026.7");
    let tree = bench.stored("eb60174/learner-tree");
    fs::rename(tree.join("solutions.bin"), tree.join(".solutions")).unwrap();
    for folder in ["kit/course", "mr", "raft", "tests/raft-tests"] {
        fs::create_dir_all(tree.join(folder)).unwrap();
    }
    std::os::unix::fs::symlink(root().join("docs"), tree.join("docs")).unwrap();
    let in_tree =
        |words: &[&str]| bench.run(words, &[("CARGO_MANIFEST_DIR", tree.to_str().unwrap())]);
    in_tree(&["solution", "2C", "--step=1"]).says("`persist` runs after every rule");
    in_tree(&["next"]).says("2A (given), 2B (given)").says("next  1A");
    let progress = fs::read_to_string(tree.join("progress.txt")).unwrap();
    fs::write(tree.join("progress.txt"), progress.replace("detour 1A\n", "")).unwrap();
    in_tree(&["next"]).says("next  2D");
}
