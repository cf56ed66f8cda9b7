//! Keeps a second look away from the tests on real threads that other commands run in the same
//! target directory. The tests never wait for the look. Without file locks, both just run.

use labos::lock::{self, Access};
use std::fs::File;
use std::path::Path;
use std::thread::sleep;
use std::time::Duration;

const REAL_THREADS_FILE: &str = "debug/real-threads.lock";
const SECOND_LOOK_FILE: &str = "debug/second-look.lock";

/// A look takes the tests' lock for a moment, to see whether it is free.
const ATTEMPTS: u32 = 20;
const PAUSE: Duration = Duration::from_millis(5);

/// A lock, which is held until this is dropped.
pub struct Claim(Option<File>);

impl Drop for Claim {
    fn drop(&mut self) {
        self.0.iter().for_each(lock::unlock);
    }
}

/// Returns `None` if another command is in the way.
fn claim(path: &Path, access: Access) -> Option<Claim> {
    let Ok(file) = File::create(path) else { return Some(Claim(None)) };
    lock::try_lock(&file, access).unwrap_or(true).then(|| Claim(Some(file)))
}

pub fn announce_real_threads(target: &Path) -> Option<Claim> {
    for _ in 0..ATTEMPTS {
        if let Some(claim) = claim(&target.join(REAL_THREADS_FILE), Access::Shared) {
            return Some(claim);
        }
        sleep(PAUSE);
    }
    None
}

pub fn are_real_threads_running(target: &Path) -> bool {
    claim(&target.join(REAL_THREADS_FILE), Access::Exclusive).is_none()
}

/// Returns `None` if another command is taking a second look.
pub fn claim_second_look(target: &Path) -> Option<Claim> {
    claim(&target.join(SECOND_LOOK_FILE), Access::Exclusive)
}
