//! A signal that is ignored when the runner starts stays ignored.

use crate::bench::{Bench, Ran};

#[test]
fn a_run_under_nohup_survives_a_hang_up() {
    let bench = Bench::new("nohup");
    let arguments = [env!("CARGO_BIN_EXE_lab"), "test", "re_election_2a"];
    let settings = [("FAKE_re_election_2a", "hangs-up")];
    let output = bench.program("nohup", &arguments, &settings).output().expect("nohup starts");
    Ran::from(output).exits(0);
}
