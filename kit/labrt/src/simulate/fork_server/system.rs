//! The system calls that prepare the fork server.

use std::ffi::c_void;
use std::fs::File;
use std::io;
use std::mem::MaybeUninit;
use std::os::fd::AsRawFd;
use std::os::unix::fs::OpenOptionsExt;
use std::ptr;

use crate::fork::{exit_immediately, os_result};

/// Takes each lock of glibc's allocator once. (Other C libraries release theirs in `fork`.)
pub(super) fn touch_allocator_locks() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    // SAFETY: the call has no preconditions.
    unsafe {
        libc::malloc_trim(0);
    }
}

/// Redirects the output, and keeps the copies from running the exit handlers of the original, which
/// might clean up what it still needs.
pub(super) fn become_fork_server(output: &File, errors: &File) -> io::Result<()> {
    extern "C" fn skip_other_exit_handlers() {
        exit_immediately(0);
    }
    // SAFETY: the descriptors are open, and the handler stays valid.
    unsafe {
        os_result(libc::dup2(output.as_raw_fd(), libc::STDOUT_FILENO))?;
        os_result(libc::dup2(errors.as_raw_fd(), libc::STDERR_FILENO))?;
        libc::atexit(skip_other_exit_handlers);
    }
    Ok(())
}

/// Creates a file that is deleted when it is closed.
pub(super) fn unnamed_file() -> io::Result<File> {
    let name = format!("labrt-{}-{:x}", std::process::id(), crate::seed::entropy());
    let folder = Some(std::env::temp_dir()).filter(|folder| folder.is_dir());
    let path = folder.unwrap_or_else(|| "/tmp".into()).join(name);
    let file = File::options().read(true).write(true).create_new(true).mode(0o600).open(&path);
    let about = |error: io::Error| io::Error::other(format!("{}: {error}", path.display()));
    file.and_then(|file| std::fs::remove_file(&path).map(|()| file)).map_err(about)
}

/// Calls `body` on a thread that std has not started, and waits for it. The test framework does not
/// capture what such a thread and its descendants print: its buffer would be lost with a copy.
///
/// `body` need not be `Send`, because the caller's thread does nothing else in this process.
pub(super) fn on_bare_thread(mut body: &dyn Fn()) {
    extern "C" fn start(body: *mut c_void) -> *mut c_void {
        // SAFETY: this is the pointer from below, whose thread waits until this one has ended.
        unsafe { (*body.cast::<&dyn Fn()>())() };
        ptr::null_mut()
    }
    let (mut thread, mut attributes) = (MaybeUninit::uninit(), MaybeUninit::uninit());
    // SAFETY: each value is initialized before it is read, and `body` outlives the thread.
    unsafe {
        let attributes = attributes.as_mut_ptr();
        libc::pthread_attr_init(attributes);
        libc::pthread_attr_setstacksize(attributes, super::super::STD_STACK_BYTES);
        let argument = ptr::from_mut(&mut body).cast();
        if libc::pthread_create(thread.as_mut_ptr(), attributes, start, argument) == 0 {
            libc::pthread_join(thread.assume_init(), ptr::null_mut());
        }
        libc::pthread_attr_destroy(attributes);
    }
}
