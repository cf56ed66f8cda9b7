//! The check finds lines of a solution that is still open, and no others.

use super::*;
use crate::sample;
use std::path::PathBuf;

const SOURCE: &str = "\
fn vote(&mut self) {
    let candidate = request.candidate_of_this_term;
    if asked {
        // FROM 2A: vote
        /// Nobody else gets the vote of this term.
        self.voted_for = Some(request.candidate);
        let candidate = request.candidate_of_this_term;

        self.given_to_every_student();
    }
    // FROM 3A: save it
    self.persist(&self.shared.persister_of_this_life);
}
";

/// Returns the leaks in a file while these parts are open. `source` is the reference with its
/// marks.
fn leaks(source: &str, path: &str, text: &str, open: &[&str]) -> Vec<String> {
    let mut solutions = SolutionLines::default();
    solutions.add_source(source, &sample::nothing()).expect("valid marks");
    let tree = Tree::from([(PathBuf::from(path), text.into())]);
    solutions.leaks_in(&tree, &open.iter().map(|part| (*part).to_owned()).collect::<Vec<_>>())
}

const VOTE: &str = "raft/src/vote.rs";
const VOTED: &str = "self.voted_for = Some(request.candidate);";

#[test]
fn a_line_of_an_open_solution_is_told_with_its_place() {
    let text = format!("fn vote(&mut self) {{\n  {VOTED}\n}}\n");
    let expected = [format!("{VOTE}:2: {VOTED}")];
    assert_eq!(leaks(SOURCE, VOTE, &text, &["2A", "3A"]), expected);
}

#[test]
fn a_folded_answer_hides_no_leak() {
    for answer in ["CODE", "\n\n   Write `CODE`.\n\n", "\n   ```rust\n   CODE\n   ```\n", "：CODE"]
    {
        let answer = answer.replace("CODE", VOTED);
        let page = format!("1. Why?\n   <details><summary>Answer</summary>{answer}</details>\n");
        assert_eq!(leaks(SOURCE, "docs/zh/2a.md", &page, &["2A"]).len(), 1, "{page}");
    }
}

#[test]
fn a_line_is_a_leak_where_it_gives_an_open_solution_away() {
    let persist = "self.persist(&self.shared.persister_of_this_life);";
    let comment = "/// Nobody else gets the vote of this term.";
    let commented_out = "    // self.voted_for = Some(request.candidate);";
    for (path, line, open, is_leak) in [
        (VOTE, VOTED, "2A", true),
        (VOTE, VOTED, "3A", false),
        (VOTE, persist, "3A", true),
        (VOTE, persist, "", false),
        // A comment of the solution reveals just as much.
        (VOTE, comment, "2A", true),
        (VOTE, comment, "", false),
        (VOTE, commented_out, "2A", true),
        (VOTE, commented_out, "", false),
        // A leak may also be in the guide, or in a stray file at the root. The kit is not checked.
        ("docs/2a.md", VOTED, "2A", true),
        ("notes.txt", VOTED, "2A", true),
        ("kit/labrt/src/lib.rs", VOTED, "2A", false),
        // These lines also appear outside solutions, or are too short to reveal anything.
        (VOTE, "let candidate = request.candidate_of_this_term;", "2A", false),
        (VOTE, "fn vote(&mut self) {", "2A", false),
        (VOTE, "}", "2A", false),
        (VOTE, "self.given_to_every_student();", "2A", false),
    ] {
        let found = leaks(SOURCE, path, line, &[open]);
        assert_eq!(found.len(), usize::from(is_leak), "{path}: {line} with {open:?} open");
    }
}

#[test]
fn a_short_line_gives_a_solution_away_in_the_code_but_not_in_the_guide() {
    let source = "\n// FROM 2A: ask\nthread::spawn(ask);\nask();\n";
    let leaks = |path: &str, text: &str| leaks(source, path, text, &["2A"]);
    let spawn = "    thread::spawn(ask);";
    assert_eq!(leaks("raft/src/raft.rs", spawn), ["raft/src/raft.rs:1: thread::spawn(ask);"]);
    assert_eq!(leaks("docs/the-kit.md", spawn), [""; 0]);
    assert_eq!(
        leaks("raft/src/raft.rs", "ask();"),
        [""; 0],
        "the line is too short to reveal anything"
    );
}

#[test]
fn what_a_task_says_is_no_leftover() {
    let source = "fn a() {\n    // TASK 2A: say what is\n    //   to be done here\n    b();\n}\n";
    let text = "fn a() {\n    // TODO 2A: say what is\n    // to be done here\n}\n";
    assert_eq!(leaks(source, "raft/src/a.rs", text, &["2A"]), [""; 0]);
}

#[test]
fn a_line_is_found_inside_a_longer_one_and_when_it_is_cut_off() {
    for (text, expected) in [
        (format!("16 |     {VOTED}  // raft/src/vote.rs"), 1),
        (format!("写下`{VOTED}`即可"), 1),
        (format!("vote: {} ...", &VOTED[..35]), 1),
        (format!("vote: {} ...  and more words of a report", &VOTED[..14]), 0),
        (format!("vote: {}other);", &VOTED[..30]), 0),
    ] {
        assert_eq!(leaks(SOURCE, "docs/a.md", &text, &["2A"]).len(), expected, "{text}");
        assert!(leaks(SOURCE, "docs/a.md", &text, &["3A"]).is_empty(), "{text}");
    }
}

#[test]
fn a_line_that_only_an_answer_has_is_a_leak_while_its_part_is_open() {
    let through = Through::nothing(&edition().course);
    let lines = SolutionLines::read(&through).expect("the reference is readable");
    let line = "if persister.state_starts_with(&labgob::encode(&summary)) {";
    let copy = Tree::from([(PathBuf::from("docs/notes.md"), line.into())]);
    assert_eq!(lines.leaks_in(&copy, through.open()), [format!("docs/notes.md:1: {line}")]);
    assert!(lines.leaks_in(&copy, &[]).is_empty());
}
