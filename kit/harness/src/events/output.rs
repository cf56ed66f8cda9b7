//! Writes the file of a run's events: at once, or from the kept events when the test has failed.

use super::Recording;
use super::bounded_file::BoundedFile;
use super::story_events::{Kept, StoryEvents};
use crate::run_context::RunContext;
use crate::settings::{beside, current};
use labrt::world;
use std::fs::File;
use std::io::Write;
use std::ops::RangeInclusive;
use trace::Stream;
use trace::file::{self, Header, Writer};

/// The size limit of a file of events, the same as for a log.
const FILE_BYTES: usize = 64 << 20;

const KEPT: usize = 5_000;

impl RunContext {
    /// Writes the kept events of a failed run on the OS to its file.
    pub(crate) fn write_kept_events(&self) {
        if current().is_some_and(|current| current.request.events) {
            return;
        }
        let Some(recording) = self.try_recording() else { return };
        let Kept { events, thinned } = recording.kept();
        if !events.is_empty()
            && let Some(mut writer) = file(recording.header, thinned)
        {
            events.values().for_each(|event| writer.write(event));
            writer.flush();
        }
    }
}

impl Recording {
    /// Returns the last events of the stream, and the earlier ones that a story needs.
    fn kept(&self) -> Kept {
        let recent = self.stream.recent().unwrap_or_default();
        let mut kept = self.story_events.as_ref().and_then(StoryEvents::kept).unwrap_or_default();
        for event in recent {
            kept.events.entry(event.number).or_insert(event);
        }
        kept
    }
}

/// Makes a stream keep its events or write them, if the run has a log.
pub(super) fn keep_or_write(stream: &Stream, header: &Header) -> Option<StoryEvents> {
    beside(file::NAME)?;
    let settings = current()?;
    if world::simulated() || settings.request.events {
        stream.write_to(file(header.clone(), Vec::new())?);
        return None;
    }
    stream.keep(KEPT);
    let story_events = settings.usual.has_service.then(StoryEvents::default)?;
    stream.describe_without_threads();
    stream.watch(story_events.clone());
    Some(story_events)
}

/// Creates a file next to the log. If the file cannot be created, the run continues without it.
fn file(
    header: Header,
    thinned: Vec<RangeInclusive<u64>>,
) -> Option<Writer<Box<dyn Write + Send>>> {
    let out = BoundedFile::new(File::create(beside(file::NAME)?).ok()?, FILE_BYTES);
    let out: Box<dyn Write + Send> = Box::new(out);
    Writer::begin_thinned(out, header, thinned, usize::MAX).ok()
}
