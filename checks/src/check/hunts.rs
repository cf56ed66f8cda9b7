//! The step `hunts`: the hunt accuses the reference of nothing.

use super::CheckRun;
use super::programs::{lab, run};
use course::{Make, Result};

/// Labs, with the number of scenarios for each of their parts.
const HUNTS: [(&str, u32); 4] = [("2", 500), ("3", 500), ("4", 100), ("5", 500)];

/// This hunt begins without the optimizer and then changes the build, as a student's hunt does.
/// The others would spend much of their time in the slow build.
const LAB_WITH_BOTH_BUILDS: &str = "5";

pub fn hunt_on_reference(_: &CheckRun) -> Result<()> {
    for (name, scenarios) in HUNTS {
        let mut command = lab(&["hunt", name, &format!("--runs={scenarios}")]);
        if name != LAB_WITH_BOTH_BUILDS {
            command.arg("--optimized=1");
        }
        Make::clear(&mut command);
        run(&mut command)?;
    }
    Ok(())
}
