//! The step `third-edition`: the table in `docs/editions.md`, with Raft as Lab 1, is an edition by
//! itself. Its handout is made, compiled and tested.

use crate::check::CheckRun;
use crate::check::programs::{empty_folder, expect, staff_program};
use crate::places;
use checks::links::dead_links;
use checks::tree::{files_below, read_text, write_file};
use course::{Error, Make, Result, about, root};
use handout::tree;
use staff::work_tree::remove;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

const PAGE: &str = "docs/editions.md";
const NAME: &str = "raft-only";

pub fn check_third_edition(_: &CheckRun) -> Result<()> {
    let folder = empty_folder("tmp/third-edition")?;
    let sources = folder.join("sources");
    let handout = folder.join("handout");
    make_tree_with_table(&sources)?;
    let mut staff = Command::new(staff_program()?);
    Make::clear(staff.args(["handout", "--through=1B"]).arg(&handout));
    staff.env("CARGO_MANIFEST_DIR", &sources).env("EDITION", NAME);
    expect(&mut staff, true, "filled in through 1B")?;
    Error::of(&dead_links(&handout))?;

    let work_tree = places::for_handout()?;
    work_tree.replace(&tree::read(&handout, files_below(&handout, Path::is_dir, |_| false)?)?)?;
    for (call, must_pass, words) in [
        ("test-1A SEEDS=1", true, "1A  leader election"),
        ("hunt-1B N=10", true, "PASS"),
        ("sim-examples-1A SEEDS=1", true, "PASS"),
        ("sim TEST=persist_1_1c SEEDS=1", false, "1C: what"),
        ("hint TEST=rejoin_1b", true, "a disconnected leader"),
        ("test-2A", false, "no part or test is called"),
    ] {
        let mut make = work_tree.command("make");
        expect(make.args(call.split(' ')).env("OPTIMIZED", "0"), must_pass, words)?;
    }
    remove(&folder)
}

/// Makes a tree of links to this one, with one more file.
fn make_tree_with_table(tree: &Path) -> Result<()> {
    let page = read_text(&root().join(PAGE))?;
    let table = page.split("```").find_map(|block| block.strip_prefix("toml\n"));
    let table = table.ok_or_else(|| format!("{PAGE} has no example of a table"))?;
    let edition = Path::new("editions").join(NAME);
    write_file(&tree.join(&edition).join("course.toml"), table)?;
    let is_entered = |folder: &Path| folder == root().join("editions");
    for path in files_below(root(), is_entered, |path| path == edition)? {
        symlink(root().join(&path), tree.join(&path)).map_err(about(&path))?;
    }
    Ok(())
}
