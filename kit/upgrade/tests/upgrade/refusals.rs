//! An upgrade does not make a tree older, or take its course away.

use crate::bench::{Bench, PAGE, RAFT, TABLE};
use course::{Error, Exit, Result, Solutions};
use std::os::unix::fs::symlink;
use upgrade::{Handout, Style};

const OWN_PAGE: &str = "docs/our-rules.md";
const LOSSES: [&str; 2] = [
    "docs/our-rules.md: the newer version removes",
    "first_2a: this test is worth 40 points instead of 50",
];

fn of_a_course(origin: Option<&str>) -> Bench {
    let bench = Bench::new();
    bench.tree.write(OWN_PAGE, "ours");
    bench.tree.replace(TABLE, "40", "50");
    bench.tree.record(|record| record.origin = origin.map(String::from));
    bench
}

#[test]
fn another_or_an_unknown_origin_must_not_take_pages_or_points_away() {
    for origin in [Some("theirs"), None] {
        let bench = of_a_course(origin);
        bench.refuses(&LOSSES);
        let report = bench.try_upgrade(true).expect("it is forced");
        assert!(LOSSES.iter().all(|loss| report.contains(loss)), "{report}");
        assert_eq!(bench.tree.text(&format!(".before-upgrade/1/{OWN_PAGE}")), "ours");
        assert!(bench.tree.text(&format!(".before-upgrade/1/{TABLE}")).contains("50"));
    }
}

#[test]
fn a_course_may_change_its_own_pages_and_points() {
    of_a_course(Some("ours")).upgrade(&LOSSES);
}

#[test]
fn a_page_that_the_kit_has_merged_is_no_sign_of_another_course() {
    for origin in [Some("ours"), Some("theirs"), None] {
        let bench = Bench::new();
        let pages = ["docs/hunt.md", "docs/zh/glossary.md"];
        pages.iter().for_each(|page| bench.tree.write(page, "earlier"));
        bench.tree.record(|record| record.origin = origin.map(String::from));
        bench.upgrade(&["docs/hunt.md: the newer version removes"]);
        for page in pages {
            assert!(!bench.tree.0.join(page).exists());
            assert_eq!(bench.tree.text(&format!(".before-upgrade/1/{page}")), "earlier");
        }
    }
}

fn upgrade_from_clone(bench: &Bench) -> Result<String> {
    bench.handout.record(|_| {});
    upgrade::upgrade(&bench.tree.0, false, |_| {
        let mut handout = Handout::read(&bench.handout.0)?;
        handout.is_from_clone = true;
        Ok(handout)
    })
}

#[test]
fn a_clone_names_the_pages_that_it_replaces_in_a_handout_without_an_origin() {
    let bench = Bench::new();
    bench.tree.append(PAGE, "ours\n");
    bench.tree.record(|record| record.origin = None);
    let report = upgrade_from_clone(&bench).expect("an earlier handout can be upgraded");
    assert!(report.contains("changes that your course made: docs/raft.md"), "{report}");
}

#[test]
fn a_clone_of_another_origin_must_not_change_a_page_but_a_handout_may() {
    let bench = Bench::new();
    bench.tree.append(PAGE, "ours\n");
    bench.tree.record(|record| record.origin = Some("theirs".into()));
    let of_clone = upgrade_from_clone(&bench);
    let loss = "raft.md: the newer version has a different text";
    assert!(
        matches!(of_clone, Err(Error { exit: Exit::Usage, message: why }) if why.contains(loss))
    );
    bench.upgrade(&["saved a copy of every file that it replaced"]);
    assert!(bench.tree.text(&format!(".before-upgrade/1/{PAGE}")).ends_with("ours\n"));
}

#[test]
fn a_downgrade_is_refused_or_named() {
    let bench = Bench::new();
    bench.handout.append(PAGE, "earlier\n");
    bench.tree.record(|record| record.commit_time = Some(8));
    bench.refuses(&["comes from a later commit", "FORCE=1"]);
    assert!(bench.try_upgrade(true).expect("it is forced").contains("This was a downgrade"));

    bench.handout.append(PAGE, "earlier or later\n");
    bench.tree.record(|record| record.commit_time = None);
    bench.upgrade(&["may have been a downgrade"]);

    bench.tree.write("Cargo.toml", "[workspace.package]\nversion = '2999.1.0'\n");
    bench.refuses(&["has version 2999.1.0, which is newer"]);
}

#[test]
fn a_handout_upgrades_only_trees_of_its_kind() {
    let bench = Bench::new();
    bench.tree.record(|record| record.style = Some(Style::Bare));
    bench.refuses(&["is a bare handout, but you ran the command in a guided handout"]);
    bench.tree.write(Solutions::FILE, "");
    bench.tree.record(|_| {});
    bench.refuses(&[
        "is a guided workspace with solutions, but you ran the command in a guided handout",
    ]);
}

#[test]
fn a_tree_in_which_someone_has_worked_is_not_a_handout() {
    let bench = Bench::new();
    bench.tree.append(RAFT, "// mine\n");
    let why = Handout::read(&bench.tree.0).map(drop).expect_err("a changed handout");
    assert!(why.exit == Exit::Usage && why.message.contains("lib.rs was changed"), "{why}");
}

#[test]
fn nothing_is_changed_behind_a_link() {
    let bench = Bench::new();
    bench.handout.append(PAGE, "newer\n");
    std::fs::rename(bench.tree.0.join("docs"), bench.tree.0.join("elsewhere")).expect("writable");
    symlink("elsewhere", bench.tree.0.join("docs")).expect("writable");
    bench.refuses(&["docs is a symbolic link"]);
}
