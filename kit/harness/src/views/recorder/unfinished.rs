//! The steps that never end, because their server restarts, the run ends or their thread panics.

use super::{Begun, Recorder, Sight};
use labrt::watch::thread_number;
use trace::states::{Record, Step};

impl Recorder {
    /// Handles a look at the state that the calling thread's panic has left. That state may be half
    /// updated, so a view that fails on it is not at fault.
    pub(in crate::views) fn on_sight_after_panic(&mut self, number: usize, sight: Sight) {
        let Ok(Some(state)) = sight.state else { return };
        let Some(mut server) = self.servers.remove(&number) else { return };
        let has_changed = server.state.as_ref().is_some_and(|before| *before != state);
        if has_changed && server.unseen.contains(&thread_number()) {
            let threads = std::mem::take(&mut server.unseen);
            let is_mixed = threads.len() > 1 || !server.pieces.is_empty();
            let step = self.step_of(&server, &threads);
            server.cut_short = Some(Step { is_mixed, state: Some(state), ..step });
            server.begun.remove(&thread_number());
        }
        self.servers.insert(number, server);
    }

    /// Stops following a server, and records the steps that it is in the middle of.
    pub(super) fn forget(&mut self, number: usize) {
        let Some(mut server) = self.servers.remove(&number) else { return };
        server.pieces.take().into_iter().for_each(|step| self.output.add(Record::Step(step)));
        // A change that no look has seen may be as old as any step of a thread that has rested.
        let unseen = server.unseen.iter().filter(|thread| !server.begun.contains_key(thread));
        let oldest =
            Begun { after: server.seen_after, site: server.site, handles: None, inputs: 0 };
        for begun in server.begun.values().chain(unseen.map(|_| &oldest)) {
            let step = self.step(server.incarnation, begun);
            // The calling thread is not the step's.
            self.output.add(Record::Unfinished(Step { thread: String::new(), ..step }));
        }
        if let Some(step) = server.cut_short {
            self.output.add(Record::Unfinished(step));
        }
    }
}
