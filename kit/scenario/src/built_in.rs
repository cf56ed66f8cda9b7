//! The parts of the default edition, for programs that do not read `tests/course.toml`. They are
//! public constants, so a new part does not go here. Another edition's handout has its own parts in
//! this file.

use crate::Part;

pub(crate) const EDITION: &str = "2023";
pub(crate) const HAS_VERSIONS: bool = false;
pub(crate) const OTHER_NAMES: &[(&str, &str)] =
    &[("3C", "2C"), ("3D", "2D"), ("4C", "3B"), ("A", "2A"), ("B", "2B"), ("C", "2C"), ("D", "2D")];

impl Part {
    pub const ALL: [Part; 10] = [
        Part::new(EDITION, "2A", &[], None),
        Part::new(EDITION, "2B", &["Commands", "RawCommands"], None),
        Part::new(EDITION, "2C", &["Commands", "RawCommands", "Crashes"], None),
        Part::new(EDITION, "2D", &["Commands", "RawCommands", "Crashes", "TestSnapshots"], None),
        Part::new(EDITION, "3R", &["Commands", "Crashes", "ServiceSnapshots"], None),
        Part::new(EDITION, "3A", &["Keys", "Crashes"], None),
        Part::new(EDITION, "3B", &["Keys", "Crashes", "ServiceSnapshots"], None),
        Part::new(EDITION, "4A", &["Configurations", "Crashes"], Some(3)),
        Part::new(
            EDITION,
            "4B",
            &["Keys", "Configurations", "Groups", "Crashes", "ServiceSnapshots"],
            Some(3),
        ),
        Part::new(
            EDITION,
            "5A",
            &["Commands", "RawCommands", "Crashes", "TestSnapshots", "Members"],
            None,
        ),
    ];
}
