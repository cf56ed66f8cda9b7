//! Points out the way for a design that differs from the paper on purpose. The invariants on
//! messages assume the paper's protocol, so a safe design may violate them.

use crate::report::diagnosis::{Diagnosis, Label};
use crate::report::language::say;
use course::{Cause, CauseGroup, CauseId};
use explain::Language;

/// Whether the failure is a violation of an invariant on messages. A fact that does not fit its
/// message is wrong in any protocol.
pub(crate) fn may_explain(cause: &Cause) -> bool {
    let id = CauseId::from_id(&cause.id).filter(|id| *id != CauseId::FactsFitMessage);
    id.is_some_and(|id| id.group() == CauseGroup::Messages)
}

pub(super) fn note(cause: &Cause) -> Option<String> {
    may_explain(cause).then(|| {
        say!(
            "for a protocol of your own, see docs/what-the-tests-promise.md#facts",
            "如果协议是你自己设计的，见 docs/zh/what-the-tests-promise.md#事实"
        )
    })
}

pub(super) fn add_to(diagnosis: &mut Diagnosis, cause: &Cause) {
    diagnosis.remarks.extend(note(cause).map(|text| vec![(Label::Note, text)]));
}

pub(crate) fn in_hint(language: Language) -> &'static str {
    language.choose(
        "If your protocol differs from the paper's on purpose, give its messages no facts, and \
         add RULES=optional (docs/what-the-tests-promise.md#facts).",
        "如果你的协议有意与论文不同，请不要给它的消息提供事实，并加上 RULES=optional\
         （docs/zh/what-the-tests-promise.md#事实）。",
    )
}
