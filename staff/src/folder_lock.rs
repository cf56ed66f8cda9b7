//! Lets only one command at a time use a folder. The system releases the lock when the command
//! ends, even if it is killed.

use course::{Result, about};
use labos::lock::{Access, try_lock};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::thread::sleep;
use std::time::Duration;

const LOCK_FILE: &str = ".staff-lock";

/// The locks that this process holds. It shares them, because it would otherwise wait for itself.
static HELD: Mutex<BTreeMap<PathBuf, Weak<File>>> = Mutex::new(BTreeMap::new());

/// Keeps other processes out of a folder until it is dropped.
pub struct FolderLock {
    _file: Arc<File>,
}

impl FolderLock {
    /// Creates the folder, and locks it. If another command is using it, says so and waits.
    pub fn acquire(folder: &Path) -> Result<FolderLock> {
        FolderLock::with_access(folder, Access::Exclusive)
    }

    pub(crate) fn with_access(folder: &Path, access: Access) -> Result<FolderLock> {
        fs::create_dir_all(folder).map_err(about(folder))?;
        let path = folder.canonicalize().map_err(about(folder))?.join(LOCK_FILE);
        let held = || HELD.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(file) = held().get(&path).and_then(Weak::upgrade) {
            return Ok(FolderLock { _file: file });
        }
        // NFS grants a shared lock only on a file that is open for reading.
        let file = File::options()
            .create(true)
            .read(true)
            .append(true)
            .open(&path)
            .map_err(about(&path))?;
        let cannot_lock = |error| format!("cannot lock {}: {error}", path.display());
        let is_ours = || try_lock(&file, access).map_err(cannot_lock);
        if !is_ours()? {
            eprintln!("Waiting for another command, which is using {}.", folder.display());
            while !is_ours()? {
                sleep(Duration::from_millis(50));
            }
        }
        let file = Arc::new(file);
        held().insert(path, Arc::downgrade(&file));
        Ok(FolderLock { _file: file })
    }
}

#[test]
fn a_process_does_not_wait_for_itself_and_keeps_others_out() {
    let folder = crate::sample::Folder::with(&[]);
    let first = FolderLock::acquire(&folder.at("out")).expect("writable");
    let _second = FolderLock::acquire(&folder.at("out/../out")).expect("writable");
    drop(first);
    let other = File::open(folder.at("out").join(LOCK_FILE)).expect("the lock has a file");
    assert_eq!(try_lock(&other, Access::Exclusive).ok(), Some(false));
}
