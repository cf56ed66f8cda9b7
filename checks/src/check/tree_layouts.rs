//! The step `tree-layouts`: `learn`, `handout`, `upgrade` and `grade` work wherever a clone and its
//! trees are, and however they get their dependencies.

use super::CheckRun;
use super::grading::require_text;
use super::programs::{empty_folder, expect, run};
use checks::tree::{read_text, write_file, write_script};
use course::{Error, Make, Result, about, cargo, root};
use handout::{Vendor, build, tree};
use staff::work_tree::{remove, target_directory};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

#[derive(Debug, Clone, Copy, PartialEq)]
enum Layout {
    Alone,
    InRepository,
    WithoutGit,
    /// Cargo has neither a network nor a cache.
    Vendored,
}

const LAYOUTS: [Layout; 4] =
    [Layout::Alone, Layout::InRepository, Layout::WithoutGit, Layout::Vendored];

/// What a learner adds to the files of their tree.
const OWN_CHANGES: [(&str, &str); 2] = [
    ("raft/src/timing.rs", "\npub const MINE: u8 = 1;\n"),
    (Vendor::CONFIGURATION, "\n[net]\nretry = 5\n"),
];

/// What the next release adds to the files of the clone.
const RELEASE: [(&str, &str); 3] = [
    ("raft/src/types.rs", "\n/// A fix.\npub const FIX: u32 = 1;\n"),
    ("raft/src/steps/part_2a.rs", "\n#[test]\nfn step_1_newest() {}\n"),
    (Vendor::CONFIGURATION, "\n[term]\nhyperlinks = false\n"),
];

pub fn check_all_layouts(_: &CheckRun) -> Result<()> {
    run(cargo().args(["build", "--package=handout", "--package=staff"]).current_dir(root()))?;
    // The programs build in the target directory that contains them. All layouts share it.
    let builds = empty_folder("tmp/tree-layouts/builds")?;
    fs::create_dir(builds.join("debug")).map_err(about(&builds))?;
    for program in ["debug/handout", "debug/staff"] {
        fs::copy(target_directory().join(program), builds.join(program)).map_err(about(&builds))?;
    }
    for layout in LAYOUTS {
        println!("{layout:?}");
        let place =
            Place { layout, folder: empty_folder("tmp/tree-layouts/place")?, builds: &builds };
        place.check().map_err(|problem| problem.at(&format!("{layout:?}")))?;
    }
    remove(&target_directory().join("tmp/tree-layouts"))
}

/// A folder with a clone, and with the trees that it makes.
struct Place<'p> {
    layout: Layout,
    folder: PathBuf,
    builds: &'p Path,
}

impl Place<'_> {
    fn check(&self) -> Result<()> {
        self.make_clone()?;
        self.make("learn", &[("DIR", "../tree"), ("THROUGH", "2A")], "Your workspace is ready")?;
        self.make("handout", &[("DIR", "../class"), ("GIT", "1")], " files")?;
        for name in ["tree", "class"] {
            let mut load = self.command(cargo().get_program().as_ref(), name);
            expect(load.args(["metadata", "--locked", "--format-version=1"]), true, "labrpc")?;
        }
        if self.layout == Layout::InRepository {
            self.commit("")?;
        }
        self.append("tree", &OWN_CHANGES)?;
        self.append("clone", &RELEASE)?;
        let target = self.folder.join("tree/target");
        symlink(self.builds, &target).map_err(about(&target))?;
        let report =
            self.make("upgrade", &[("DIR", "../tree")], "merged     .cargo/config.toml")?;
        if report.contains("stays old") {
            return Err(Error::found(format!("something stays old:\n{report}")));
        }
        for (path, text) in OWN_CHANGES.into_iter().chain(RELEASE) {
            require_text(path, &read_text(&self.folder.join("tree").join(path))?, text)?;
        }
        fs::remove_file(&target).map_err(about(&target))?;
        self.grade()
    }

    /// Copies the files that Git would have after a commit of all changes.
    fn make_clone(&self) -> Result<()> {
        let mut list = Command::new("git");
        list.args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
        let listed = build::output(list.current_dir(root()))?.stdout;
        let listed = String::from_utf8_lossy(&listed);
        let paths = listed.split_terminator('\0').map(PathBuf::from);
        let files = tree::read(root(), paths.filter(|path| root().join(path).is_file()).collect())?;
        let clone = self.folder.join("clone");
        build::write(&clone, &files)?;
        match self.layout {
            Layout::Alone => self.commit("clone"),
            Layout::InRepository => self.commit(""),
            Layout::WithoutGit => {
                Ok(write_script(&self.folder.join("bin/git"), "#!/bin/sh\nexit 127\n")?)
            }
            Layout::Vendored => {
                self.commit("clone")?;
                let sources = build::output(cargo().arg("vendor").current_dir(clone))?.stdout;
                self.append("clone", &[(Vendor::CONFIGURATION, &String::from_utf8_lossy(&sources))])
            }
        }
    }

    fn commit(&self, folder: &str) -> Result<()> {
        let author = ["-c", "user.name=ada", "-c", "user.email=ada@example.org"];
        for words in
            [&["init", "--quiet"][..], &["add", "--all"], &["commit", "--quiet", "-m", "Begin"]]
        {
            run(self.command("git".as_ref(), folder).args(author).args(words))?;
        }
        Ok(())
    }

    fn append(&self, folder: &str, changes: &[(&str, &str)]) -> Result<()> {
        for (path, text) in changes {
            let file = self.folder.join(folder).join(path);
            write_file(&file, read_text(&file)? + text)?;
        }
        Ok(())
    }

    /// Returns a command that runs in a folder of this place, and takes that folder for its tree.
    fn command(&self, program: &Path, folder: &str) -> Command {
        let mut command = Command::new(program);
        let folder = self.folder.join(folder);
        Make::clear(command.current_dir(&folder).env("CARGO_MANIFEST_DIR", &folder));
        command.env_remove("CARGO_PKG_NAME").env("GIT_CONFIG_GLOBAL", "/dev/null");
        command.env("GIT_CEILING_DIRECTORIES", self.folder.with_file_name(""));
        let path = env::var("PATH").unwrap_or_default();
        command.env("PATH", format!("{}:{path}", self.folder.join("bin").display()));
        if self.layout == Layout::Vendored {
            command.env("CARGO_HOME", self.folder.join("home")).env("CARGO_NET_OFFLINE", "true");
        }
        command
    }

    /// Runs a target of make in the clone, as the Makefile passes it on.
    fn make(&self, target: &str, settings: &[(&str, &str)], words: &str) -> Result<String> {
        let mut handout = self.command(&self.builds.join("debug/handout"), "clone");
        handout.args(["make", target]).args(settings.iter().map(|(name, _)| name));
        expect(handout.envs(settings.iter().copied()), true, words)
    }

    fn grade(&self) -> Result<()> {
        write_file(&self.folder.join("grade.toml"), "parts = [\"2A\"]\nseeds = \"0..1\"\n")?;
        let mut staff = self.command(&self.builds.join("debug/staff"), "clone");
        staff.args(["grade", "--rules=../grade.toml", "--out=../grades", "../tree"]);
        staff.arg("--sandbox=optional");
        expect(&mut staff, true, "graded")?;
        let table = read_text(&self.folder.join("grades/grades.csv"))?;
        require_text("grades.csv", &table, "tree,100,100,100,")
    }
}
