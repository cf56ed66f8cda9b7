//! The system calls that copy a process, and that end the copy.

use std::ffi::c_void;
use std::fs::File;
use std::io;
use std::mem::{ManuallyDrop, MaybeUninit};
use std::os::fd::AsRawFd;
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::net::UnixStream;
use std::ptr;

/// A child process.
pub(super) struct Process(libc::pid_t);

impl Process {
    /// Waits until the process has ended, and returns its raw exit status.
    pub(super) fn wait(self) -> io::Result<i32> {
        ManuallyDrop::new(self).reap()
    }

    fn reap(&self) -> io::Result<i32> {
        let mut status = 0;
        loop {
            // SAFETY: `status` is a valid place for the result.
            match checked(unsafe { libc::waitpid(self.0, &mut status, 0) }) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                ended => return ended.map(|_| status),
            }
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // SAFETY: the call accesses no memory. The id is still the child's, which was not reaped.
        unsafe { libc::kill(self.0, libc::SIGKILL) };
        let _ = self.reap();
    }
}

fn checked(result: libc::c_int) -> io::Result<libc::c_int> {
    if result == -1 { Err(io::Error::last_os_error()) } else { Ok(result) }
}

/// Returns the copy, and `None` in the copy, which has only the calling thread.
pub(super) fn copy_process() -> io::Result<Option<Process>> {
    // glibc's `fork` would give the stacks and thread-locals of the other threads to new threads,
    // although queues of waiting threads, such as parking_lot's, still point there.
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    // SAFETY: the copy shares no memory with this process. All that is in it stays valid, as if the
    // other threads were never scheduled again.
    let id = unsafe { libc::syscall(libc::SYS_clone, libc::SIGCHLD as usize, NO, NO, NO, NO) };
    #[cfg(not(all(target_os = "linux", target_env = "gnu")))]
    // SAFETY: as above.
    let id = i64::from(unsafe { libc::fork() });
    checked(id as libc::pid_t).map(|id| (id != 0).then(|| Process(id)))
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
const NO: usize = 0;

/// Takes each lock of glibc's allocator once. (Other C libraries release theirs in `fork`.)
pub(super) fn try_allocator() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    // SAFETY: the call has no preconditions.
    unsafe {
        libc::malloc_trim(0);
    }
}

/// Closes the caller's end of the socket, redirects the output, and keeps the copies from running
/// the exit handlers of the original, which might clean up what it still needs.
pub(super) fn become_template(socket: &UnixStream, output: &File, errors: &File) -> io::Result<()> {
    extern "C" fn skip_the_others() {
        exit(0);
    }
    // SAFETY: the descriptors are open. The socket's owner is never dropped in this process, which
    // ends in `exit`.
    unsafe {
        checked(libc::close(socket.as_raw_fd()))?;
        checked(libc::dup2(output.as_raw_fd(), libc::STDOUT_FILENO))?;
        checked(libc::dup2(errors.as_raw_fd(), libc::STDERR_FILENO))?;
        libc::atexit(skip_the_others);
    }
    Ok(())
}

/// Ends the process at once.
pub(super) fn exit(code: i32) -> ! {
    // SAFETY: the call has no preconditions.
    unsafe { libc::_exit(code) }
}

/// Creates a file that is deleted when it is closed.
pub(super) fn unnamed_file() -> io::Result<File> {
    let name = format!("labrt-{}-{:x}", std::process::id(), crate::seed::entropy());
    let path = std::env::temp_dir().join(name);
    let file = File::options().read(true).write(true).create_new(true).mode(0o600).open(&path);
    let about = |error: io::Error| io::Error::other(format!("{}: {error}", path.display()));
    file.and_then(|file| std::fs::remove_file(&path).map(|()| file)).map_err(about)
}

/// Calls `body` on a thread that std has not started, and waits for it. The test framework does not
/// capture what such a thread and its descendants print: its buffer would be lost with a copy.
///
/// `body` need not be `Send`: all that it does in this process is to make the copy.
pub(super) fn on_bare_thread(body: impl Fn() -> io::Result<Process>) -> io::Result<Process> {
    type Call<'a> = (&'a dyn Fn() -> io::Result<Process>, Option<io::Result<Process>>);
    extern "C" fn start(call: *mut c_void) -> *mut c_void {
        // SAFETY: this is the pointer from below, whose thread waits until this one has ended.
        let (body, result) = unsafe { &mut *call.cast::<Call<'_>>() };
        *result = Some(body());
        ptr::null_mut()
    }
    let mut call: Call<'_> = (&body, None);
    let (mut thread, mut attributes) = (MaybeUninit::uninit(), MaybeUninit::uninit());
    // SAFETY: each value is initialized before it is read, and `call` outlives the thread.
    let error = unsafe {
        let attributes = attributes.as_mut_ptr();
        libc::pthread_attr_init(attributes);
        libc::pthread_attr_setstacksize(attributes, super::super::STD_STACK);
        let argument = ptr::from_mut(&mut call).cast();
        let error = libc::pthread_create(thread.as_mut_ptr(), attributes, start, argument);
        libc::pthread_attr_destroy(attributes);
        if error == 0 {
            libc::pthread_join(thread.assume_init(), ptr::null_mut());
        }
        error
    };
    call.1.unwrap_or_else(|| Err(io::Error::from_raw_os_error(error)))
}
