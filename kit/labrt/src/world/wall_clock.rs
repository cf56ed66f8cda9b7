//! The wall clock of a simulated world.

use super::{World, elapsed};
use crate::thread;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// A 64th of a second, which is the usual tick of Windows' system clock.
const TICK_NANOS: u64 = 15_625_000;

/// From now on, the wall clock advances only in ticks for the threads that work for no server. So
/// two clients can read the same time, as two machines can. Servers keep the fine clock, because a
/// correct one may draw its election timeouts from it.
pub fn coarsen_wall_clock() {
    if let Some(world) = World::current() {
        world.has_coarse_clock.store(true, Ordering::Relaxed);
    }
}

/// Returns how far the calling thread's wall clock has advanced since its world began.
#[must_use]
pub fn wall_clock() -> Duration {
    let now = elapsed();
    let is_coarse = World::current().is_some_and(|it| it.has_coarse_clock.load(Ordering::Relaxed));
    if !is_coarse || thread::current().server().is_some() {
        return now;
    }
    now - Duration::from_nanos(u64::from(now.subsec_nanos()) % TICK_NANOS)
}

#[test]
fn only_a_client_reads_the_same_time_twice_and_only_on_request() {
    let advances = || {
        let before = wall_clock();
        thread::sleep(Duration::from_millis(1));
        wall_clock() > before
    };
    crate::Simulation::new().run(0..1, move || {
        assert!(advances());
        coarsen_wall_clock();
        assert!(!advances());
        let server = thread::Builder::new().server("S0").spawn(advances).expect("a thread");
        assert!(server.join().expect("it ends"));
        thread::sleep(Duration::from_millis(16));
        assert_eq!(wall_clock(), Duration::from_nanos(TICK_NANOS));
    });
}
