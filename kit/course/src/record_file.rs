//! Reads and writes the record of a run on real threads (`docs/results.md`). The first line is JSON
//! and identifies the run. A length and a checksum follow, and then the entries of `labrt`.

use crate::version::can_replay;
use crate::{Error, Result, Run, RunVerdict, TestRequest, version};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

const FORMAT_VERSION: u32 = 1;

/// The size limit of the entries. A longer run keeps only its beginning.
pub const MAX_RECORD_BYTES: usize = 128 << 20;

const MAX_HEADER_BYTES: usize = 1 << 20;

/// Every record begins like this.
const BEGINNING: &[u8] = b"{\"raftlab_record\":";

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RecordHeader {
    pub raftlab_record: u32,
    pub test: String,
    pub seed: u64,
    /// The version of the kit. Another version may do other operations.
    pub kit: String,
    /// Such as `x86_64`. The order of a large `HashMap` depends on it. Older files lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processor: Option<String>,
    /// The settings that affect the run, with the names that they have in the environment.
    pub settings: BTreeMap<String, String>,
    /// `None` if the process was aborted or stopped.
    pub outcome: Option<RecordedOutcome>,
    /// Whether the entries have reached [`MAX_RECORD_BYTES`] before the run ended.
    pub is_full: bool,
}

/// How the recorded run has ended.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RecordedOutcome {
    pub verdict: RunVerdict,
    /// The id of the cause of a failure.
    pub cause: Option<String>,
    pub what: Option<String>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct RecordFile {
    pub header: RecordHeader,
    pub entries: Vec<u8>,
}

impl RecordedOutcome {
    pub fn of(run: &Run) -> RecordedOutcome {
        let cause = run.cause.as_ref().map(|cause| cause.id.clone());
        RecordedOutcome { verdict: run.verdict, cause, what: run.what.clone() }
    }

    /// The words may differ, because they contain line numbers.
    pub fn is_like(&self, run: &Run) -> bool {
        let other = RecordedOutcome::of(run);
        (self.verdict, &self.cause) == (other.verdict, &other.cause)
    }
}

impl RecordHeader {
    pub fn new(test: &str, seed: u64, request: &TestRequest) -> RecordHeader {
        let settings = request
            .recorded_variables()
            .map(|(name, value)| (name.to_owned(), value.to_string_lossy().into_owned()));
        RecordHeader {
            raftlab_record: FORMAT_VERSION,
            test: test.to_owned(),
            seed,
            kit: version(),
            processor: Some(std::env::consts::ARCH.to_owned()),
            settings: settings.collect(),
            outcome: None,
            is_full: false,
        }
    }

    /// Returns the settings with which the run was recorded.
    pub fn request(&self) -> Result<TestRequest> {
        let value = |name: &str| self.settings.get(name).map(OsString::from);
        TestRequest::from_variables(value).map_err(|unreadable| Error::usage(unreadable.problem))
    }

    /// The first line of the file.
    pub fn line(&self) -> Vec<u8> {
        let mut line = serde_json::to_vec(self).expect("a header has only strings and numbers");
        line.push(b'\n');
        line
    }
}

impl RecordFile {
    /// Writes a record with this [first line](RecordHeader::line). It allocates nothing, so a
    /// signal handler can call it.
    pub fn write(to: &mut impl Write, line: &[u8], entries: &[u8]) -> io::Result<()> {
        to.write_all(line)?;
        to.write_all(&(entries.len() as u64).to_le_bytes())?;
        to.write_all(&checksum(line, entries).to_le_bytes())?;
        to.write_all(entries)
    }

    /// Whether the file is meant as the record of a run on real threads, even if it is damaged.
    pub fn is_record(path: &Path) -> bool {
        let beginning = read_at_most(path, BEGINNING.len()).unwrap_or_default();
        !beginning.is_empty() && BEGINNING == beginning
            || path.is_file() && path.extension().is_some_and(|extension| extension == "bin")
    }

    /// Reads a record of this edition. The error is one sentence.
    pub fn read(path: &Path) -> Result<RecordFile> {
        let problem = |what: String| Error::usage(format!("{}: {what}", path.display()));
        let bytes = read_at_most(path, MAX_HEADER_BYTES + MAX_RECORD_BYTES);
        let record = RecordFile::parse(&bytes.map_err(|error| problem(error.to_string()))?);
        let record = record.map_err(problem)?;
        match &record.header.kit {
            kit if can_replay(kit) => Ok(record),
            kit => Err(problem(of_other_version(kit))),
        }
    }

