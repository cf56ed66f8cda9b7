//! The open tasks in the files that the student's crates compile.

use crate::learner::own_code::{save_times, sources};
use course::student_crates;
use sources::{Scope, library, may_lead_to_task, tasks_in};
use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

pub(crate) use sources::Task;

#[derive(Default)]
struct Found {
    saves: Vec<(SystemTime, PathBuf)>,
    tasks: Vec<Task>,
}

/// A command asks several times, so the sources are read again only after a save.
pub(crate) fn open(workspace: &Path) -> Vec<Task> {
    thread_local!(static LAST: RefCell<Found> = RefCell::default());
    let saves = save_times(workspace);
    LAST.with_borrow_mut(|last| {
        if last.saves != saves {
            *last = Found { saves, tasks: find(workspace) };
        }
        last.tasks.clone()
    })
}

fn find(workspace: &Path) -> Vec<Task> {
    let mut tasks = Vec::new();
    let may_have_tasks = |name: &&&str| {
        let mut texts = sources(&workspace.join(name).join("src")).into_iter().flat_map(fs::read);
        texts.any(|text| may_lead_to_task(&String::from_utf8_lossy(&text)))
    };
    let crates = student_crates().iter().filter(may_have_tasks);
    for (file, source) in crates.flat_map(|name| library(workspace, name, Scope::All)) {
        let file = labos::files::with_slashes(&workspace.join(file));
        tasks.extend(tasks_in(&file, &source.text, &source.tokens));
    }
    tasks
}

/// Returns the files that cannot compile, so that their tasks are uncertain.
pub(crate) fn invalid_files(workspace: &Path) -> Vec<PathBuf> {
    let files = student_crates().iter().flat_map(|name| library(workspace, name, Scope::All));
    files.filter(|(_, source)| !source.is_whole).map(|(file, _)| file).collect()
}

/// Returns the crates whose tasks are all done, but whose first lines still allow unused code.
pub(crate) fn crates_with_stale_allow(workspace: &Path, open: &[Task]) -> Vec<&'static str> {
    let is_done =
        |name: &&str| !open.iter().any(|task| task.file.starts_with(workspace.join(name)));
    let allows = |name: &&str| {
        let root = fs::read_to_string(workspace.join(name).join("src/lib.rs")).unwrap_or_default();
        root.lines().skip_while(|line| *line != "#![allow(").nth(1) == Some("    unused,")
    };
    student_crates().iter().copied().filter(|name| is_done(name) && allows(name)).collect()
}

#[test]
fn only_the_files_that_a_crate_compiles_have_tasks() {
    let tree = tempfile::tempdir().unwrap();
    let tree = tree.path();
    let folder = tree.join("raft/src");
    fs::create_dir_all(&folder).expect("writable");
    let write = |name, text: &str| fs::write(folder.join(name), text).expect("writable");
    for name in ["election.rs", "election copy.rs", "old.rs"] {
        write(name, "\u{feff}impl State {\r\nfn tick() { todo!(\"2A: tick\") }\r\n}\r\n");
    }
    for (unfinished, invalid) in [("", 0), ("fn half() {", 1), ("mod gone;", 1)] {
        let off = "#[cfg(false)]\nmod old;\n#[cfg(false)]\nmod more {\n}";
        write("lib.rs", &format!("{off}\n#[cfg(test)]\nmod election;\n{unfinished}"));
        let names: Vec<Vec<String>> = find(tree).into_iter().map(|task| task.names).collect();
        assert_eq!(names, [["State::tick", "tick", "election.rs"]]);
        assert_eq!(invalid_files(tree).len(), invalid);
    }
}
