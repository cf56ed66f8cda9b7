//! Each free name leads to one part or test of ours, and no other word does.

use super::{our_part, reused_names};
use crate::{Course, Edition, root};

#[test]
fn the_tables_name_what_the_course_has() {
    let course = Course::load();
    let outline = &crate::edition().outline;
    let mut parts = outline.other_names.values().chain(outline.mit_names.values());
    assert!(parts.all(|ours| !course.parts_named(ours).is_empty()));
    assert!(outline.go_names.keys().all(|ours| course.test(ours).is_some()));
    assert!(course.part_names().iter().all(|name| our_part(name).is_none()));
}

#[test]
fn a_free_name_stands_for_our_part() {
    let names = ["PartA", "partb", "part-c", "PART_D", "a", "3C", "3d", "4C"];
    let ours = ["2A", "2B", "2C", "2D", "2A", "2C", "2D", "3B"];
    assert_eq!(names.map(our_part), ours.map(Some));
    assert_eq!(["", "Part", "PartE", "3A", "4A", "5B", "3", "AB"].map(our_part), [None; 8]);
}

#[test]
fn a_test_is_found_by_its_name_in_go() {
    let course = Course::load();
    let find = |name| course.test_by_other_name(name).map(|test| test.name.as_str());
    for (name, ours) in [
        ("TestInitialElection2A", "initial_election_2a"),
        ("TestInitialElection3A", "initial_election_2a"),
        ("TestInitialElectionPartA", "initial_election_2a"),
        ("TestInitialElection", "initial_election_2a"),
        ("initial_election_3a", "initial_election_2a"),
        ("TestRPCBytes3B", "rpc_bytes_2b"),
        ("TestPersist12C", "persist_1_2c"),
        ("TestFigure83C", "figure_8_2c"),
        ("TestFigure8UnreliablePartC", "figure_8_unreliable_2c"),
        ("TestSnapshotInstallUnCrash3D", "snapshot_install_unreliable_crash_2d"),
        ("TestBasic3A", "basic_3a"),
        ("TestBasic4B", "basic_3a"),
        ("TestBasic", "basic_4a"),
        ("TestSpeed4B", "speed_3a"),
        ("TestSpeed4C", "speed_3b"),
        ("TestSnapshotRPC4B", "snapshot_rpc_3b"),
        ("TestConcurrent1_5B", "concurrent1_4b"),
        ("TestChallenge1Delete", "challenge1_delete_4b"),
    ] {
        assert_eq!(find(name), Some(ours), "{name}");
    }
    for name in ["", "Test", "TestSpeed", "TestLeaderFailure4A", "TestRejoin2C", "snapshot"] {
        assert_eq!(find(name), None, "{name}");
    }
}

#[test]
fn a_name_that_fits_several_tests_lists_the_chosen_one_first() {
    let course = Course::load();
    for (name, expected) in [
        ("TestBasic4A", &["basic_4a", "basic_3a"][..]),
        ("TestBasic", &["basic_4a", "basic_3a"]),
        ("TestSpeed4B", &["speed_3a", "speed_3b"]),
        ("TestConcurrent4A", &["concurrent_3a", "concurrent_submits_3r"]),
        ("TestConcurrent3", &["concurrent_3a", "concurrent3_4b"]),
        ("TestUnreliable3", &["unreliable_3a", "unreliable3_4b"]),
        ("TestRejoin3B", &["rejoin_2b"]),
    ] {
        let fitting = course.tests_by_other_name(name);
        assert_eq!(Vec::from_iter(fitting.iter().map(|(_, test)| &test.name)), expected, "{name}");
        assert_eq!(course.test_by_other_name(name).map(|test| &*test.name), Some(expected[0]));
    }
}

#[test]
fn each_reused_name_belongs_to_a_test_of_one_edition() {
    let editions = Edition::all(root()).expect("the tables are valid");
    for (_, ours) in reused_names() {
        let with_test = editions.iter().filter(|edition| edition.course.test(ours).is_some());
        assert_eq!(with_test.count(), 1, "{ours}");
    }
}
