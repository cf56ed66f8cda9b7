//! The log that a process writes while it simulates one test with many seeds: one line of JSON
//! before each seed, and another after it. Each line is written immediately. If the process dies,
//! the seed that began but did not end is to blame. A process that runs a test on real threads
//! writes only the second line.

use crate::Run;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::process;

/// A line of the file: a seed began, or ended.
#[expect(clippy::large_enum_variant, reason = "created only twice per seed")]
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SeedEvent {
    /// `{"began":417}`
    Began(u64),
    /// `{"ended":{"version":2,"verdict":"pass",..}}`
    Ended(#[serde(with = "crate::reported")] Run),
}

#[derive(Debug, Default)]
pub struct SeedLog {
    pub ended: Vec<Run>,
    /// The seed that began and did not end, if there is one.
    pub open: Option<u64>,
}

impl SeedEvent {
    /// Writes the line in one piece, so that a reader sees the whole line or nothing.
    pub fn append(&self, file: &mut impl Write) -> io::Result<()> {
        let mut line = serde_json::to_vec(self).map_err(io::Error::other)?;
        line.push(b'\n');
        file.write_all(&line)
    }

    /// Writes a file that has only this line. It replaces whatever a server's process has written
    /// there.
    pub fn replace(&self, path: &Path) -> io::Result<()> {
        let unfinished = path.with_extension(format!("unfinished-{}", process::id()));
        self.append(&mut File::create(&unfinished)?)?;
        labos::files::move_file(&unfinished, path)
    }
}

impl SeedLog {
    /// Reads the lines that [`SeedEvent::append`] wrote. A file that does not exist counts as
    /// empty. An incomplete last line does not count, because the process died while writing it.
    pub fn read(path: &Path) -> io::Result<SeedLog> {
        match fs::read(path) {
            Ok(bytes) => SeedLog::parse(&bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(SeedLog::default()),
            Err(error) => Err(error),
        }
    }

    fn parse(bytes: &[u8]) -> io::Result<SeedLog> {
        let mut log = SeedLog::default();
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            if !line.ends_with(b"\n") {
                break;
            }
            match serde_json::from_slice(line).map_err(io::Error::other)? {
                SeedEvent::Began(seed) => log.open = Some(seed),
                SeedEvent::Ended(run) => {
                    log.open = None;
                    log.ended.push(run);
                }
            }
        }
        Ok(log)
    }
}

#[test]
fn a_log_is_read_as_it_was_written() {
    use crate::{FailedAt, Figures, Reached, RunVerdict, Simulated, Situation, Work};
    use std::time::Duration;
    let work = Work::Agreement { bytes: 16278, agreements: 0 };
    let figures = Figures { duration: Duration::from_millis(3060), servers: 3, rpcs: 58, work };
    let simulated = Simulated {
        virtual_seconds: Some(3.25),
        points: Some(1000),
        hash: Some(u64::MAX),
        reached: Some(Reached::from_iter([Situation::Conflicts])),
        ..Simulated::default()
    };
    let run = Run {
        verdict: RunVerdict::Pass,
        figures: vec![figures.line("Test (2A): initial election")],
        notes: vec![crate::Note::new(crate::NoteId::Other, "two\nlines")],
        seed: u64::MAX,
        wall: Duration::from_millis(3250),
        simulated: Some(simulated),
        report: "odd\nin full".to_owned(),
        failed_at: Some(FailedAt { seconds: 1.5, ..FailedAt::default() }),
        ..Run::default()
    };
    let path = std::env::temp_dir().join(format!("outcome-{}.json", process::id()));
    fs::write(&path, "{\"verdict\": \"passed\"").unwrap();
    SeedEvent::Began(5).replace(&path).unwrap();
    let mut file = File::options().append(true).open(&path).unwrap();
    for event in [SeedEvent::Ended(run.clone()), SeedEvent::Began(6)] {
        event.append(&mut file).unwrap();
    }
    let (log, mut bytes) = (SeedLog::read(&path), fs::read(&path).unwrap());
    fs::remove_file(&path).unwrap();
    let log = log.unwrap();
    assert_eq!((log.ended, log.open), (vec![run], Some(6)));
    let text = String::from_utf8_lossy(&bytes);
    assert!(text.starts_with("{\"began\":5}\n") && text.lines().count() == 3, "{text}");
    assert!(text.contains("\"hash\":\"ffffffffffffffff\""), "{text}");
    // The process died while it wrote the last line.
    bytes.pop();
    assert_eq!(SeedLog::parse(&bytes).unwrap().open, None);
    let began = "{\"began\":6}".len();
    assert_eq!(SeedLog::parse(&bytes[..bytes.len() - began - 1]).unwrap().open, Some(5));
    assert!(SeedLog::parse(b"{\"began\":5}\nfive\n").is_err());
    assert!(SeedLog::read(Path::new("/no/such/file")).unwrap().ended.is_empty());
}
