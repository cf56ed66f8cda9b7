//! Where the records of the views go: into a file, or into memory together with the events.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;
use trace::Event;
use trace::states::{Record, file};

/// The size at which the file ends. The first wrong step is rarely that late.
const FILE_BYTES: usize = 32 << 20;

pub(super) struct Output {
    file: Option<BufWriter<File>>,
    written: usize,
    kept: Option<Kept>,
    is_open: bool,
}

/// What the rules on steps need to judge a run.
#[derive(Default)]
pub(super) struct Kept {
    pub(super) events: Vec<Event>,
    pub(super) records: Vec<Record>,
}

impl Output {
    /// If the file cannot be written, the run continues without it.
    pub(super) fn new(path: Option<&Path>, keeps: bool) -> Output {
        let file = path.and_then(|path| File::create(path).ok()).map(BufWriter::new);
        let kept = keeps.then(Default::default);
        let mut output = Output { file, written: 0, kept, is_open: true };
        output.write(file::FIRST_LINE.as_bytes());
        output
    }

    pub(super) fn is_open(&self) -> bool {
        self.is_open
    }

    pub(super) fn is_full(&self) -> bool {
        self.written > FILE_BYTES
    }

    pub(super) fn keep(&mut self, event: &Event) {
        if let Some(Kept { events, .. }) = &mut self.kept {
            events.push(event.clone());
        }
    }

    pub(super) fn add(&mut self, record: Record) {
        if !self.is_open {
            return;
        }
        if self.file.is_some() {
            self.write(&file::line(&record));
        }
        // If the view ends the process, the runner must still find out that there was one.
        if let (Record::View { .. }, Some(file)) = (&record, &mut self.file) {
            let _ = file.flush();
        }
        if let Some(Kept { records, .. }) = &mut self.kept {
            records.push(record);
        }
    }

    /// Adds the last record.
    pub(super) fn close(&mut self, record: Record) {
        self.add(record);
        self.is_open = false;
        self.file = None;
    }

    pub(super) fn take_kept(&mut self) -> Option<Kept> {
        self.kept.take()
    }

    fn write(&mut self, line: &[u8]) {
        self.written += line.len();
        self.file.take_if(|file| file.write_all(line).is_err());
    }
}
