//! Points out the way for a design that differs from the paper on purpose. The invariants on
//! messages assume the paper's protocol, so a safe design may violate them.

use super::lines::Form;
use course::{Cause, CauseId};
use explain::Language;

/// This fits into one row of 80 columns.
pub(super) const IN_REPORT: &str =
    "designed your own protocol? See docs/what-the-tests-promise.md#facts";

/// Whether the failure is a violation of an invariant on messages. A fact that does not fit its
/// message is wrong in any protocol.
pub fn may_explain(cause: &Cause) -> bool {
    let on_messages = CauseId::OneVotePerTerm..=CauseId::SnapshotMovesForward;
    CauseId::from_id(&cause.id).is_some_and(|id| on_messages.contains(&id))
}

/// Returns the row of a report or a grade.
pub(super) fn row(cause: &Cause, form: Form) -> Option<String> {
    may_explain(cause).then(|| form.labelled("note", IN_REPORT).text())
}

pub fn in_hint(language: Language) -> &'static str {
    language.choose(
        "If your protocol differs from the paper's on purpose, give its messages no facts \
         (docs/what-the-tests-promise.md#facts).",
        "如果你的协议有意与论文不同，请不要给它的消息提供事实（docs/zh/what-the-tests-promise.md#事实）。",
    )
}
