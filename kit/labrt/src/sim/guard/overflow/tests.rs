//! The process may be copied for a simulation while another test installs the handler.

use std::sync::Barrier;
use std::thread;
use std::time::Duration;

use super::unix::PREVIOUS_HANDLERS;
use crate::Simulation;
use crate::sim::guard::tests::{NO_BACKTRACE, in_child};

/// The first copy is made within this time, unless the machine is busy. The test passes then, too.
const INSTALLATION_TIME: Duration = Duration::from_millis(200);

#[test]
fn a_run_does_not_wait_for_an_installation_that_its_copy_cannot_finish() {
    let output = in_child(NO_BACKTRACE, || {
        let has_begun = Barrier::new(2);
        let install_slowly = || {
            has_begun.wait();
            thread::sleep(INSTALLATION_TIME);
            // SAFETY: zeroed actions are valid, and are the default ones.
            unsafe { std::mem::zeroed() }
        };
        thread::scope(|scope| {
            scope.spawn(|| _ = PREVIOUS_HANDLERS.get_or_init(install_slowly));
            has_begun.wait();
            Simulation::new().run([0], || ());
        });
    });
    assert!(output.status.success(), "{output:?}");
}
