//! The think time of simulated clients: the pause between two operations.
//!
//! On the OS, a client continues as soon as it has its answer. The number of operations per test
//! depends on the machine and on the solution, because clients and servers share the same cores.
//! Under simulation, computing takes no time. Without a pause, the clients of Lab 3 would do ten
//! times as many operations as with the course's own solution, all of them similar, and a seed
//! would take ten times as long. If the log of a disconnected leader lags by a thousand entries,
//! the clients of Lab 2 would give this leader a thousand commands in the same instant. At each of
//! these indexes, they would immediately see that another command was committed.
//!
//! So only simulated clients pause between two operations, for as long as they would wait for their
//! share of a real machine: the more clients there are, the longer. On an unreliable network, the
//! pauses hardly matter, because messages are delayed anyway.

use crate::run_context::RunContext;
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::Duration;
use labrt::world;

/// The mean time from the end of an operation to the beginning of the next, over all clients, on a
/// reliable network. It results in about 250 operations per second, which is between the course's
/// sample and what Go solutions reach on two cores.
const MEAN_PAUSE_PER_CLIENT: Duration = Duration::from_millis(4);

/// The share of operations that follow without a pause. They reveal bugs in the work that a server
/// still has to do for the previous operation.
const SHARE_WITHOUT_PAUSE: f64 = 0.25;

/// Pauses between two operations of a simulated client, if this many clients share the machine. On
/// the OS, returns immediately.
pub fn think(clients: usize) {
    // Twice the mean pause.
    let longest = (MEAN_PAUSE_PER_CLIENT * clients as u32 * 2).div_f64(1.0 - SHARE_WITHOUT_PAUSE);
    if !world::simulated() {
        RunContext::current().habits.lock().has_unpaced_clients = true;
    } else if !random_bool(SHARE_WITHOUT_PAUSE) {
        sleep(random_range(Duration::ZERO..=longest));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulated;
    use labrt::time::Instant;

    #[test]
    fn on_the_os_no_client_pauses() {
        let began = Instant::now();
        (0..1000).for_each(|_| think(1000));
        assert!(began.elapsed() < MEAN_PAUSE_PER_CLIENT * 1000);
    }

    #[test]
    fn simulated_pauses_have_the_clients_share_for_their_mean() {
        let ended = simulated(1, || {
            let began = Instant::now();
            (0..10_000).for_each(|_| think(5));
            began.elapsed() / 10_000
        });
        let mean = ended.result.expect("nothing fails");
        assert!(mean.abs_diff(MEAN_PAUSE_PER_CLIENT * 5) < MEAN_PAUSE_PER_CLIENT, "{mean:?}");
    }
}
