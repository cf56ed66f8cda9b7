//! A failed check with the id of its cause.

use course::{Cause, CauseId, CauseKind, Evidence};
use invariants::BrokenInvariant;
use std::fmt;
use std::time::Duration;

/// Creates a [`CheckFailure`] from a variant of [`CauseId`] and the arguments of `format!`.
///
/// ```
/// let failure = harness::failure!(LogTooLong, "S1 has {} bytes", 2310);
/// assert_eq!(failure.id(), "log-too-long");
/// ```
#[macro_export]
macro_rules! failure {
    ($id:ident, $($text:tt)+) => {
        $crate::CheckFailure::new($crate::CauseId::$id, format!($($text)+))
    };
}

/// The reason why a check fails a test. Failures with the same id count as the same failure,
/// whatever their messages say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CheckFailure(Box<Details>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Details {
    pub(crate) cause: Cause,
    names_a_rule: bool,
    /// Whether the cause, with its place, comes from the process of a server.
    pub(crate) is_from_host: bool,
    pub(crate) message: String,
    /// The parts of the message, each of which may have several lines.
    said: Evidence,
    pub(crate) evidence: Vec<u64>,
    pub(crate) index: Option<u64>,
    pub(crate) leader_statuses: Vec<String>,
    pub(crate) missed_limit: Option<Duration>,
}

impl Details {
    /// The parts of the message's first line.
    pub(crate) fn said_first(&self) -> Evidence {
        let first = |text: &str| text.lines().next().unwrap_or_default().to_owned();
        let Evidence { observed, source, earlier } = &self.said;
        let earlier = earlier.as_deref().filter(|_| !observed.contains('\n')).map(first);
        Evidence { observed: first(observed), source: source.clone(), earlier }
    }
}

impl CheckFailure {
    /// The message is the id's claim, if it has one, followed by the text.
    pub fn new(id: CauseId, text: impl Into<String>) -> CheckFailure {
        let text = text.into();
        let (headline, message) = match id.claim() {
            "" => (text.lines().next().unwrap_or_default().to_owned(), text.clone()),
            claim => (claim.to_owned(), format!("{claim}: {text}")),
        };
        CheckFailure::with_cause(Cause::new(CauseKind::Check, id, headline), message, text)
    }

    /// The failure of a solution that lacks something which no `todo!` marks.
    pub(crate) fn of_open_task(id: CauseId, text: String) -> CheckFailure {
        CheckFailure::with_cause(Cause::new(CauseKind::OpenTask, id, &text), text.clone(), text)
    }

    fn with_cause(cause: Cause, message: String, observed: String) -> CheckFailure {
        let (evidence, index, leader_statuses, names_a_rule) = Default::default();
        CheckFailure(Box::new(Details {
            cause,
            message,
            said: Evidence { observed, ..Evidence::default() },
            evidence,
            index,
            leader_statuses,
            names_a_rule,
            is_from_host: false,
            missed_limit: None,
        }))
    }

    pub fn id(&self) -> &str {
        &self.0.cause.id
    }

    /// The numbers of the events that show the failure.
    pub fn evidence(&self) -> &[u64] {
        &self.0.evidence
    }

    /// Adds the numbers of events that show the failure.
    #[must_use]
    pub fn with_evidence(mut self, events: impl IntoIterator<Item = u64>) -> CheckFailure {
        self.0.evidence.extend(events);
        self
    }

    /// Sets the log index that the failure concerns.
    #[must_use]
    pub fn at_index(mut self, index: impl Into<Option<u64>>) -> CheckFailure {
        self.0.index = index.into();
        self
    }

    /// Says that a wait has timed out at this limit. Much shorter delays of a busy machine then
    /// do not excuse the failure.
    #[must_use]
    pub fn after_waiting(mut self, limit: Duration) -> CheckFailure {
        self.0.missed_limit = Some(limit);
        self
    }

    /// Adds data for the report's clues.
    #[must_use]
    pub fn with_value(mut self, named: Option<(&str, String)>) -> CheckFailure {
        self.0.cause.values.extend(named.map(|(name, value)| (name.to_owned(), value)));
        self
    }

    /// Appends details to the message. Summaries leave them out.
    #[must_use]
    pub fn with_details(mut self, details: &str) -> CheckFailure {
        let is_first = self.0.message == self.0.cause.headline;
        let more = format!("{} {details}", if is_first { ':' } else { ';' });
        self.0.message += &more;
        self.0.said.observed += &more;
        self
    }

    /// Names the place in the paper that demands something else, such as `figure 4`.
    #[must_use]
    pub fn with_source(mut self, source: &str) -> CheckFailure {
        let end_of_line = self.0.message.find('\n').unwrap_or(self.0.message.len());
        self.0.message.insert_str(end_of_line, &format!(" ({source})"));
        self.0.said.source = Some(source.to_owned());
        self
    }

    /// Adds an earlier violation that did not fail the test, but may be the reason.
    #[must_use]
    pub(crate) fn with_suspect(mut self, suspect: BrokenInvariant) -> CheckFailure {
        self.0.message += &format!("; before that, {}", suspect.what);
        self.0.said.earlier = Some(suspect.what);
        self.0.cause.suspects.push(suspect.invariant.as_str().to_owned());
        self.with_evidence(suspect.evidence)
    }

    /// Adds the status of each leader's service, after the leader's name.
    #[must_use]
    pub(crate) fn with_leader_statuses(mut self, statuses: Vec<String>) -> CheckFailure {
        self.0.leader_statuses = statuses;
        self
    }

    /// Replaces the cause with the one that the process of a server has reported.
    #[must_use]
    pub(crate) fn with_cause_from_host(mut self, cause: Cause) -> CheckFailure {
        (self.0.cause, self.0.is_from_host) = (cause, true);
        self
    }

    pub(crate) fn names_a_rule(&self) -> bool {
        self.0.names_a_rule
    }

    pub(crate) fn into_details(self) -> Details {
        *self.0
    }
}

/// The check that finds the violation calls [`proved_wrong`](crate::proved_wrong), so that a busy
/// machine does not excuse it.
impl From<BrokenInvariant> for CheckFailure {
    fn from(broken: BrokenInvariant) -> CheckFailure {
        let cause = Cause::new(CauseKind::Check, broken.invariant, broken.invariant.claim());
        let mut failure = CheckFailure::with_cause(cause, broken.to_string(), broken.what);
        failure.0.said.source = Some(broken.invariant.source().to_owned());
        failure.0.names_a_rule = true;
        failure.with_evidence(broken.evidence).at_index(broken.index)
    }
}

impl fmt::Display for CheckFailure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.message)
    }
}
