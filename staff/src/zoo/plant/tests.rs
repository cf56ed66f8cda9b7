//! If a patch does not apply, the error names it. (The tests of exercises apply all bugs of the
//! zoo, one of them on top of two other patches.)

use super::*;
use crate::sample::Folder;
use crate::zoo::patch::Zoo;

#[test]
fn a_patch_that_does_not_apply_is_named_with_the_file() {
    let folder = Folder::with(&[]);
    let course = Course::load();
    let planter = Planter::new(&course, &folder.at("")).expect("the reference is readable");
    // The second file is outside the students' crates.
    for path in ["raft/src/types.rs", "kit/labrt/src/seed.rs"] {
        let change = "@@ -1 +1 @@\n-//! something else\n+//! one\n";
        let header = "What: stale\nPart: 2A\n\n+crate::planted::fired(true);\n";
        folder.write("bugs/stale.patch", format!("{header}--- a/{path}\n+++ b/{path}\n{change}"));
        let zoo = Zoo::read(&course).expect("valid headers");
        let zoo = zoo.with_bugs_from(&folder.at("bugs"), &course).expect("a valid header");
        let stale = zoo.find(Kind::Bug, "stale").expect("the folder has this bug");
        let problem = planter.sources(&[stale]).expect_err("the patch does not apply");
        assert!(problem.message.contains("stale.patch does not apply:\n"), "{problem}");
        assert!(problem.message.contains(path), "{problem}");
    }
}
