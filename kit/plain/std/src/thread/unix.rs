//! The OS's handle to a thread, as in `std::os::unix::thread`.

use std::os::unix::thread::{JoinHandleExt, RawPthread};

use super::JoinHandle;

const IN_A_TEST: &str = "a thread of a simulation or a graded test has no pthread_t of its own; \
                         identify it with `thread().id()`";

/// Both methods panic in a simulation or a graded test, where threads share the OS's threads.
impl<T> JoinHandleExt for JoinHandle<T> {
    #[track_caller]
    fn as_pthread_t(&self) -> RawPthread {
        self.real.of_std().expect(IN_A_TEST).as_pthread_t()
    }

    #[track_caller]
    fn into_pthread_t(self) -> RawPthread {
        self.real.into_std().expect(IN_A_TEST).into_pthread_t()
    }
}
