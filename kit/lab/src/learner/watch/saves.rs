//! Notices saved files, and remembers each save until its result is on the screen.
//!
//! It polls the files' modification times. This works everywhere, even on network file systems and
//! in containers, where the system reports no events.

use crate::learner::own_code;
use crate::run::scenario_files;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Save {
    /// A source or a manifest of the learner.
    Code,
    /// The scenario with this name.
    Scenario(String),
}

pub(crate) struct Saves {
    tree: PathBuf,
    code: Vec<(SystemTime, PathBuf)>,
    scenarios: Vec<(SystemTime, String)>,
    /// The saves that still need their result, in the order in which they get it.
    open: Vec<Save>,
}

impl Saves {
    /// At first, the code counts as saved.
    pub(crate) fn new(tree: &Path) -> Saves {
        Saves {
            tree: tree.to_owned(),
            code: own_code::save_times(tree),
            scenarios: scenario_files::save_times(tree),
            open: vec![Save::Code],
        }
    }

    /// Returns whether anything was saved since the last call. Such saves come first.
    pub(crate) fn poll(&mut self) -> bool {
        let code = own_code::save_times(&self.tree);
        let scenarios = scenario_files::save_times(&self.tree);
        let changed = scenarios.iter().filter(|it| !self.scenarios.contains(it));
        let mut new: Vec<Save> = changed.map(|(_, name)| Save::Scenario(name.clone())).collect();
        if code != self.code {
            new.push(Save::Code);
        }
        self.code = code;
        self.scenarios = scenarios;
        let has_new = !new.is_empty();
        self.open.retain(|save| !new.contains(save));
        self.open.splice(..0, new);
        has_new
    }

    pub(crate) fn next_open(&self) -> Option<Save> {
        self.open.first().cloned()
    }

    pub(crate) fn close(&mut self, save: &Save) {
        self.open.retain(|open| open != save);
    }

    pub(crate) fn close_all(&mut self) {
        self.open.clear();
    }
}

#[test]
fn saves_of_the_same_poll_stay_open_until_each_has_its_result() {
    let tree = tempfile::tempdir().unwrap();
    let tree = tree.path();
    let mut saves = Saves::new(tree);
    saves.close(&Save::Code);
    assert!(!saves.poll() && saves.next_open().is_none());
    for path in ["raft/src/lib.rs", "scenarios/a.txt", "scenarios/b.txt"] {
        let path = tree.join(path);
        std::fs::create_dir_all(path.parent().expect("a file's path")).expect("writable");
        std::fs::write(path, "").expect("writable");
    }
    assert!(saves.poll() && !saves.poll());
    for save in [Save::Scenario("a".into()), Save::Scenario("b".into()), Save::Code] {
        assert_eq!(saves.next_open().as_ref(), Some(&save));
        saves.close(&save);
    }
    assert_eq!(saves.next_open(), None);
}
