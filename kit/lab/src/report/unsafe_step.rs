//! The warning about an unsafe step in a run that has passed.

use super::diagnosis::{Diagnosis, Label};
use super::failure::add_wrong_step;
use crate::report::findings::seen;
use crate::report::language::{language_of_user, say};
use course::{LabKind, Part};
use std::path::Path;

/// A view shows only Raft's state, and the runs of a service are long.
pub(crate) fn is_sought_in(part: &Part) -> bool {
    part.is_hunt() && LabKind::of(part.lab()) == Some(LabKind::Raft)
}

/// Judges the run with this file of events.
pub(crate) fn warning(events: &Path) -> Option<Diagnosis> {
    let trace = trace::file::read(events).ok()?;
    let finding = explain::unsafe_step(&trace, course::root())?;
    let mut diagnosis = Diagnosis::new(seen(&finding, language_of_user()));
    diagnosis.is_warning = true;
    add_wrong_step(&mut diagnosis, &finding);
    let harm = say!(
        "this run passed, but such a transition may violate safety in another run",
        "这次运行通过了，但这样的状态转换可能在别的运行里破坏 Raft 的安全性"
    );
    diagnosis.remark(Label::Harm, harm);
    Some(diagnosis)
}
