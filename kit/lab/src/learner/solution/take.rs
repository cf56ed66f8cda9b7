//! Replaces the sources of a crate with the answers, for a learner who skips it.

use crate::learner::own_code::ANSWERS_MARK;
use crate::learner::progress::Progress;
use crate::report::language::say;
use crate::report::text::short;
use crate::run::kept_runs;
use crate::run::select::{part_named, played_for};
use course::{Course, Error, MAKE, Result, SolvedCrate, cargo, root};
use labos::files::move_folder;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::{fs, io};

const OWN_CODE: &str = "own-code";

/// Returns a report.
pub(crate) fn take_crate(course: &Course, name: &str) -> Result<String> {
    let solutions = super::read()?;
    let missing =
        format!("this workspace lacks the whole answer: run {MAKE} upgrade DIR=... in a clone");
    let solved = solutions
        .crates
        .iter()
        .find(|solved| solved.name == name)
        .ok_or(missing)
        .map_err(Error::usage)?;
    let own = replace_sources(root(), solved).map_err(|error| {
        format!("cannot replace {name}/src: {error}; your files are there, or else in {OWN_CODE}")
    })?;
    // Without rustfmt, some lines only look worse.
    let mut format = cargo();
    format.args(["fmt", "--package", name]).current_dir(root());
    let _ = format.stdout(Stdio::null()).stderr(Stdio::null()).status();
    let folder = kept_runs::folder()?;
    for part in &solved.parts {
        let part = part_named(course, part)?;
        Progress::forget_part(&folder, part, played_for(course, part));
    }
    let parts = solved.parts.join(", ");
    let own = short(&own);
    let own = own.display();
    Ok(say!(
        "{name} now has the answers to {parts}. Do not push them to a public place.\n\
         Your own files are in {own}.\n\
         To go on with them, move them back to {name}/src.\n",
        "{name} 现在有了 {parts} 的解答。请不要把它们推送到公开的地方。\n\
         你自己的文件在 {own}。你可以把它们移回 {name}/src。\n"
    ))
}

/// Returns the folder to which the learner's sources were moved.
fn replace_sources(tree: &Path, solved: &SolvedCrate) -> io::Result<PathBuf> {
    let sources = tree.join(&solved.name).join("src");
    let unfinished = sources.with_file_name(".answers");
    let _ = fs::remove_dir_all(&unfinished);
    for (path, text) in &solved.sources {
        let file = unfinished.join(path);
        fs::create_dir_all(file.parent().expect("a file is in a folder"))?;
        let mark = format!("{ANSWERS_MARK}{}\n", solved.parts.join(" "));
        fs::write(file, if path == "lib.rs" { mark + text } else { text.clone() })?;
    }
    let mut places = (1..).map(|it| tree.join(OWN_CODE).join(format!("{}-{it}", solved.name)));
    let own = places.find(|place| !place.exists()).expect("the numbers are endless");
    fs::create_dir_all(tree.join(OWN_CODE))?;
    move_folder(&sources, &own)?;
    move_folder(&unfinished, &sources).inspect_err(|_| _ = move_folder(&own, &sources))?;
    Ok(own)
}

#[test]
fn each_version_of_the_learners_files_is_kept() {
    let tree = tempfile::tempdir().unwrap();
    let at = |path: &str| tree.path().join(path);
    let sources = ["lib.rs", "steps/a.rs"].map(|path| (path.into(), "answer".into())).into();
    let solved = SolvedCrate { name: "rsm".into(), parts: vec!["3R".into()], sources };
    fs::create_dir_all(at("rsm/src")).unwrap();
    for text in ["first", "second"] {
        fs::write(at("rsm/src/mine.rs"), text).unwrap();
        replace_sources(tree.path(), &solved).unwrap();
    }
    let read = |path| fs::read_to_string(at(path)).ok();
    assert_eq!(read("own-code/rsm-1/mine.rs").as_deref(), Some("first"));
    assert_eq!(read("own-code/rsm-2/mine.rs").as_deref(), Some("second"));
    assert_eq!(read("rsm/src/steps/a.rs").as_deref(), Some("answer"));
    assert_eq!(read("rsm/src/lib.rs"), Some(format!("{ANSWERS_MARK}3R\nanswer")));
    assert_eq!(read("rsm/src/mine.rs"), None);
}
