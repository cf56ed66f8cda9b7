//! The handle through which a server of a sharded service reports its actions.

use crate::event::{EventKind, Incarnation};
use crate::shards::ShardFact;
use crate::stream::Stream;
use std::cell::Cell;
use std::fmt;
use std::panic::Location;
use std::sync::OnceLock;

static ON_LOST_REPORT: OnceLock<fn(&Location<'_>)> = OnceLock::new();

thread_local! {
    /// Simulated threads share this, but none of them runs between a report and its watchers.
    static REPORTED_AT: Cell<Option<&'static Location<'static>>> = const { Cell::new(None) };
}

/// Sets the function that learns of each report to a default recorder, with the line that made it.
/// Only the first call in a process has an effect.
pub fn on_lost_shard_report(handler: fn(&Location<'_>)) {
    ON_LOST_REPORT.get_or_init(|| handler);
}

/// Reports the actions of one server on its shards to the observers of the test. Clones are cheap.
///
/// The default recorder, which `#[serde(skip)]` creates, reports to nobody. So keep your recorder
/// when you restore a snapshot.
#[derive(Clone, Default)]
pub struct ShardRecorder {
    /// `None` if nobody observes the test.
    stream: Option<(Stream, Incarnation)>,
}

impl ShardRecorder {
    /// Creates a recorder that writes the actions of this server to the stream.
    #[must_use]
    pub fn new(stream: Stream, server: Incarnation) -> ShardRecorder {
        ShardRecorder { stream: Some((stream, server)) }
    }

    /// Records an action of the server. This does not affect the service.
    #[track_caller]
    pub fn record(&self, did: ShardFact) {
        if let Some((stream, server)) = &self.stream {
            REPORTED_AT.set(Some(Location::caller()));
            stream.record(EventKind::Sharded { server: *server, did });
        } else if let Some(handler) = ON_LOST_REPORT.get() {
            handler(Location::caller());
        }
    }

    /// The line that made the report which the calling watcher is looking at.
    #[must_use]
    pub fn reported_at() -> Option<&'static Location<'static>> {
        REPORTED_AT.get()
    }
}

impl fmt::Debug for ShardRecorder {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let server = self.stream.as_ref().map(|(_, server)| server);
        formatter.debug_tuple("ShardRecorder").field(&server).finish()
    }
}
