//! A clone and a handout keep their line breaks, however Git is set up.

#![forbid(unsafe_code)]

use checks::tree::{sources, sources_in, write_file};
use course::Course;
use handout::Order;
use std::fs;
use std::path::Path;
use std::process::Command;

fn git(directory: &Path, arguments: &[&str]) {
    let mut git = Command::new("git");
    // If a hook runs the tests, these variables name this tree's repository.
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    let output = git.args(arguments).current_dir(directory).output().expect("cannot run git");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// Git for Windows converts line breaks by default, but make, sh and `git apply` in WSL need LF.
#[test]
fn a_clone_with_autocrlf_has_lf_in_makefiles_scripts_and_patches() {
    let folder = tempfile::tempdir().expect("writable");
    let order = Order {
        directory: folder.path().join("handout"),
        through: None,
        is_bare: false,
        has_git: true,
        has_solutions: false,
        is_forced: false,
    };
    handout::make(&Course::load(), &order).expect("the handout can be made");
    // The tree may come from an archive, and its last commit may lack the changes under test.
    let tree = folder.path().join("tree");
    for source in sources() {
        write_file(&tree.join(source.path), source.text).expect("writable");
    }
    git(&tree, &["init"]);
    git(&tree, &["add", "--all"]);
    let settings = "-c user.name=a -c user.email=a@b -c commit.gpgsign=false";
    git(&tree, &settings.split(' ').chain(["commit", "--no-verify", "-ma"]).collect::<Vec<_>>());

    let of_both = ["Makefile", "kit/lab/build.sh", "kit/lab/needs.sh"];
    let of_tree = ["staff/staff.mk", ".ci/run", "staff/zoo/bugs/votes-twice.patch"];
    for (name, needed) in [("handout", &of_both[..]), ("tree", &[&of_both[..], &of_tree].concat())]
    {
        git(folder.path(), &["clone", "--config=core.autocrlf=true", name, "clone"]);
        let clone = folder.path().join("clone");
        let files = sources_in(&clone);
        for path in needed {
            assert!(files.iter().any(|it| it.path == Path::new(path)), "{name} lacks {path}");
        }
        let with_crlf = files.iter().find(|it| it.text.contains("\r\n"));
        assert_eq!(with_crlf.map(|it| &it.path), None, "in the {name}");
        fs::remove_dir_all(clone).expect("writable");
    }
}
