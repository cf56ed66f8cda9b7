//! Checks the steps of a guided tree as a student meets them: in `make tasks`, `make next` and
//! `cargo test`.

use course::{Course, Error, Result};
use handout::through::Through;
use staff::work_tree::WorkTree;

pub fn check(work_tree: &WorkTree, course: &Course, through: &Through) -> Result<()> {
    let expect = |holds: bool, what: &str, said: &str| {
        if holds { Ok(()) } else { Err(Error::found(format!("{what}:\n{said}"))) }
    };
    let (_, said) = work_tree.run_make(&["tasks"])?;
    expect(!said.contains("in no step"), "no step of the guide names a task", &said)?;
    for part in course.parts.iter().filter(|part| through.filled().contains(&part.name)) {
        let tests = format!("steps::part_{}::", part.name.to_lowercase());
        let command = ["test", "--package", part.student_crate(), "--lib", &tests];
        let (has_passed, said) = work_tree.cargo(&command)?;
        expect(has_passed, "the unit tests of a filled-in part fail", &said)?;
    }
    let Some(part) = through.open().first().filter(|_| through.filled().is_empty()) else {
        return Ok(());
    };
    let (_, said) = work_tree.run_make(&["next"])?;
    let begins = said.contains(&format!("\nnext  {part}, step 1 of"));
    expect(begins, "make next does not begin with the first step", &said)
}
