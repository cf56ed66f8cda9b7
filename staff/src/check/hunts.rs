//! The step `hunts`: the hunt accuses the reference of nothing.

use super::CheckRun;
use super::programs::{lab, run};
use crate::problem::Problem;
use course::Make;

/// Labs, with the number of scenarios for each of their parts.
const HUNTS: [(&str, u32); 4] = [("2", 500), ("3", 500), ("4", 100), ("5", 500)];

pub fn hunt_on_reference(_: &CheckRun) -> Result<(), Problem> {
    HUNTS.iter().try_for_each(|(name, scenarios)| {
        let mut command = lab(&["hunt", name, &format!("--runs={scenarios}")]);
        Make::clear(&mut command);
        run(&mut command)
    })
}
