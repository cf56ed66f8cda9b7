//! Says what an experiment of the guide has shown: a harm, or none.

use crate::language::say;
use crate::picture::commentary::shortened;
use course::{Run, RunVerdict, Statement};
use viewer::{Lesson, Picture};

/// `harmed` is the run that has ended in a harm: `run` itself, or its film. A failure without a
/// harm is not a lesson, because the reader needs its report.
pub fn of(run: &Run, harmed: Option<&Run>, picture: &Picture) -> Option<Lesson> {
    if run.verdict == RunVerdict::Pass {
        let outcome = say!(
            "Nothing went wrong in this run. Either the rule is still in your code, or the \
             scenario's faults do not affect your design with this seed.",
            "这次运行没有出任何问题。要么这条规则还在你的代码里，\
             要么在这个种子下，场景里的故障对你的设计没有影响。"
        );
        return Some(Lesson { outcome, ..Lesson::default() });
    }
    let harm = failed_check(harmed?)?;
    let violation = || Some(shortened(&failed_check(run)?.observed));
    Some(Lesson {
        outcome: shortened(&picture.wrong_read().unwrap_or(harm.observed)),
        expected: harm.expected,
        cause: picture.commentary.wrong.clone().or_else(violation),
    })
}

/// Returns `None` for a panic, an open task or a hang.
fn failed_check(run: &Run) -> Option<Statement> {
    let has_failed = run.verdict == RunVerdict::Fail && run.open_task().is_none();
    Statement::of(run).filter(|_| has_failed && !run.failure_cause().is_panic())
}
