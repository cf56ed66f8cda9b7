//! The verdict on a file of events. It combines what this kit's check finds with the failures that
//! the file records, because the check cannot repeat all of those.

use course::{CauseId, RELEASE, stored};
use invariants::{BrokenInvariant, Groups};
use std::fmt;
use trace::file::Trace;
use trace::{Event, EventKind};

pub(super) struct Verdict<'t> {
    trace: &'t Trace,
    /// Says which events are missing. The invariants can be checked only if none is.
    gap: Option<String>,
    /// The first violation that the check finds.
    found: Option<Found<'t>>,
    /// In a file without the field `denies`: a refusal that is a violation if it denies an entry.
    /// The releases that wrote such files counted it as one.
    refusal: Option<Found<'t>>,
}

/// A violation, and the event that shows it.
struct Found<'t> {
    event: &'t Event,
    violation: BrokenInvariant,
}

/// A failure that the test wrote into the file.
struct Recorded<'t> {
    event: &'t Event,
    text: &'t str,
    /// `None` if the failure is not about an invariant on messages.
    invariant: Option<CauseId>,
    evidence: &'t [u64],
}

impl<'t> Verdict<'t> {
    pub(super) fn of(trace: &'t Trace) -> Verdict<'t> {
        let gap = missing_events(trace);
        if gap.is_some() {
            return Verdict { trace, gap, found: None, refusal: None };
        }
        let found = first_violation(trace, false);
        let is_found = |event: &Event| found.as_ref().is_some_and(|it| it.event == event);
        let refusal = doubtful_refusal(trace).filter(|refusal| !is_found(refusal.event));
        Verdict { trace, gap, found, refusal }
    }

    /// Whether the file records a failure, or the check finds one.
    pub(super) fn is_failure(&self) -> bool {
        self.recorded().next().is_some() || self.found.is_some() || self.refusal.is_some()
    }

    fn recorded(&self) -> impl Iterator<Item = Recorded<'t>> {
        self.trace.events.iter().filter_map(Recorded::of)
    }

    fn is_clean(&self) -> bool {
        self.gap.is_none() && !self.is_failure()
    }

    fn why_not_repeated(&self, recorded: &Recorded<'_>) -> String {
        let is_earlier = |found: &Found<'_>| recorded.evidence.last() >= Some(&found.event.number);
        if recorded.invariant.is_none() {
            String::from("not checked again: this command checks only the invariants on messages")
        } else if self.gap.is_some() {
            String::from("not checked again: the check needs all events")
        } else if recorded.is(self.refusal.as_ref()) {
            format!("not checked again: {}", self.too_old())
        } else if self.found.as_ref().is_some_and(is_earlier) {
            String::from("not checked again: the check stops at the first violation")
        } else {
            format!("not confirmed: the check of version {RELEASE} does not find this violation")
        }
    }

    fn too_old(&self) -> String {
        let version = &self.trace.header.kit;
        format!(
            "the file is too old. Version {version} did not write the field `denies`, which says \
             whether a refusal denies an entry"
        )
    }

    /// Returns the refusal, unless a recorded failure already describes it.
    fn unrecorded_refusal(&self) -> Option<&Found<'t>> {
        self.refusal.as_ref().filter(|refusal| !self.recorded().any(|it| it.is(Some(refusal))))
    }
}

impl fmt::Display for Verdict<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_clean() {
            let count = self.trace.events.len();
            return match self.trace.cut_off {
                None => writeln!(out, "  no invariant is violated in these {count} events"),
                Some(_) => {
                    writeln!(out, "  no verdict: only the first {count} events were checked")
                }
            };
        }
        if let Some(gap) = &self.gap {
            writeln!(out, "  not checked against the invariants: {gap}")?;
        }
        if let Some(Found { event, violation }) = &self.found {
            writeln!(out, "  {} violates an invariant: {violation}", name_of(event))?;
        }
        if let Some(Found { event, .. }) = self.unrecorded_refusal() {
            let claim = CauseId::AckedEntriesKept.claim();
            writeln!(out, "  {} may violate an invariant: {claim}", name_of(event))?;
            writeln!(out, "  not checked: {}", self.too_old())?;
        }
        for recorded in self.recorded().filter(|it| !it.is(self.found.as_ref())) {
            let text = recorded.text.trim_end().replace('\n', "\n    ");
            writeln!(out, "  {} records a failure: {text}", name_of(recorded.event))?;
            writeln!(out, "  {}", self.why_not_repeated(&recorded))?;
        }
        Ok(())
    }
}

impl<'t> Recorded<'t> {
    fn of(event: &'t Event) -> Option<Recorded<'t>> {
        let EventKind::Violated { text, evidence, cause, .. } = &event.what else { return None };
        let invariant = crate::run::stored::invariant_on_messages(cause.as_deref(), text);
        Some(Recorded { event, text, invariant, evidence })
    }

    /// Whether the check has found the same violation at the same event.
    fn is(&self, found: Option<&Found<'_>>) -> bool {
        let Some(Found { event, violation }) = found else { return false };
        self.invariant == Some(violation.invariant) && self.evidence.last() == Some(&event.number)
    }
}

fn name_of(event: &Event) -> String {
    format!("event {}, at {:.6} s,", event.number, event.at.as_secs_f64())
}

fn missing_events(trace: &Trace) -> Option<String> {
    if trace.events.first()?.number > 1 {
        let count = trace.missing();
        return Some(format!("the first {count} events are missing (EVENTS=1 writes all)"));
    }
    let (event, _) = trace.events.iter().zip(1..).find(|(it, place)| it.number != *place)?;
    Some(format!("events are missing before event {}", event.number))
}

fn first_violation(trace: &Trace, all_refusals_deny: bool) -> Option<Found<'_>> {
    let mut rules = Groups::new(&trace.header);
    trace.events.iter().find_map(|event| {
        let mut seen = event.clone();
        if let EventKind::Answered { denies, .. } = &mut seen.what {
            *denies |= all_refusals_deny;
        }
        let violation = rules.see(&seen)?;
        Some(Found { event, violation })
    })
}

fn doubtful_refusal(trace: &Trace) -> Option<Found<'_>> {
    if !stored::lacks_denials(&trace.header.kit) {
        return None;
    }
    first_violation(trace, true)
        .filter(|found| found.violation.invariant == CauseId::AckedEntriesKept)
}
