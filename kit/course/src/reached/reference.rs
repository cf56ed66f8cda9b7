//! The situations that the reference solution reached: `tests/reached.toml`, which `make reached`
//! generates.

use super::Situation;
use crate::{Error, Result, edition};
use serde::Deserialize;
use std::collections::BTreeMap;

/// How many of the reference's simulated runs reached each situation.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReferenceCoverage {
    /// For each test, the number of its runs, and how many of them reached each situation.
    #[serde(default)]
    tests: BTreeMap<String, TestCoverage>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct TestCoverage {
    runs: u32,
    #[serde(default)]
    reached: BTreeMap<Situation, u32>,
}

impl ReferenceCoverage {
    /// Loads the table. Panics only if `reached.toml` itself is wrong, which is the kit's fault.
    pub fn load() -> ReferenceCoverage {
        let table = edition().read_coverage();
        table.and_then(|table| ReferenceCoverage::read(&table)).expect("reached.toml")
    }

    /// Parses such a table. The error says what is wrong with it.
    pub fn read(table: &str) -> Result<ReferenceCoverage> {
        toml::from_str(table).map_err(Error::kit_fault)
    }

    /// The share of the reference's runs of a test that reached a situation, from 0 to 1. It is 0
    /// for a test that is not in the table, so nothing is expected of that test.
    pub fn share(&self, test: &str, situation: Situation) -> f64 {
        self.share_of_count(test, situation, |count| count)
    }

    /// A share that the reference almost certainly reaches: two standard deviations below the
    /// counted share. The table covers few runs, so a situation that one of them reached may occur
    /// only once in thousands of runs.
    pub fn lower_bound_share(&self, test: &str, situation: Situation) -> f64 {
        self.share_of_count(test, situation, |count| (count - 2.0 * count.sqrt()).max(0.0))
    }

    fn share_of_count(&self, test: &str, situation: Situation, count: impl Fn(f64) -> f64) -> f64 {
        let Some(of_test) = self.tests.get(test) else { return 0.0 };
        let reached = of_test.reached.get(&situation).copied().unwrap_or(0);
        count(f64::from(reached)) / f64::from(of_test.runs.max(1))
    }

    pub fn tests(&self) -> impl Iterator<Item = &str> {
        self.tests.keys().map(String::as_str)
    }
}
