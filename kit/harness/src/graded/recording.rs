//! Records a run on real threads, and writes the record however the process ends.

use course::{MAX_RECORD_BYTES, RecordFile, RecordHeader, RecordedOutcome, Run};
use labrt::record::{self, Recording};
use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
// Off the record: a signal handler uses the flags.
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// How long a thread that ends the process waits for another one that is writing the record.
const MILLISECONDS_TO_SAVE: u32 = 3000;

/// A process runs one test.
static RECORDER: OnceLock<Recorder> = OnceLock::new();

pub(super) struct Recorder {
    pub(super) recording: Arc<Recording>,
    path: PathBuf,
    header: RecordHeader,
    /// The first lines for a run without an outcome: while the record has room, and when full.
    lines: [Vec<u8>; 2],
    is_saving: AtomicBool,
    is_saved: AtomicBool,
}

impl Recorder {
    /// Begins the recording of this process.
    pub(super) fn start(path: PathBuf, header: RecordHeader) -> &'static Recorder {
        let lines = [false, true].map(|is_full| RecordHeader { is_full, ..header.clone() }.line());
        let recording = Arc::new(Recording::new(MAX_RECORD_BYTES));
        let recorder = Recorder {
            recording,
            path,
            header,
            lines,
            is_saving: false.into(),
            is_saved: false.into(),
        };
        at_any_end(save_without_outcome);
        RECORDER.get_or_init(|| recorder)
    }

    /// Writes the record of a run that has ended, or its first bytes.
    pub(super) fn save(&self, run: &Run, length: Option<usize>) -> io::Result<()> {
        let entries = self.recording.entries();
        let header = RecordHeader {
            outcome: Some(RecordedOutcome::of(run)),
            is_full: self.recording.is_full(),
            ..self.header.clone()
        };
        self.write(&header.line(), length.map_or(entries, |length| &entries[..length]))
    }

    fn write(&self, line: &[u8], entries: &[u8]) -> io::Result<()> {
        if self.is_saving.swap(true, Ordering::Relaxed) {
            let is_under_way = |_: &u32| !self.is_saved.load(Ordering::Relaxed);
            for _ in (0..MILLISECONDS_TO_SAVE).take_while(is_under_way) {
                // Off the record: the process is about to end.
                std::thread::sleep(Duration::from_millis(1));
            }
            return Ok(());
        }
        let write = |mut file: File| {
            // On a full disk, the other files of the run need the room.
            RecordFile::write(&mut file, line, entries)
                .inspect_err(|_| _ = fs::remove_file(&self.path))
        };
        let written = File::create(&self.path).and_then(write);
        self.is_saved.store(true, Ordering::Relaxed);
        written
    }
}

/// The bytes that the recording of this process occupies.
pub(super) fn bytes_in_use() -> usize {
    RECORDER.get().map_or(0, |recorder| recorder.recording.entries().len())
}

/// For a process that aborts, is stopped, or is ended by the solution.
pub(super) fn save_without_outcome() {
    if let Some(recorder) = RECORDER.get() {
        let line = &recorder.lines[usize::from(recorder.recording.is_full())];
        let _ = recorder.write(line, recorder.recording.entries());
    }
}

/// Lets this process call a function when it exits or aborts, perhaps in a signal handler.
pub(super) fn at_any_end(last: fn()) {
    record::at_fatal_signal(last);
    labos::process::at_exit(last);
}