    /// Reads a record of any version of the kit that has this format.
    pub fn parse(bytes: &[u8]) -> Result<RecordFile, String> {
        #[derive(Deserialize)]
        struct Version {
            raftlab_record: u32,
            kit: String,
        }
        let cut_off = || format!("the record is cut off after {} bytes", bytes.len());
        let damaged = || String::from("the record is damaged: copy it again, as a binary file");
        if !bytes.starts_with(BEGINNING) && !BEGINNING.starts_with(bytes) {
            return Err(String::from("this is not the record of a run"));
        }
        let end = bytes.iter().position(|byte| *byte == b'\n').ok_or_else(cut_off)?;
        let (line, rest) = bytes.split_at(end + 1);
        let version: Version = serde_json::from_slice(line).map_err(|_| damaged())?;
        if version.raftlab_record != FORMAT_VERSION {
            return Err(of_other_version(&version.kit));
        }
        let (length, rest) = rest.split_first_chunk().ok_or_else(cut_off)?;
        let (sum, entries) = rest.split_first_chunk().ok_or_else(cut_off)?;
        let length = u64::from_le_bytes(*length);
        if (entries.len() as u64) < length && length <= MAX_RECORD_BYTES as u64 {
            return Err(cut_off());
        }
        if entries.len() as u64 != length || checksum(line, entries) != u64::from_le_bytes(*sum) {
            return Err(damaged());
        }
        let header = serde_json::from_slice(line).map_err(|_| damaged())?;
        Ok(RecordFile { header, entries: entries.to_vec() })
    }
}

fn of_other_version(kit: &str) -> String {
    let kit = kit.escape_debug();
    let ours = version();
    format!("the record is of version {kit}, but this kit has version {ours}: replay it there")
}

fn read_at_most(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(limit as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// FNV-1a, on eight bytes at a time. Each step is reversible, so one changed word always shows.
fn checksum(line: &[u8], entries: &[u8]) -> u64 {
    let add = |sum: u64, word: u64| (sum ^ word).wrapping_mul(0x100_0000_01b3).rotate_left(29);
    let mut sum = 0xcbf2_9ce4_8422_2325;
    for part in [line, entries] {
        let (words, rest) = part.as_chunks();
        sum = words.iter().fold(sum, |sum, word| add(sum, u64::from_le_bytes(*word)));
        sum = rest.iter().fold(sum, |sum, byte| add(sum, u64::from(*byte)));
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn bytes_of(header: &RecordHeader, entries: &[u8]) -> Vec<u8> {
        let mut bytes = Vec::new();
        RecordFile::write(&mut bytes, &header.line(), entries).expect("a vector has room");
        bytes
    }

    fn header() -> RecordHeader {
        let log_filter = "raft=debug".parse().ok();
        let request =
            TestRequest { log_filter, facts: crate::Facts::Required, ..TestRequest::default() };
        let header = RecordHeader::new("rejoin_2b", 417, &request);
        assert_eq!(header.request(), Ok(request));
        header
    }

    #[test]
    fn another_format_names_its_version_of_the_kit() {
        let header = RecordHeader { raftlab_record: 2, kit: "2031.1".into(), ..header() };
        assert_eq!(RecordFile::parse(&header.line()), Err(of_other_version("2031.1")));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(52),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_record_is_read_as_it_was_written(entries: Vec<u8>) {
            let read = RecordFile::parse(&bytes_of(&header(), &entries));
            prop_assert_eq!(read, Ok(RecordFile { header: header(), entries }));
        }

        #[test]
        fn a_record_that_is_cut_off_says_so(entries: Vec<u8>, length: usize) {
            let bytes = bytes_of(&header(), &entries);
            let length = length % bytes.len();
            let expected = format!("the record is cut off after {length} bytes");
            prop_assert_eq!(RecordFile::parse(&bytes[..length]), Err(expected));
        }

        #[test]
        fn each_change_shows(entries: Vec<u8>, at: usize, bits in 1..=u8::MAX, inserts: bool) {
            let mut bytes = bytes_of(&header(), &entries);
            let at = at % bytes.len();
            if inserts { bytes.insert(at, bits) } else { bytes[at] ^= bits }
            let problem = RecordFile::parse(&bytes).expect_err("the record has changed");
            prop_assert!(!problem.contains('\n'), "{}", problem);
        }
    }
}
