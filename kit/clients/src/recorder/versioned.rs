//! The model of a service whose puts name a version.

use super::{Call, Model};
use harness::{CauseId, CheckFailure};
use labrt::time::Duration;
use linear::versioned::{self, Action, Fault, Operation};

/// The operations, in the order of their calls.
#[derive(Clone, Default)]
pub struct Versioned(Vec<Operation>);

impl Model for Versioned {
    /// The key, and the action as it counts if it never returns.
    type Request = (String, Action);
    type Answer = Action;

    fn add(&mut self, call: &Call<(String, Action)>, end: Option<(&Action, Duration)>) -> usize {
        let (key, unanswered) = &call.request;
        let (answered, returned) = end.unzip();
        let operation = Operation {
            client: call.client as u64,
            key: key.clone(),
            action: answered.unwrap_or(unanswered).clone(),
            call: call.stamp,
            returned,
        };
        // Stamps increase with the tickets. Once all calls are added, each is at its ticket.
        let place = self.0.partition_point(|earlier| earlier.call < call.stamp);
        self.0.insert(place, operation);
        call.ticket
    }

    fn check(&mut self, events: &[u64]) -> Result<Option<String>, CheckFailure> {
        let Err(violation) = versioned::check(&self.0) else { return Ok(None) };
        let id = match violation.fault {
            Fault::RefusedButDone { .. } => CauseId::RefusedPutNotDone,
            _ => CauseId::Linearizable,
        };
        let events = violation.operations.iter().filter_map(|number| events.get(*number));
        let failure = CheckFailure::new(id, violation.report(&self.0).trim_end());
        Err(failure.with_evidence(events.copied().filter(|event| *event > 0)))
    }

    fn files(&self) -> Option<[String; 2]> {
        Some([versioned::to_json(&self.0), versioned::view(&self.0)])
    }
}
