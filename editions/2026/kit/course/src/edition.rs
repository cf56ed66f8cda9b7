//! What the kit's code must know about the edition of the course. Its parts and tests are in
//! `tests/course.toml`.

use crate::LabKind::{self, Raft, Service, Sharded};

/// The year of the MIT course that this tree follows.
pub const EDITION: &str = "2026";

/// What follows the version of the kit, in reports and in the files that it stores.
macro_rules! version_suffix {
    () => {
        ", edition 2026"
    };
}
pub(crate) use version_suffix;

/// The crates that students complete, each in a folder with the same name. No crate depends on a
/// later one. The kit marks tasks in these crates, names their lines in failures, and uses their
/// modules as log topics.
pub const STUDENT_CRATES: [&str; 5] = ["kvsrv1", "raft", "rsm", "kvraft1", "shardkv1"];

/// The other crates of the course that each student's crate may use.
pub(crate) const STUDENT_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("rsm", &["raft"]),
    ("kvraft1", &["kvsrv1", "raft", "rsm"]),
    ("shardkv1", &["kvraft1", "kvsrv1", "raft", "rsm", "shardcfg"]),
];

pub const LABS: &[(&str, LabKind)] =
    &[("2", Service), ("3", Raft), ("4", Service), ("5", Sharded), ("6", Raft)];

/// The targets of MIT's Makefile, each with the parts that it tests.
pub const MIT_TARGETS: &[(&str, &[&str])] = &[
    ("kvsrv1", &["2A"]),
    ("lock1", &["2B"]),
    ("raft1", &["3A", "3B", "3C", "3D"]),
    ("rsm1", &["4A"]),
    ("kvraft1", &["4B", "4C"]),
    ("shardkv", &["5A", "5B", "5C"]),
];

/// The letters of Raft's parts, which may follow "Part", each with our part.
pub(crate) const LETTERS: &[(&str, &str)] = &[("A", "3A"), ("B", "3B"), ("C", "3C"), ("D", "3D")];

/// The parts have MIT's names, so none needs to be translated.
pub(crate) const MIT_NAMES: &[(&str, &str)] = &[];
pub(crate) const FREE_MIT_NAMES: &[&str] = &[];
pub(crate) const MIT_NAMES_OF_2024: &[(&str, &str)] = &[];

/// The tests whose names in Go do not follow from ours.
pub(crate) const GO_NAMES: &[(&str, &str)] = &[
    ("SnapshotInstallUnCrash", "snapshot_install_unreliable_crash_3d"),
    ("RPCBytes", "rpc_bytes_3b"),
    ("SnapshotRPC", "snapshot_rpc_4c"),
];

#[test]
fn each_of_mits_tests_has_a_counterpart_under_its_own_name() {
    let course = crate::Course::load();
    let names = crate::root::read("staff/mit-tests.txt").expect("readable");
    let names: Vec<&str> = names.lines().filter(|line| line.starts_with("Test")).collect();
    let mut found = std::collections::BTreeSet::new();
    for name in &names {
        let test = course.test_by_other_name(name).unwrap_or_else(|| panic!("{name} is missing"));
        assert!(test.name_in_go().starts_with(name), "{name} is {}", test.name_in_go());
        found.insert(&test.name);
    }
    assert_eq!((names.len(), found.len()), (91, 91));
}
