//! The files of a simulated failure come from a second run with logging, which Ctrl-C may stop.

use crate::run::results::Results;
use crate::run::session::{BuildOutput, Session};

/// After a signal, simulates the shortest failure of each kind again if it has no files. Another
/// signal stops that too.
pub(crate) fn keep_after_interrupt(session: &Session, built: &BuildOutput, results: &mut Results) {
    if session.interrupt.signal().is_none() {
        return;
    }
    session.interrupt.supervisor.resume();
    let runner = session.runner(built);
    for test in &mut results.tests {
        let selected = *test.selected();
        for run in test.runs.iter_mut().filter(|it| it.simulated.is_some() && it.files.is_none()) {
            runner.keep_full_log(&selected, run);
            if let Some(group) = test.failures.iter_mut().find(|it| it.cause == run.cause()) {
                group.shortest.files.clone_from(&run.files);
            }
        }
    }
}
