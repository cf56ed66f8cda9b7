//! Records a run on real threads, and writes the record however the process ends.

use course::{MAX_RECORD_BYTES, RecordFile, RecordHeader, RecordedOutcome, Run};
use labrt::record::{self, Recording};
use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
// Off the record: a signal handler uses the flag.
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

/// A process runs one test.
static RECORDER: OnceLock<Recorder> = OnceLock::new();

pub(super) struct Recorder {
    pub(super) recording: Arc<Recording>,
    path: PathBuf,
    header: RecordHeader,
    /// The first lines for a run without an outcome: while the record has room, and once it is full.
    lines: [Vec<u8>; 2],
    is_saved: AtomicBool,
}

impl Recorder {
    /// Begins the recording of this process.
    pub(super) fn start(path: PathBuf, header: RecordHeader) -> &'static Recorder {
        let lines = [false, true].map(|is_full| RecordHeader { is_full, ..header.clone() }.line());
        let recording = Arc::new(Recording::new(MAX_RECORD_BYTES));
        let recorder = Recorder { recording, path, header, lines, is_saved: false.into() };
        record::at_fatal_signal(save_without_outcome);
        save_at_exit();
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
        if self.is_saved.swap(true, Ordering::Relaxed) {
            return Ok(());
        }
        let written = RecordFile::write(&mut File::create(&self.path)?, line, entries);
        // On a full disk, the other files of the run need the room.
        written.inspect_err(|_| _ = fs::remove_file(&self.path))
    }
}

/// The bytes that the recording of this process occupies.
pub(super) fn bytes_in_use() -> usize {
    RECORDER.get().map_or(0, |recorder| recorder.recording.entries().len())
}

/// For a process that aborts, is stopped, or is ended by the solution.
fn save_without_outcome() {
    if let Some(recorder) = RECORDER.get() {
        let line = &recorder.lines[usize::from(recorder.recording.is_full())];
        let _ = recorder.write(line, recorder.recording.entries());
    }
}

#[expect(unsafe_code, reason = "std has no hook for the end of a process")]
fn save_at_exit() {
    extern "C" fn save() {
        save_without_outcome();
    }
    // SAFETY: the function lives as long as the process, and does not unwind.
    unsafe { libc::atexit(save) };
}
