//! The pages, and the real workspace that the cases copy.

use crate::pages::{GitCommand, Pages};
use crate::shell::Shell;
use checks::tree::{copy_with_times, sources};
use course::{Course, Solutions};
use handout::Order;
use std::cell::Cell;
use std::fs;
use std::path::PathBuf;
use tempfile::TempDir;

const SETUP: &str = "docs/setup.md";

/// These folders contain most of a workspace's files, and would make every case slow.
const LEFT_OUT: [&str; 3] = ["docs", "kit", "tests"];

pub struct Bench {
    pub pages: Pages,
    workspace: PathBuf,
    folder: TempDir,
    homes: Cell<usize>,
}

impl Bench {
    pub fn new() -> Bench {
        let folder = tempfile::tempdir().expect("writable");
        let workspace = make_workspace(&Shell::new(folder.path().to_owned()));
        Bench { pages: Pages::read(&sources()), workspace, folder, homes: Cell::new(0) }
    }

    /// Returns a shell in an empty folder, with a home of its own.
    pub fn shell(&self) -> Shell {
        self.homes.set(self.homes.get() + 1);
        Shell::new(self.folder.path().join(format!("home-{}", self.homes.get())))
    }

    /// Returns a shell in a workspace from `make learn`.
    pub fn workspace(&self) -> Shell {
        self.copy_workspace(&self.shell(), "my raft")
    }

    /// Returns a shell in the folder `labs`, with a handout: a workspace without the answers.
    pub fn handout_in(&self, parent: &Shell) -> Shell {
        let handout = self.copy_workspace(parent, "labs");
        fs::remove_file(handout.at(Solutions::FILE)).expect("writable");
        handout
    }

    fn copy_workspace(&self, parent: &Shell, name: &str) -> Shell {
        copy_with_times(&self.workspace, &parent.at(name)).expect("writable");
        parent.enter(name)
    }

    pub fn save(&self) -> Vec<&GitCommand> {
        self.pages.section(SETUP, "Commit your work")
    }

    pub fn undo(&self) -> Vec<&GitCommand> {
        let mut commands = self.pages.section(SETUP, "Undo an experiment");
        commands.pop();
        commands
    }

    /// The last command about undoing brings back what the others have removed.
    pub fn get_back(&self) -> Vec<&GitCommand> {
        self.pages.section(SETUP, "Undo an experiment").split_off(self.undo().len())
    }

    pub fn pull(&self) -> Vec<&GitCommand> {
        self.pages.section(SETUP, "Pull a newer version")
    }
}

fn make_workspace(parent: &Shell) -> PathBuf {
    let order = Order {
        directory: parent.at("workspace"),
        through: None,
        is_bare: false,
        has_git: false,
        has_solutions: true,
        is_forced: false,
    };
    handout::make(&Course::load(), &order).expect("the tree can be made");
    let workspace = parent.enter("workspace");
    for folder in LEFT_OUT {
        fs::remove_dir_all(workspace.at(folder)).expect("writable");
    }
    workspace.commit_all();
    order.directory
}
