//! Locks between processes. The system releases a lock when its file is closed, even if the process
//! is killed. (std has such locks only since Rust 1.89.)

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Exclusive,
    Shared,
}

#[test]
fn only_shared_locks_go_together() {
    use Access::{Exclusive, Shared};
    let folder = crate::files::tests::Folder::new("lock");
    let first = open_folder(&folder.0).expect("writable");
    for (held, asked, is_granted) in [
        (Exclusive, Exclusive, false),
        (Exclusive, Shared, false),
        (Shared, Exclusive, false),
        (Shared, Shared, true),
    ] {
        let second = open_folder(&folder.0).expect("writable");
        assert!(try_lock(&first, held).expect("the file system has locks"));
        assert_eq!(try_lock(&second, asked).ok(), Some(is_granted), "{held:?}, {asked:?}");
        unlock(&first);
    }
}
