//! A scenario in any version of the language.

use crate::{AnyStep, Part, Scenario};

/// Like a [`Scenario`], but it may also have the steps that came after version 1.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Script {
    pub part: Part,
    pub steps: Vec<AnyStep>,
}

impl Script {
    /// The scenario that only starts the servers. It tells their number and their settings.
    pub fn opening(&self) -> Scenario {
        let start = self.steps.first().and_then(AnyStep::as_step);
        Scenario { part: self.part, steps: start.cloned().into_iter().collect() }
    }

    /// The lowest version of the language in which the words of all steps have their meaning.
    pub fn version(&self) -> u32 {
        let is_old =
            |step: &AnyStep| step.as_step().is_some() && step.to_version_1(self.part).is_some();
        if self.steps.iter().all(is_old) { 1 } else { 2 }
    }
}

/// Each step keeps the meaning that it has in version 1.
impl From<Scenario> for Script {
    fn from(Scenario { part, steps }: Scenario) -> Script {
        let steps = steps.into_iter().map(|step| AnyStep::from_version_1(step, part));
        Script { part, steps: steps.collect() }
    }
}

/// The error is the first step that version 1 cannot express.
impl TryFrom<&Script> for Scenario {
    type Error = AnyStep;

    fn try_from(script: &Script) -> Result<Scenario, AnyStep> {
        let part = script.part;
        let steps = script.steps.iter().map(|step| step.to_version_1(part).ok_or(step.clone()));
        Ok(Scenario { part, steps: steps.collect::<Result<_, _>>()? })
    }
}
