//! The fields of a file's lines for which an [`Event`] has no place. Programs build and match
//! events, so these types grow instead.

use crate::about::{About, JournalStep};
use crate::event::{Call, Event, EventKind};
use crate::fact::Fact;
use crate::file::{StepLabel, Trace};
use crate::states;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, Not, RangeInclusive};

/// The fields of a line for which an [`Event`] has no place.
#[doc(hidden)]
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub struct Extras {
    #[serde(flatten)]
    pub label: Option<StepLabel>,
    /// A message's contents. If the message has a fact, only the watchers get them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contents: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub about: Option<About>,
    /// Whether a reply says that its sender lacks the previous entry of the request.
    #[serde(skip_serializing_if = "Not::not")]
    pub denies: bool,
    /// The id of the check that has failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
}

impl Extras {
    /// Returns what the line of this event contains, or `None` if that is nothing.
    pub(crate) fn for_line(mut self, event: &Event) -> Option<Extras> {
        self.contents.take_if(|_| event.what.call().is_some_and(has_fact));
        (self != Extras::default()).then_some(self)
    }
}

/// A trace, with the fields of its file for which an [`Event`] has no place.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct AnnotatedTrace {
    pub trace: Trace,
    /// The label of each step that has one, by the number of its event.
    pub step_labels: BTreeMap<u64, StepLabel>,
    /// The shortened contents of each request that no fact describes, by the number of its call.
    pub requests: BTreeMap<u64, String>,
    /// The shortened contents of each such reply, by the event that sends or delivers it.
    pub replies: BTreeMap<u64, String>,
    /// The numbers of the `Answered` events whose replies deny the request's previous entry.
    pub denials: BTreeSet<u64>,
    /// Whether the file records a failure in a damaged line, or after one.
    pub has_unread_failure: bool,
    /// The id of each failed check, by the number of its event. Releases before 2027.1 wrote none.
    #[doc(hidden)]
    pub causes: BTreeMap<u64, String>,
    /// The values behind operations, results and steps, by the numbers of their events.
    #[doc(hidden)]
    pub about: BTreeMap<u64, About>,
    /// The records of the file of states that belongs to the events, if there is one.
    #[doc(hidden)]
    pub states: Vec<states::Record>,
    /// The ranges of event numbers in which only routine may be missing, such as Raft's messages.
    /// No operation of a client and no request or reply of a service is missing in them.
    #[doc(hidden)]
    pub thinned: Vec<RangeInclusive<u64>>,
}

impl AnnotatedTrace {
    /// Adds an event, with the other fields of its line. `answers` contains the reply to each call
    /// that has not ended, or `None` if a duplicate of its request got another reply.
    #[inline]
    pub(crate) fn add(
        &mut self,
        event: Event,
        line: &[u8],
        answers: &mut BTreeMap<u64, Option<String>>,
    ) {
        match &event.what {
            EventKind::Step { .. } => {
                let label = serde_json::from_slice(line).ok();
                self.step_labels.extend(label.map(|label| (event.number, label)));
                self.about.extend(read_about(line).map(|about| (event.number, about)));
            }
            EventKind::Violated { .. } => {
                self.causes.extend(read_cause(line).map(|cause| (event.number, cause)));
                self.about.extend(read_about(line).map(|about| (event.number, about)));
            }
            EventKind::Called { .. } | EventKind::Returned { .. } => {
                self.about.extend(read_about(line).map(|about| (event.number, about)));
            }
            EventKind::Logged { topic, .. } if topic == JournalStep::TOPIC => {
                self.about.extend(read_about(line).map(|about| (event.number, about)));
            }
            EventKind::Sent { call } => {
                self.requests.extend(read_contents(call, line).map(|text| (call.number, text)));
            }
            EventKind::Answered { call, fact, .. } => {
                if matches!(fact, Some(Fact::Appended { matched: false, .. })) && is_denial(line) {
                    self.denials.insert(event.number);
                }
                if let Some(text) = read_contents(call, line) {
                    let answer = answers.entry(call.number).or_insert_with(|| Some(text.clone()));
                    answer.take_if(|first| *first != text);
                    self.replies.insert(event.number, text);
                }
            }
            EventKind::Delivered { call, .. } => {
                let answer = answers.remove(&call.number).flatten();
                self.replies.extend(answer.map(|text| (event.number, text)));
            }
            _ => {}
        }
        self.trace.events.push(event);
    }
}

impl From<Trace> for AnnotatedTrace {
    fn from(trace: Trace) -> AnnotatedTrace {
        AnnotatedTrace {
            trace,
            has_unread_failure: false,
            step_labels: BTreeMap::new(),
            requests: BTreeMap::new(),
            replies: BTreeMap::new(),
            denials: BTreeSet::new(),
            causes: BTreeMap::new(),
            about: BTreeMap::new(),
            states: Vec::new(),
            thinned: Vec::new(),
        }
    }
}

impl Deref for AnnotatedTrace {
    type Target = Trace;

    fn deref(&self) -> &Trace {
        &self.trace
    }
}

fn has_fact(call: &Call) -> bool {
    !matches!(call.fact, None | Some(Fact::Other))
}

#[inline]
fn read_cause(line: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct Line {
        cause: Option<String>,
    }
    serde_json::from_slice::<Line>(line).ok()?.cause
}

#[inline]
fn read_about(line: &[u8]) -> Option<About> {
    #[derive(Deserialize)]
    struct Line {
        about: Option<About>,
    }
    serde_json::from_slice::<Line>(line).ok()?.about
}

/// Returns the contents in the line of a message, if no fact describes the call.
#[inline]
fn read_contents(call: &Call, line: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct Line {
        contents: String,
    }
    if has_fact(call) {
        return None;
    }
    serde_json::from_slice(line).ok().map(|line: Line| line.contents)
}

#[inline]
fn is_denial(line: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Line {
        denies: bool,
    }
    serde_json::from_slice(line).is_ok_and(|line: Line| line.denies)
}
