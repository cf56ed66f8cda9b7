//! A file of events with a size limit. A report needs the events just before the failure, so a full
//! file leaves out the middle of the run, not its end. From the middle, it keeps the few events
//! whose effects last, such as a crash.

use serde::Deserialize;
use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufWriter, Seek, SeekFrom, Write};
use trace::ShardFact;

/// The kinds of events whose effects no later message shows.
const LASTING: [&str; 10] = [
    "started",
    "crashed",
    "connected",
    "disconnected",
    "step",
    "said",
    "sharded",
    "asked_members",
    "answered_members",
    "violated",
];

/// Each call of `write` must pass one whole line.
pub(super) struct BoundedFile {
    out: BufWriter<File>,
    limit: usize,
    /// The number of bytes at the start of the file that will not change.
    settled: usize,
    /// The lines that follow these bytes. Each flush writes them again.
    newest: VecDeque<Vec<u8>>,
    newest_bytes: usize,
}

impl BoundedFile {
    pub(super) fn new(file: File, limit: usize) -> BoundedFile {
        let (out, newest) = (BufWriter::new(file), VecDeque::new());
        BoundedFile { out, limit, settled: 0, newest, newest_bytes: 0 }
    }

    fn settle(&mut self, line: &[u8]) -> io::Result<()> {
        self.settled += line.len();
        self.out.write_all(line)
    }
}

impl Write for BoundedFile {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        // The newest events get a quarter of the file, and the lasting ones a sixteenth.
        let (for_newest, for_lasting) = (self.limit / 4, self.limit / 16);
        let for_settled = self.limit - for_newest;
        if self.newest.is_empty() && self.settled + line.len() <= for_settled - for_lasting {
            return self.settle(line).map(|()| line.len());
        }
        self.newest_bytes += line.len();
        self.newest.push_back(line.to_vec());
        while self.newest_bytes > for_newest
            && let Some(old) = self.newest.pop_front()
        {
            self.newest_bytes -= old.len();
            let is_needed = self.settled + old.len() <= for_settled && is_lasting(&old);
            if is_needed {
                self.settle(&old)?;
            }
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.newest.is_empty() {
            return self.out.flush();
        }
        self.newest.iter().try_for_each(|line| self.out.write_all(line))?;
        self.out.seek(SeekFrom::Start(self.settled as u64))?;
        self.out.get_ref().set_len((self.settled + self.newest_bytes) as u64)
    }
}

impl Drop for BoundedFile {
    fn drop(&mut self) {
        // If this fails, the file ends early, and the report says so.
        let _ = self.flush();
    }
}

/// The fields of an event that decide whether it lasts. Reading the whole of each event would take
/// as long as the run.
#[derive(Deserialize)]
struct Kind<'l> {
    what: &'l str,
    did: Option<ShardFact>,
}

fn is_lasting(line: &[u8]) -> bool {
    // Most lines are about calls. Quotes inside texts are escaped, so no text can look like this.
    if String::from_utf8_lossy(line).split(',').any(|field| field.starts_with("\"call\":{")) {
        return false;
    }
    serde_json::from_slice(line).is_ok_and(|Kind { what, did }| {
        LASTING.contains(&what) && !matches!(did, Some(ShardFact::Wrote { .. }))
    })
}

#[test]
fn a_full_file_keeps_the_first_the_lasting_and_the_newest_events() {
    use trace::file::{Header, Writer, read};
    use trace::{Event, EventKind, Incarnation};
    const LIMIT: usize = 16_000;
    let path = std::env::temp_dir().join(format!("bounded-file-{}", std::process::id()));
    let out = BoundedFile::new(File::create(&path).expect("a writable folder"), LIMIT);
    let mut writer = Writer::begin(out, Header::default(), usize::MAX).expect("a writable file");
    let server = Incarnation::default();
    for number in 1..=1000 {
        let what = match number {
            500 => EventKind::Crashed { server },
            index => EventKind::Applied { server, index },
        };
        writer.write(&Event { number, at: std::time::Duration::ZERO, thread: None, what });
        if number % 170 == 0 {
            writer.flush();
        }
    }
    drop(writer);
    let (trace, bytes) = (read(&path).expect("a trace"), path.metadata().expect("a file").len());
    std::fs::remove_file(path).expect("a writable folder");
    let numbers: Vec<u64> = trace.events.iter().map(|event| event.number).collect();
    assert!(trace.cut_off.is_none() && bytes <= LIMIT as u64 && numbers.is_sorted_by(|a, b| a < b));
    let kept = [1, 499, 500, 990, 1000].map(|number| numbers.contains(&number));
    assert_eq!(kept, [true, false, true, true, true]);
}
