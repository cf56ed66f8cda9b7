//! The graded tests of the reference: the processor time of a simulated seed, and of all tests on
//! real threads.

use crate::table::row;
use serde_json::Value;
use std::env;
use std::process::Command;

/// Simulates this many seeds at once.
const SEEDS: u32 = 20;

pub fn measure() {
    for lab in ["2", "3", "4"] {
        let seeds = format!("--seeds={SEEDS}");
        let simulated = || cpu_seconds(&[&seeds, "--jobs=1", lab]) / f64::from(SEEDS);
        row(&format!("Lab {lab}, one simulated seed: CPU"), "s", simulated, &mut []);
        row(&format!("Lab {lab} on real threads: CPU"), "s", || cpu_seconds(&[lab]), &mut []);
    }
}

/// Runs tests as students do. Returns the processor time that they took.
fn cpu_seconds(arguments: &[&str]) -> f64 {
    let folder = tempfile::tempdir().expect("cannot create a temporary directory");
    let file = folder.path().join("results.json");
    let mut lab = Command::new(env::var_os("CARGO").unwrap_or("cargo".into()));
    lab.args(["lab", "test", "--advice=0", "--json"]).arg(&file).args(arguments);
    // A test may fail on a busy machine.
    let output = lab.output().expect("cannot start cargo");
    let results = std::fs::read(&file);
    let results = results.unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&output.stderr)));
    let results: Value = serde_json::from_slice(&results).expect("the results are JSON");
    results["cpu_seconds"].as_f64().expect("the processor time")
}
