//! The step `quiet`: a new workspace gets no warning from the compiler or from Cargo's own lints,
//! in each edition and style, with the oldest Rust, the installed one and the newest one.

use super::CheckRun;
use super::platforms::oldest_toolchain;
use super::programs::{cargo_minor_version, output};
use super::trees::learners_files_with;
use course::{Error, Result};
use handout::editions;
use staff::work_tree::{WorkTree, target_directory};
use std::env;
use std::path::PathBuf;
use std::process::Command;

/// The first Cargo that advises removing a package's unused dependencies. Before 1.100, its lints
/// are an unstable option.
const WITH_LINTS: u32 = 96;
const LINTS_ON: [(&str, &str); 2] =
    [("RUSTC_BOOTSTRAP", "1"), ("CARGO_UNSTABLE_CARGO_LINTS", "true")];

/// rust-analyzer runs the first command. Cargo lints only the selected packages, and judges their
/// dependencies by the selected targets, so the plain command may say something else.
const CARGO_COMMANDS: [&[&str]; 2] = [&["check", "--workspace", "--all-targets"], &["check"]];

struct Toolchain {
    name: &'static str,
    /// The folder with `cargo` and `rustc`, or `None` for the installed ones.
    programs: Option<PathBuf>,
    has_lints: bool,
}

pub fn check_new_workspaces(check: &CheckRun) -> Result<()> {
    let toolchains = toolchains(check);
    for edition in editions::all()? {
        for style in ["BARE=0", "BARE=1"] {
            let settings = [&format!("EDITION={}", edition.name()), style];
            let files = learners_files_with(&settings)?;
            for toolchain in &toolchains {
                let folder = target_directory().join("course/quiet").join(toolchain.name);
                let work_tree = WorkTree::in_folder(&folder)?;
                work_tree.replace(&files)?;
                let place = format!("{}, with the {} Rust", settings.join(" "), toolchain.name);
                toolchain.check(&work_tree).map_err(|problem| problem.at(&place))?;
                check.add_passed(1);
            }
        }
    }
    Ok(())
}

fn toolchains(check: &CheckRun) -> Vec<Toolchain> {
    let has_lints = cargo_minor_version().is_some_and(|version| version >= WITH_LINTS);
    let mut all = vec![Toolchain { name: "installed", programs: None, has_lints }];
    if let Some(folder) = oldest_toolchain(check, "warnings of the oldest Rust") {
        all.push(Toolchain { name: "oldest", programs: Some(folder), has_lints: false });
    }
    match env::var_os("RUST_NEWEST") {
        Some(folder) => {
            all.push(Toolchain { name: "newest", programs: Some(folder.into()), has_lints: true });
        }
        None if has_lints => {}
        None => check.skip("Cargo's lints", &format!("set RUST_NEWEST to 1.{WITH_LINTS} or later")),
    }
    all
}

impl Toolchain {
    fn check(&self, work_tree: &WorkTree) -> Result<()> {
        for arguments in CARGO_COMMANDS {
            require_no_warning(self.command(work_tree, self.cargo()).args(arguments))?;
        }
        // Without the lints, make can only repeat the compiler's warnings.
        if self.has_lints {
            require_no_warning(self.command(work_tree, "make".into()).arg("next"))?;
        }
        Ok(())
    }

    fn cargo(&self) -> PathBuf {
        let installed = || course::cargo().get_program().into();
        self.programs.as_ref().map_or_else(installed, |folder| folder.join("cargo"))
    }

    fn command(&self, work_tree: &WorkTree, program: PathBuf) -> Command {
        let mut command = work_tree.command(program);
        command.env("CARGO", self.cargo()).env("CARGO_TERM_COLOR", "never");
        command.envs(self.programs.as_ref().map(|folder| ("RUSTC", folder.join("rustc"))));
        if self.has_lints {
            command.envs(LINTS_ON);
        }
        command
    }
}

fn require_no_warning(command: &mut Command) -> Result<()> {
    let ended = output(command)?;
    let said = String::from_utf8_lossy(&ended.stderr);
    let Some(start) = said.find("warning").or((!ended.status.success()).then_some(0)) else {
        return Ok(());
    };
    println!("{}", &said[start..]);
    let words = Vec::from_iter(command.get_args().map(|word| word.to_string_lossy()));
    Err(Error::found(format!("`{}` warns or fails (see above)", words.join(" "))))
}
