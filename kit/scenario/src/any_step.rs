//! The steps that came after version 1 of the language. A new step gets its own words here, and is
//! never a second meaning of other words.

use crate::table::steps;
use crate::{Client, Part, Percent, Span, Step};
use std::mem::discriminant;

/// In version 1, this step kills a controller if the part has such deaths.
const KILL_IN_VERSION_1: Step = Step::Query { client: Client(2) };

steps! {
    /// A step of any version. Later releases may add steps.
    #[non_exhaustive]
    enum AnyStep around Step;

    /// Kills the controller that is at work, so that a new one recovers.
    KillController {} "kill the controller" Configurations;
    /// From now on, this share of the servers' requests arrives a second time, except during a
    /// step that settles.
    Repeat { share: Percent, span: Span } "repeat {share} of the requests within {span}";
    /// For the whole run, the clients' wall clock advances only in ticks.
    CoarseClock {} "give the clients a coarse wall clock";
    /// For the whole run, the clients write the values "a", "b" and so on.
    Letters {} "use letters as values" Keys;
    /// Until the next step that settles, the threads of all servers pause in some of their gaps.
    PauseInGaps { span: Span } "pause threads in their gaps by up to {span}";
}

impl AnyStep {
    /// See [`Step::waits_for_event`].
    pub fn waits_for_event(&self) -> bool {
        self.as_step().is_some_and(Step::waits_for_event)
    }

    /// About how many log entries the step asks for.
    pub fn entry_count(&self) -> u32 {
        match self {
            AnyStep::Step(step) => step.entry_count(),
            AnyStep::KillController {} => 1,
            AnyStep::Repeat { .. }
            | AnyStep::CoarseClock {}
            | AnyStep::Letters {}
            | AnyStep::PauseInGaps { .. } => 0,
        }
    }

    /// Returns the step inside, unless this is one of the later steps.
    pub fn as_step(&self) -> Option<&Step> {
        if let AnyStep::Step(step) = self { Some(step) } else { None }
    }

    /// Whether two steps differ only in their arguments.
    pub(crate) fn has_kind_of(&self, other: &AnyStep) -> bool {
        let kind = |step: &AnyStep| (discriminant(step), step.as_step().map(discriminant));
        kind(self) == kind(other)
    }

    /// Returns what a step means in a scenario of version 1.
    pub(crate) fn from_version_1(step: Step, part: Part) -> AnyStep {
        match step {
            KILL_IN_VERSION_1 if part.has_deaths() => AnyStep::KillController {},
            _ => AnyStep::Step(step),
        }
    }

    /// Returns the step that means the same in version 1, if there is one.
    pub(crate) fn to_version_1(&self, part: Part) -> Option<Step> {
        match self {
            AnyStep::Step(KILL_IN_VERSION_1) if part.has_deaths() => None,
            AnyStep::Step(step) => Some(step.clone()),
            AnyStep::KillController {} => Some(KILL_IN_VERSION_1),
            AnyStep::Repeat { .. }
            | AnyStep::CoarseClock {}
            | AnyStep::Letters {}
            | AnyStep::PauseInGaps { .. } => None,
        }
    }
}
