//! Decides whether a planted bug fired in the step that a report names.

use serde::Deserialize;
use staff::zoo::firing::Firing;
use std::time::Duration;
use trace::states::{Record, Step};

/// The files contain times as fractions of seconds, so equal times may differ by this much.
const ROUNDING: f64 = 2e-9;

/// A finding about a restart gives its beginning. The state is restored within this many seconds.
const RESTART: f64 = 1e-4;

/// The step that a finding is about.
#[derive(Debug, Clone, Copy, Deserialize)]
pub struct NamedStep {
    server: usize,
    /// When it ended.
    nanoseconds: u64,
}

impl NamedStep {
    /// Returns the time of the last firing on this server, up to this step.
    pub fn last_before(self, firings: &[Firing]) -> Option<f64> {
        let end = Duration::from_nanos(self.nanoseconds).as_secs_f64() + ROUNDING;
        let on_server = format!("S{}/", self.server);
        let last = firings.iter().rfind(|it| it.at < end && it.thread.starts_with(&on_server));
        last.map(|firing| firing.at)
    }
}

/// Whether the bug fired on the step's server, after the server's previous step and no later than
/// the end of this one. If the recording knows the step's thread, the bug must have fired on it.
/// Otherwise the finding is about a message or a restart, which may end a little later.
pub fn is_right(named: NamedStep, records: &[Record], firings: &[Firing]) -> bool {
    let end = Duration::from_nanos(named.nanoseconds).as_secs_f64();
    let steps = records.iter().filter_map(|record| match record {
        Record::Step(step) | Record::Unfinished(step) => Some(step),
        _ => None,
    });
    let steps = steps.filter(|step| step.server.server == named.server);
    let steps = steps.filter(|step| step.at < end + ROUNDING);
    let (earlier, meant): (Vec<&Step>, Vec<&Step>) =
        steps.partition(|step| step.at < end - ROUNDING);
    let previous_end = earlier.last().map_or(-1.0, |step| step.at);
    let latest = end + if meant.is_empty() { RESTART } else { ROUNDING };

    let on_server = format!("S{}/", named.server);
    let is_its_thread = |thread: &str| {
        meant.is_empty() || meant.iter().any(|step| step.is_mixed || step.thread == thread)
    };
    firings.iter().any(|firing| {
        (previous_end + ROUNDING..latest).contains(&firing.at)
            && firing.thread.starts_with(&on_server)
            && is_its_thread(&firing.thread)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use trace::Incarnation;

    #[test]
    fn a_step_is_right_only_if_the_bug_fired_in_it() {
        let step = |server, at, thread: &str| {
            let server = Incarnation { server, number: 1 };
            Record::Step(Step { server, at, thread: thread.to_owned(), ..Step::default() })
        };
        let records = [step(1, 1.0, "S1/a"), step(0, 1.9, "S0/a"), step(1, 2.0, "S1/a")];
        for (seconds, firing, expected) in [
            (2, "2 S1/a", true),
            (2, "1.5 S1/a", true),
            (2, "1 S1/a", false),
            (2, "2.000001 S1/a", false),
            (2, "2 S1/b", false),
            (2, "2 S0/a", false),
            (1, "0 S1/a", true),
            // A server may also send something wrong, outside any step.
            (3, "2.5 S1/b", true),
            (3, "2.5 S10/b", false),
            (3, "2 S1/a", false),
            (3, "3.00001 S1/test", true),
            (3, "3.001 S1/test", false),
        ] {
            let named = NamedStep { server: 1, nanoseconds: seconds * 1_000_000_000 };
            let firings = Firing::parse_all(firing);
            assert_eq!(is_right(named, &records, &firings), expected, "{seconds} s, {firing}");
        }
    }
}
