//! Comments contain no notes about unfinished work, and files contain no paths from one person's
//! machine.

use crate::workspace::student_crates;
use checks::tree::{Source, assert_tidy, sources};

/// Words for unfinished work. Each is split in two, because the check would otherwise find it here.
const UNFINISHED: [&str; 3] = [concat!("TO", "DO"), concat!("FIX", "ME"), concat!("XX", "X")];

/// The folders that contain people's home directories.
const HOMES: [&str; 3] = [concat!("/ho", "me/"), concat!("/Us", "ers/"), concat!("/ro", "ot/")];

#[test]
fn nothing_is_left_over() {
    assert_tidy(sources().iter().flat_map(leftovers).collect());
}

/// Finds the `UNFINISHED` words in comments, and the `HOMES` paths anywhere. A word followed by a
/// part of the course, as in the guide, is a student's task and is allowed. In the students' crates
/// it is not, because the tasks there are generated from marks.
fn leftovers(source: &Source) -> Vec<String> {
    let is_solution = student_crates().any(|name| source.path.starts_with(name));
    let is_unfinished = |line: &str| {
        let comment = ["// ", "# ", "<!-- "].iter().find_map(|sign| line.split_once(sign));
        let rest =
            comment.and_then(|(_, it)| UNFINISHED.iter().find_map(|word| it.strip_prefix(word)));
        rest.is_some_and(|rest| is_solution || !rest.starts_with([' ', '{']))
    };
    let is_leftover =
        |line: &str| is_unfinished(line) || HOMES.iter().any(|home| line.contains(home));
    let found = source.lines().filter(|(_, line)| is_leftover(line));
    let what = "a note about unfinished work, or a path from one machine: remove it";
    found.map(|(line, _)| source.finding(line, what)).collect()
}

#[test]
fn a_leftover_is_found_and_a_task_is_not() {
    let found = |path, text: &str| leftovers(&Source::new(path, text)).len();
    for word in UNFINISHED {
        assert_eq!(found("lab/a.rs", &format!("let a = 1; // {word}: two\n")), 1);
    }
    let task = format!("// {} 2A: set a deadline\n", UNFINISHED[0]);
    assert_eq!((found("raft/src/raft.rs", &task), found("docs/a.md", &task)), (1, 0));
    assert_eq!(found("docs/a.md", &format!("see {}ada/raftlab/src\n", HOMES[0])), 1);
    assert_eq!(found("docs/a.md", "see docs/homes/ and ~/raftlab, /tmp\n"), 0);
}
