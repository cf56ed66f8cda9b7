//! The memory, CPU time and files that this process uses, and their limits.

#[cfg(unix)]
mod linux;
#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

/// Time on the cores that this process may run on, in the system's ticks.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct CpuUsage {
    /// All time, including idle time.
    pub total: u64,
    /// Time used by any process, or taken from this machine by its host.
    pub busy: u64,
    /// Time used by this process.
    pub own: u64,
}

impl CpuUsage {
    /// Adds the time between two readings. The system's counts of idle time may go back a little.
    pub fn add(&mut self, before: &CpuUsage, after: &CpuUsage) {
        self.total += after.total.saturating_sub(before.total);
        self.busy += after.busy.saturating_sub(before.busy);
        self.own += after.own.saturating_sub(before.own);
    }

    /// The share that this process used, from 0 to 1, or `None` if no time has passed.
    pub fn own_share(&self) -> Option<f64> {
        (self.total > 0).then(|| self.own as f64 / self.total as f64)
    }

    /// The share that other processes used, from 0 to 1, or `None` if no time has passed.
    pub fn others_share(&self) -> Option<f64> {
        let others = self.busy.saturating_sub(self.own);
        (self.total > 0).then(|| others as f64 / self.total as f64)
    }
}

#[test]
fn memory_in_use_is_counted_in_bytes() {
    let _used = std::hint::black_box(vec![1_u8; 64 << 20]);
    let bytes = memory_in_use().expect("every system reports it");
    assert!((64 << 20..64 << 30).contains(&bytes), "{bytes}");
}
