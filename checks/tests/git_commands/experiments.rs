//! A learner saves a solution, takes a rule out, and undoes that.

use crate::bench::Bench;
use crate::shell::Shell;
use course::Solutions;
use std::fs;

pub const CASES: &[fn(&Bench)] = &[
    in_a_workspace,
    with_staged_files,
    without_a_repository,
    in_a_repository_of_somebody_else,
    in_a_larger_repository_of_their_own,
    save_in_a_wrong_folder,
    undo_without_a_save,
    undo_long_after_a_save,
    the_answers_leave_the_repository,
];

const ELECTION: &str = "raft/src/election.rs";
const NEW_FILE: &str = "raft/src/mine.rs";
const SOURCES: [&str; 2] = [ELECTION, NEW_FILE];
const PROGRESS: &str = "progress.txt";
const BUILT: &str = "target/debug/build/generated.rs";

fn solve(learner: &Shell) {
    for file in SOURCES {
        learner.append(file, "// my solution");
    }
    learner.append(PROGRESS, "done 2A");
    learner.append(BUILT, "// built");
}

fn experiment(learner: &Shell) {
    for file in SOURCES {
        learner.append(file, "// the experiment");
    }
}

fn sources(learner: &Shell) -> [String; 2] {
    SOURCES.map(|file| learner.read(file))
}

/// Makes an experiment, runs a line, and checks that the undo removes only the experiment.
fn break_and_undo(bench: &Bench, learner: &Shell, meanwhile: &str) {
    let solution = sources(learner);
    experiment(learner);
    learner.append(PROGRESS, "at 2B");
    learner.run(meanwhile);
    let progress = learner.read(PROGRESS);
    let edited = learner.modified(ELECTION);
    learner.follow(&bench.undo());
    assert!(sources(learner) == solution, "the undo has not restored the solution");
    assert!(learner.modified(ELECTION) >= edited, "Cargo would miss the restored file");
    assert_eq!(learner.read(PROGRESS), progress);
    assert!(learner.has(BUILT, "// built"));
}

fn in_a_workspace(bench: &Bench) {
    let learner = bench.workspace();
    let answers = || fs::read(learner.at(Solutions::FILE)).expect("the answers exist");
    let before = answers();
    solve(&learner);
    learner.follow(&bench.save());
    learner.follow_blindly(&bench.save());
    break_and_undo(bench, &learner, "true");
    break_and_undo(bench, &learner, "true");
    assert!(answers() == before, "the answers have changed");
    let saved = learner.run("git ls-tree --name-only HEAD");
    let is_saved = |name| saved.lines().any(|it| it == name);
    assert!(is_saved(PROGRESS) && !is_saved("target") && !is_saved(Solutions::FILE), "{saved}");
}

fn with_staged_files(bench: &Bench) {
    let learner = bench.workspace();
    solve(&learner);
    learner.run("git add raft");
    learner.append(ELECTION, "// written after staging");
    learner.follow(&bench.save());
    break_and_undo(bench, &learner, "git add --all");
    break_and_undo(bench, &learner, &format!("git add raft && echo // more >> {ELECTION}"));
    break_and_undo(bench, &learner, &format!("git rm --force {NEW_FILE}"));
}

fn handout_without_repository(bench: &Bench, parent: &Shell) -> Shell {
    let learner = bench.handout_in(parent);
    fs::remove_dir_all(learner.at(".git")).expect("writable");
    solve(&learner);
    learner
}

/// An undo before the first save must do nothing. After it, the undo must work.
fn undo_save_and_undo(bench: &Bench, learner: &Shell) {
    let solution = sources(learner);
    learner.follow_blindly(&bench.undo());
    assert!(sources(learner) == solution, "the undo has removed the solution");
    learner.follow(&bench.save());
    break_and_undo(bench, learner, "true");
}

fn without_a_repository(bench: &Bench) {
    undo_save_and_undo(bench, &handout_without_repository(bench, &bench.shell()));
}

/// Returns a shell in a repository with an uncommitted change of `other.rs`.
fn outer_repository(bench: &Bench) -> Shell {
    let outer = bench.shell();
    outer.append("other.rs", "// committed");
    outer.commit_all();
    outer.append("other.rs", "// uncommitted");
    outer
}

fn in_a_repository_of_somebody_else(bench: &Bench) {
    let outer = outer_repository(bench);
    let learner = handout_without_repository(bench, &outer);
    let state = || outer.run("git status --short && git log --all --oneline");
    let before = state();
    undo_save_and_undo(bench, &learner);
    assert_eq!(state(), before);
}

/// The page tells this learner to leave out the first line.
fn in_a_larger_repository_of_their_own(bench: &Bench) {
    let outer = outer_repository(bench);
    let learner = handout_without_repository(bench, &outer);
    learner.follow(&bench.save()[1..]);
    break_and_undo(bench, &learner, "true");
    assert!(outer.run(&format!("git show HEAD:labs/{NEW_FILE}")).contains("// my solution"));
    assert!(outer.has("other.rs", "// uncommitted"));
}

/// A repository inside the crate would hide the save from the undo.
fn save_in_a_wrong_folder(bench: &Bench) {
    let learner = bench.workspace();
    solve(&learner);
    learner.enter("raft").follow_blindly(&bench.save());
    break_and_undo(bench, &learner, "true");
}

/// The undo must name the unsaved work that it removes, and the page must bring it back.
fn undo_and_regret(bench: &Bench, learner: &Shell) {
    experiment(learner);
    let unsaved = sources(learner);
    let printed = learner.follow(&bench.undo());
    assert!(printed.contains(ELECTION), "the undo does not name {ELECTION}:\n{printed}");
    learner.follow_blindly(&bench.undo());
    learner.follow(&bench.get_back());
    assert!(sources(learner) == unsaved, "unsaved work is lost");
    assert!(learner.has(PROGRESS, "done 2A"));
}

fn undo_without_a_save(bench: &Bench) {
    let learner = bench.workspace();
    solve(&learner);
    undo_and_regret(bench, &learner);
    learner.run("git add --all");
    undo_and_regret(bench, &learner);
}

fn undo_long_after_a_save(bench: &Bench) {
    let learner = bench.workspace();
    solve(&learner);
    learner.follow(&bench.save());
    break_and_undo(bench, &learner, "true");
    learner.append(ELECTION, "// a week of work");
    undo_and_regret(bench, &learner);
}

/// An upgrade gives this advice if Git does not ignore the answers, whether it tracks them or not.
fn the_answers_leave_the_repository(bench: &Bench) {
    let advice = bench.pages.section("kit/upgrade/src/kit_files.rs", "");
    let learner = bench.workspace();
    let file = Solutions::FILE;
    learner.follow(&advice);
    learner.run(&format!("git add --force {file}"));
    learner.write(file, "upgraded");
    learner.follow(&advice);
    assert_eq!(learner.run(&format!("git ls-files {file}")), "");
    assert_eq!(learner.read(file), "upgraded");
}
