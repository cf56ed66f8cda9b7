//! The steps `hunts` and `keep`: the hunt accuses the reference of nothing, and it leads a student
//! from a bug to a regression test.

use super::CheckRun;
use super::grading::require_text;
use super::programs::{self, lab, run};
use crate::problem::Problem;
use crate::work_tree::{WorkTree, target_directory};
use course::{Make, root};
use handout::{through::Through, tree::tree};
use staff::tree::read_text;
use std::path::Path;

/// Labs, with the number of scenarios for each of their parts.
const HUNTS: [(&str, u32); 4] = [("2", 500), ("3", 500), ("4", 100), ("5", 500)];

/// The planted bug makes every AppendEntries truncate the log. It is a file, a line in it, and the
/// code that goes before that line.
const BUG: [&str; 3] = [
    "raft/src/log.rs",
    "let mut index = previous;\n",
    "if previous < last { self.truncate(previous.next()); }\n",
];

pub fn hunt_on_reference(_: &CheckRun) -> Result<(), Problem> {
    HUNTS.iter().try_for_each(|(name, scenarios)| {
        let mut command = lab(&["hunt", name, &format!("--runs={scenarios}")]);
        Make::clear(&mut command);
        run(&mut command)
    })
}

/// Plants a bug in a handout, hunts it, keeps the scenario, and runs it before and after the fix.
/// Its picture must be of the current code and scenario, or say that it is not.
pub fn hunt_and_keep_in_handout(check: &CheckRun) -> Result<(), Problem> {
    let work_tree = WorkTree::in_folder(&target_directory().join("course"))?;
    work_tree.make(&tree(root(), &Through::part(check.course, "2B")?)?)?;
    let (mut files, [file, line, bug]) = (work_tree.read()?, BUG);
    let correct = files.get(Path::new(file)).cloned().unwrap_or_default();
    let broken = String::from_utf8_lossy(&correct).replacen(line, &format!("{bug}{line}"), 1);
    files.insert(file.into(), broken.into_bytes());
    work_tree.replace(&files)?;
    let expect = |call: &str, must_pass: bool, words: &str| {
        let mut make = work_tree.command("make");
        programs::expect(make.args(call.split(' ')).arg("OPTIMIZED=0"), must_pass, words).map(drop)
    };
    expect("hunt-2B N=500", false, "make keep NAME=")?;
    expect("replay", false, "both runs behaved identically")?;
    expect("keep NAME=late", true, "kept scenarios/late.txt")?;
    expect("keep NAME=late", false, "already exists")?;
    expect("sim TEST=late", false, "make replay TEST=late SEED=")?;
    expect("replay TEST=late", false, "both runs behaved identically")?;
    expect("picture TEST=late", true, "picture.html")?;
    let page_has = |words: &str| {
        let page = read_text(&work_tree.build.join("lab/latest/picture.html"))?;
        require_text("the picture", &page, words)
    };
    page_has("[\"handling\",")?;
    let mut files = work_tree.read()?;
    files.insert(file.into(), correct);
    work_tree.replace(&files)?;
    expect("picture TEST=late", true, "picture.html")?;
    page_has("This run is from older code")?;
    expect("sim TEST=late", true, "1 of 1 tests passed")?;
    expect("picture", true, "picture.html")?;
    files.entry("scenarios/late.txt".into()).or_default().extend(b"heal # a new caption\n");
    work_tree.replace(&files)?;
    expect("picture TEST=late", true, "picture.html")?;
    page_has("a new caption")?;
    expect("sim-2B SEEDS=1", true, "scenarios-2B")
}
