//! Checks the test cases of the rules. Each case is an event stream written as text, which either
//! breaks a rule or is `legal`. The crate `trace-text` describes the format.

use crate::{BrokenInvariant, Options};
use course::CauseId;
use std::fmt::Debug;
use std::time::Duration;
use trace::file::Header;
use trace::{Event, EventKind};

/// Checks files of cases. `see` shows an event to the rules, and returns the rule that it breaks.
/// `tells` returns the actual value for any other expectation.
pub(crate) fn check<R>(
    files: &[(&str, &str)],
    begin: impl Fn(&Header) -> R,
    see: impl Fn(&mut R, &Event) -> Option<BrokenInvariant>,
    tells: impl Fn(&R, &str) -> Option<String>,
) {
    type Watched<R> = (R, Option<BrokenInvariant>);
    let found = |(rules, broken): &Watched<R>, expected: &str| match broken {
        Some(broken) if expected.starts_with("evidence ") => {
            let events = broken.evidence.iter().map(|event| format!(" {event}"));
            format!("evidence{}", events.collect::<String>())
        }
        Some(broken) => broken.to_string(),
        None => tells(rules, expected).unwrap_or_else(|| "legal".to_owned()),
    };
    let see = |(rules, broken): &mut Watched<R>, event: &Event| {
        let violation = see(rules, event);
        *broken = broken.take().or(violation);
    };
    trace_text::check(files, |header| (begin(header), None), see, found);
}

pub(crate) fn options(header: &Header) -> Options {
    Options { servers: header.servers, persistence: header.persistence }
}

/// Returns an event of a random model. Each event happens a millisecond after the one before it.
pub(crate) fn event(number: u64, what: EventKind) -> Event {
    Event { number, at: Duration::from_millis(number), thread: None, what }
}

/// Runs a random model with planted bugs. For each bug, `mistakes` contains the rule that it breaks
/// and the number of runs. At least five of them must break that rule.
pub(crate) fn assert_named<M: Copy + Debug>(
    mistakes: &[(M, CauseId, u64)],
    run: impl Fn(u64, M) -> Option<BrokenInvariant>,
) {
    for &(mistake, rule, seeds) in mistakes {
        let broken = (1..=seeds).filter_map(|seed| run(seed, mistake));
        let rules: Vec<CauseId> = broken.map(|violation| violation.invariant).collect();
        let named = rules.iter().filter(|broken| **broken == rule).count();
        assert!(
            named >= 5,
            "{mistake:?} broke {rule:?} in only {named} of {seeds} runs. Broken rules: \
             {rules:?}"
        );
    }
}

/// The arbitrary decisions of a random model: a pseudo-random number generator (xorshift).
#[derive(Default)]
pub(crate) struct Rng(pub u64);

impl Rng {
    /// Creates a generator. Even consecutive seeds give different first numbers.
    pub(crate) fn of(seed: u64) -> Rng {
        Rng(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1)
    }

    pub(crate) fn below(&mut self, limit: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        ((self.0 >> 8) % limit as u64) as usize
    }

    /// Returns true one time in `times`.
    pub(crate) fn one_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    /// Removes and returns an element, usually the oldest.
    pub(crate) fn take<T>(&mut self, from: &mut Vec<T>) -> Option<T> {
        if from.is_empty() {
            return None;
        }
        let at = if self.one_in(3) { self.below(from.len()) } else { 0 };
        Some(from.remove(at))
    }
}
