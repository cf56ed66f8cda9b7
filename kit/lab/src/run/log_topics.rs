//! Finds the topics of log lines in the sources, to refuse a mistyped topic such as
//! `LOG=rfat=debug`. It would silently show nothing.

use crate::learner::own_code::sources;
use course::{Error, LogFilter, PRINTED_TOPIC, Result, student_crates};
use std::collections::BTreeSet;
use std::fs;
use std::iter;
use std::path::Path;

const TOPICS_OF_TESTS: [&str; 5] = ["applier", "client", "cluster", "history", PRINTED_TOPIC];

/// Refuses a topic that no log line can have.
pub(crate) fn check(filter: &LogFilter, workspace: &Path) -> Result<()> {
    let known = topics(workspace);
    let Some(wrong) = filter.unmatched_topic(&known) else { return Ok(()) };
    let known: Vec<&str> = known.iter().map(String::as_str).collect();
    Err(Error::usage(format!(
        "LOG={filter}: unknown topic {wrong:?}. The topics are {} (raft includes all that begin \
         with raft::)",
        known.join(", ")
    )))
}

fn topics(workspace: &Path) -> BTreeSet<String> {
    let mut topics: BTreeSet<String> = TOPICS_OF_TESTS.map(String::from).into();
    for &name in student_crates() {
        let folder = workspace.join(name).join("src");
        for source in sources(&folder) {
            // A topic is the path of a module, or the `target` that a log line sets.
            let module = source.strip_prefix(&folder).unwrap_or(&source).with_extension("");
            let inner = module.iter().map(|part| part.to_string_lossy().into_owned());
            let mut path: Vec<String> = iter::once(String::from(name)).chain(inner).collect();
            if ["lib", "mod", "tests"].contains(&path[path.len() - 1].as_str()) {
                path.pop();
            }
            topics.insert(path.join("::"));
            let text = fs::read_to_string(&source).unwrap_or_default();
            let named = text.split("target: \"").skip(1).filter_map(|rest| rest.split('"').next());
            topics.extend(named.map(String::from));
        }
    }
    topics
}
