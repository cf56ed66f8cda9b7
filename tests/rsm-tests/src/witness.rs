//! Adds what happens to submits and journals to the events, for the story of a failure. It does so
//! only if events are written, and neither a schedule nor a record can tell.

use labrt::record::{Mutex, off_the_record};
use labrt::thread::{self, ThreadId};
use std::fmt;
use std::sync::{Arc, Weak};
use trace::{About, Event, EventKind, Incarnation, JournalStep, Reaction, Stream, Watcher};

/// Observes one incarnation of a server.
pub(crate) struct Witness {
    stream: Stream,
    server: Incarnation,
    /// The threads that are in `submit`, with their commands.
    submitters: Mutex<Vec<(ThreadId, u64)>>,
}

/// The tests do not see what `Raft::start` returns, but they see it save on a submit's thread.
struct SaveWatcher(Weak<Witness>);

impl Witness {
    /// Returns `None` if nobody will read the events.
    pub(crate) fn of(stream: Stream, server: Incarnation) -> Option<Arc<Witness>> {
        if !stream.is_written() {
            return None;
        }
        let submitters = off_the_record(Mutex::default);
        let witness = Arc::new(Witness { stream, server, submitters });
        witness.stream.watch(SaveWatcher(Arc::downgrade(&witness)));
        Some(witness)
    }

    pub(crate) fn note(&self, step: JournalStep) {
        off_the_record(|| {
            self.follow_thread(step);
            let line = EventKind::Logged {
                server: Some(self.server.to_string()),
                topic: JournalStep::TOPIC.to_owned(),
                text: describe(step),
                about: Some(Box::new(About::Journal { server: self.server, step })),
            };
            self.stream.record(line);
        });
    }

    fn follow_thread(&self, step: JournalStep) {
        let mut submitters = self.submitters.lock();
        match step {
            JournalStep::Submitted { command } => {
                submitters.push((thread::current().id(), command))
            }
            JournalStep::Returned { command, .. } => submitters.retain(|(_, own)| *own != command),
            _ => {}
        }
    }

    fn command_of_this_thread(&self) -> Option<u64> {
        let current = thread::current().id();
        let submitters = self.submitters.lock();
        submitters.iter().find(|(thread, _)| *thread == current).map(|(_, command)| *command)
    }
}

// A solution may require these traits of a state machine, of whose state a witness is not a part.
impl fmt::Debug for Witness {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Witness")
    }
}

impl PartialEq for Witness {
    fn eq(&self, _: &Witness) -> bool {
        true
    }
}

impl Eq for Witness {}

impl Watcher for SaveWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        let EventKind::Saved { .. } = event.what else { return None };
        let witness = self.0.upgrade()?;
        let command = off_the_record(|| witness.command_of_this_thread())?;
        Some(Box::new(move || witness.note(JournalStep::Saved { command })))
    }
}

fn describe(step: JournalStep) -> String {
    match step {
        JournalStep::Submitted { command } => format!("submit({command}) is called"),
        JournalStep::Saved { command } => format!("submit({command}) has made Raft save"),
        JournalStep::Returned { command, answer: None } => {
            format!("submit({command}) returns None")
        }
        JournalStep::Returned { command, answer: Some(answer) } => {
            format!("submit({command}) returns the answer of command {answer}")
        }
        JournalStep::Applied { command, position } => {
            format!("applies command {command} at position {position}")
        }
        JournalStep::Snapshot { length } => format!("makes a snapshot of {length} commands"),
        JournalStep::Restored { length } => format!("restores a snapshot of {length} commands"),
    }
}
