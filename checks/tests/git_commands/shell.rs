//! A shell in a folder, for a user who has never set up Git.

use crate::pages::GitCommand;
use checks::tree::{read_text, write_file};
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::SystemTime;

/// What the pages' `URL` stands for. It lies next to the folders in which it is typed.
pub const SERVER: &str = "../server.git";

pub struct Shell {
    /// The folder of the case. It has no settings, and Git looks for no repository above it.
    home: PathBuf,
    folder: PathBuf,
}

impl Shell {
    pub fn new(home: PathBuf) -> Shell {
        Shell { folder: home.clone(), home }.enter("files")
    }

    /// Returns a shell in another folder, which it creates if necessary.
    pub fn enter(&self, path: &str) -> Shell {
        fs::create_dir_all(self.at(path)).expect("writable");
        Shell { home: self.home.clone(), folder: self.at(path) }
    }

    pub fn at(&self, path: impl AsRef<Path>) -> PathBuf {
        self.folder.join(path)
    }

    /// Types commands of a page, each of which must succeed. Returns their output.
    #[track_caller]
    pub fn follow(&self, commands: &[&GitCommand]) -> String {
        let mut output = String::new();
        for command in commands {
            output += &self.run(&as_typed(command));
        }
        output
    }

    /// Types commands of a page like a learner who does not read Git's errors.
    pub fn follow_blindly(&self, commands: &[&GitCommand]) {
        for command in commands {
            self.output(&as_typed(command));
        }
    }

    /// Runs a line that must succeed, and returns its output.
    #[track_caller]
    pub fn run(&self, line: &str) -> String {
        let output = self.output(line);
        let printed = String::from_utf8_lossy(&output.stdout);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "`{line}` failed:\n{printed}{errors}");
        printed.into_owned()
    }

    /// Commits everything without the commands of a page, and leaves no identity behind.
    #[track_caller]
    pub fn commit_all(&self) {
        self.run("git init && git add --all");
        self.run("git -c user.name=Ada -c user.email=ada@example.org commit -m Change");
    }

    fn output(&self, line: &str) -> Output {
        let mut shell = Command::new("sh");
        shell.args(["-c", line]).current_dir(&self.folder).env_clear();
        shell.env("PATH", env::var_os("PATH").expect("PATH is set"));
        shell.env("HOME", &self.home).env("GIT_CEILING_DIRECTORIES", &self.home);
        shell.env("GIT_CONFIG_NOSYSTEM", "1");
        // On some computers, Git would guess an identity from the host's name.
        shell.env("GIT_CONFIG_COUNT", "1");
        shell.env("GIT_CONFIG_KEY_0", "user.useConfigOnly").env("GIT_CONFIG_VALUE_0", "true");
        // A command fails if it would open an editor in a terminal.
        shell.env("GIT_MERGE_AUTOEDIT", "yes").env("GIT_EDITOR", "false");
        shell.output().expect("cannot start sh")
    }

    #[track_caller]
    pub fn read(&self, path: &str) -> String {
        read_text(&self.at(path)).expect("the file exists")
    }

    pub fn write(&self, path: &str, text: &str) {
        write_file(&self.at(path), text).expect("writable");
    }

    /// Adds a line to a file, which need not exist.
    pub fn append(&self, path: &str, line: &str) {
        let text = read_text(&self.at(path)).unwrap_or_default();
        self.write(path, &format!("{text}{line}\n"));
    }

    #[track_caller]
    pub fn has(&self, path: &str, text: &str) -> bool {
        self.read(path).contains(text)
    }

    pub fn modified(&self, path: &str) -> SystemTime {
        fs::metadata(self.at(path)).and_then(|it| it.modified()).expect("the file exists")
    }
}

fn as_typed(command: &GitCommand) -> String {
    command.mark_as_typed();
    command.text.replace("URL", SERVER).replace("{file}", course::Solutions::FILE)
}
