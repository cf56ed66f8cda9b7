//! The counter is added to the crate that calls it, and its calls can be removed again.

use super::*;
use crate::sample::Folder;

const SOURCE: &str = "\
fn vote(&mut self) {
    crate::planted::fired(self.voted_for.is_some());
    self.voted_for = None;
    crate::planted::fired(
        self.term > 0
            && self.is_leader(),
    );
    self.reply();
}
";

#[test]
fn the_crate_that_calls_the_counter_has_it() {
    let files = [
        ("raft/src/lib.rs", "mod election;\n"),
        ("raft/src/election.rs", SOURCE),
        ("kvraft/src/lib.rs", "mod server;\n"),
    ];
    let mut sources: Tree = files.map(|(path, text)| (path.into(), text.into())).into();
    add_counter(&mut sources);
    assert_eq!(sources[Path::new("raft/src/lib.rs")], b"mod election;\n\nmod planted;\n");
    assert!(sources.contains_key(Path::new("raft/src/planted.rs")));
    assert_eq!(sources[Path::new("kvraft/src/lib.rs")], b"mod server;\n");
    assert_eq!(sources.len(), files.len() + 1);
}

#[test]
fn calls_are_taken_out_whole() {
    let expected = "fn vote(&mut self) {\n    self.voted_for = None;\n    self.reply();\n}\n";
    assert_eq!(without_calls(SOURCE), expected);
}

#[test]
fn blanked_calls_leave_the_other_lines_in_their_places() {
    let blanked = with_calls_blanked(SOURCE);
    assert_eq!(blanked.lines().count(), SOURCE.lines().count());
    let code = blanked.split_inclusive('\n').filter(|line| *line != "\n");
    assert_eq!(code.collect::<String>(), without_calls(SOURCE));
}

#[test]
fn a_patch_is_marked_if_it_adds_a_call() {
    assert!(is_marked("+++ b/raft/src/log.rs\n+        crate::planted::fired(true);\n"));
    assert!(!is_marked(" crate::planted::fired(true);\n+let x = 1;\n"));
}

#[test]
fn bytes_are_counted_from_zero() {
    let folder = Folder::with(&["fired"]);
    let file = folder.at("fired");
    let firings = Firings::in_file(file.clone());
    assert_eq!(firings.count(), 0);
    folder.write("fired", "..");
    assert_eq!(firings.count(), 2);
    assert_eq!(firings.variable(), ("ZOO_FIRED", file.into()));
}
