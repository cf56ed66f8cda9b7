//! Lets a test treat the servers of its world like separate processes, which may die alone.

use std::sync::Arc;

use super::World;
use crate::record::off_the_record;
use crate::thread_info::ThreadInfo;

/// What a test knows about its servers. No method may block, panic or be a scheduling point.
#[doc(hidden)]
pub trait Processes: Send + Sync {
    /// Whether a panic of this server ends only its thread, and not the test.
    fn may_panic(&self, server: &str) -> bool;

    /// Runs on the thread of such a panic, before it unwinds.
    fn on_panic(&self, server: &str, message: String, place: Option<String>);

    /// Whether this server's waiting threads may explain a failed check.
    fn is_suspect(&self, server: &str) -> bool;
}

/// Sets the processes of the current world, unless it has them.
#[doc(hidden)]
pub fn set_processes(processes: Arc<dyn Processes>) {
    if let Some(world) = World::current() {
        world.processes.get_or_init(|| processes);
    }
}

impl World {
    /// Returns the processes and the calling thread's server, if that may panic.
    pub(super) fn process_that_may_panic(&self) -> Option<(&dyn Processes, Arc<str>)> {
        let processes = self.processes.get()?;
        let server = ThreadInfo::current().current_server()?;
        processes.may_panic(&server).then_some((&**processes, server))
    }

    /// The threads that may explain a failed check.
    pub(crate) fn suspect_threads(self: &Arc<World>) -> Vec<Arc<ThreadInfo>> {
        let mut threads = self.threads();
        if let Some(processes) = self.processes.get() {
            let is_suspect = |server: &str| off_the_record(|| processes.is_suspect(server));
            threads.retain(|thread| thread.server.as_deref().is_some_and(is_suspect));
        }
        threads
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::{Schedule, simulate};
    use crate::thread;
    use crate::world::Options;
    use std::time::Duration;

    struct OnlyWorker;

    impl Processes for OnlyWorker {
        fn may_panic(&self, server: &str) -> bool {
            server == "W0"
        }

        fn on_panic(&self, _: &str, _: String, _: Option<String>) {}

        fn is_suspect(&self, _: &str) -> bool {
            true
        }
    }

    #[test]
    fn only_a_server_that_may_panic_dies_alone() {
        let options = Options { name: "test".into(), seed: 0, time_limit: Duration::from_secs(9) };
        let run = simulate(options, Schedule::default(), || {
            set_processes(Arc::new(OnlyWorker));
            for server in ["W0", "C0"] {
                let thread =
                    thread::Builder::new().server(server).spawn(move || panic!("{server}"));
                assert!(thread.unwrap().join().is_err());
            }
        });
        assert_eq!(run.result.unwrap_err().message, "C0");
    }
}
