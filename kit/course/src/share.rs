//! `SHARD=2/4`: the second of four equal shares of all runs, one for each of four machines.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Range;
use std::str::FromStr;

/// The maximum number of shares. Nobody has that many machines, and the number is small enough to
/// iterate over.
const MAX_SHARES: u32 = 10_000;

/// A share of the runs of each test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct RunShare {
    /// The number of this share, from 1.
    pub number: u32,
    /// The total number of shares.
    pub of: u32,
}

impl RunShare {
    /// The share that contains all runs.
    pub const WHOLE: RunShare = RunShare { number: 1, of: 1 };

    /// Returns all shares of the same division, including this one, in order.
    pub fn all(self) -> impl Iterator<Item = RunShare> {
        (1..=self.of).map(move |number| RunShare { number, of: self.of })
    }

    /// Returns this share's part of `runs` runs. The parts of all shares together contain each run
    /// once.
    pub fn run_numbers(self, runs: u32) -> Range<u64> {
        let [runs, number, of] = [runs, self.number, self.of].map(u64::from);
        runs * (number - 1) / of..runs * number / of
    }
}

impl fmt::Display for RunShare {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}", self.number, self.of)
    }
}

impl FromStr for RunShare {
    type Err = String;

    fn from_str(text: &str) -> Result<RunShare, String> {
        let read = || {
            let (number, of) = text.split_once('/')?;
            Some(RunShare { number: number.parse().ok()?, of: of.parse().ok()? })
        };
        let is_sound =
            |share: &RunShare| (1..=share.of).contains(&share.number) && share.of <= MAX_SHARES;
        read().filter(is_sound).ok_or_else(|| {
            format!("a share N/M, such as 2/4 for the second of four (M is at most {MAX_SHARES})")
        })
    }
}

impl From<RunShare> for String {
    fn from(share: RunShare) -> String {
        share.to_string()
    }
}

impl TryFrom<String> for RunShare {
    type Error = String;

    fn try_from(text: String) -> Result<RunShare, String> {
        text.parse().map_err(|wanted| format!("{text:?} must be {wanted}"))
    }
}

#[test]
fn shares_are_read_and_refused() {
    assert_eq!("2/4".parse(), Ok(RunShare { number: 2, of: 4 }));
    for text in ["", "2", "0/4", "5/4", "0/0", "-1/4", "2/4/1", "x/4"] {
        assert!(text.parse::<RunShare>().is_err(), "{text}");
    }
}

#[test]
fn the_parts_of_all_shares_are_all_runs() {
    for runs in [1, 5, 100, u32::MAX] {
        for of in [1, 3, 7, 200] {
            let parts = RunShare { number: 1, of }.all().map(|share| share.run_numbers(runs));
            let end = parts.fold(0, |end, part| {
                assert_eq!(part.start, end, "{runs} in {of}");
                part.end
            });
            assert_eq!(end, u64::from(runs));
        }
    }
}
