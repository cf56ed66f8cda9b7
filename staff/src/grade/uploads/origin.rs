//! Where the sources of a submission came from: which upload, when, and whether it was late.

use crate::grade::uploads::upload_names::ExportedName;
use course::Part;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What a part was graded from.
#[derive(Debug, Default, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Origin {
    /// The names of the folders, archives or loose files.
    pub names: Vec<String>,
    /// `None` if nothing shows whether the upload was late.
    pub late: Option<bool>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<String>,
}

/// One upload of a student, and the crates in it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Delivery {
    pub origin: Origin,
    pub crates: BTreeSet<&'static str>,
}

impl Origin {
    /// Only Canvas shows lateness in a name.
    pub(crate) fn named(names: Vec<String>) -> Origin {
        let exported = names.iter().filter_map(|name| ExportedName::parse(name));
        let late = exported.filter(|name| name.is_canvas()).map(|name| name.is_late()).max();
        Origin { names, late, time: None }
    }

    /// Joins the uploads with the crates that a part needs, or all if none has such a crate.
    pub(crate) fn of_part(part: &Part, deliveries: &[Delivery]) -> Origin {
        // Copies of a crate are equal, so a late copy does not make a punctual one late.
        let with_crate = |name: &str| {
            let copies = deliveries.iter().filter(|it| it.crates.contains(name));
            copies.min_by_key(|it| it.origin.is_late())
        };
        let needed: Vec<_> = part.student_crates().into_iter().filter_map(with_crate).collect();
        let used = deliveries.iter().filter(|it| needed.is_empty() || needed.contains(it));
        let mut joined = Origin::default();
        for Delivery { origin, .. } in used {
            joined.names.extend(origin.names.iter().cloned());
            joined.late = joined.late.max(origin.late);
            joined.time = joined.time.max(origin.time.clone());
        }
        joined
    }

    pub(crate) fn is_late(&self) -> bool {
        self.late == Some(true)
    }

    pub(crate) fn list(&self) -> String {
        self.names.join(" and ")
    }
}
