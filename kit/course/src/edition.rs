//! What the kit's code must know about the edition of the course. Its parts and tests are in
//! `tests/course.toml`. Another edition replaces this file.

use crate::LabKind::{self, Raft, Service, Sharded};

/// The year of the MIT course that this tree follows.
pub const EDITION: &str = "2023";

/// What follows the version of the kit, in reports and in the files that it stores.
macro_rules! version_suffix {
    () => {
        ""
    };
}
pub(crate) use version_suffix;

/// The crates that students complete, each in a folder with the same name. No crate depends on a
/// later one. The kit marks tasks in these crates, names their lines in failures, and uses their
/// modules as log topics.
pub const STUDENT_CRATES: [&str; 5] = ["raft", "rsm", "kvraft", "shardctrler", "shardkv"];

/// The other crates of the course that each student's crate may use.
pub(crate) const STUDENT_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("rsm", &["raft"]),
    ("kvraft", &["raft", "rsm"]),
    ("shardctrler", &["rsm"]),
    ("shardkv", &["rsm", "shardctrler"]),
];

pub const LABS: &[(&str, LabKind)] = &[("2", Raft), ("3", Service), ("4", Sharded), ("5", Raft)];

/// The targets of MIT's Makefile, each with the parts that it tests.
pub const MIT_TARGETS: &[(&str, &[&str])] = &[];

/// The letters of Raft's parts, which may follow "Part", each with our part.
pub(crate) const LETTERS: &[(&str, &str)] = &[("A", "2A"), ("B", "2B"), ("C", "2C"), ("D", "2D")];

/// MIT's labs and parts since 2025, each with ours. Its Lab 5 has a different design, so each of
/// its parts stands for our whole Lab 4.
pub(crate) const MIT_NAMES: &[(&str, &str)] = &[
    ("3", "2"),
    ("3A", "2A"),
    ("3B", "2B"),
    ("3C", "2C"),
    ("3D", "2D"),
    ("4", "3"),
    ("4A", "3R"),
    ("4B", "3A"),
    ("4C", "3B"),
    ("5", "4"),
    ("5A", "4"),
    ("5B", "4"),
    ("5C", "4"),
    ("5D", "4"),
];

/// Those of MIT's names that we do not use, and that stand for one part.
pub(crate) const FREE_MIT_NAMES: &[&str] = &["3C", "3D", "4C"];

/// The parts that MIT named differently in 2024. They matter only at the end of a test's name.
pub(crate) const MIT_NAMES_OF_2024: &[(&str, &str)] = &[("4A", "3A"), ("4B", "3B")];

/// The tests whose names in Go do not follow from ours.
pub(crate) const GO_NAMES: &[(&str, &str)] =
    &[("SnapshotInstallUnCrash", "snapshot_install_unreliable_crash_2d"), ("Basic", "basic_4a")];
