//! The file of states: a first line with the version, and then one [`Record`] per line, as JSON.

use super::Record;
use crate::file::lines;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

/// The name of the file in the directory of a test's run.
pub const NAME: &str = "states.jsonl";

/// The first line, with the version of the format.
pub const FIRST_LINE: &str = "{\"raftlab_states\":1}\n";

/// Returns a record's line.
#[must_use]
pub fn line(record: &Record) -> Vec<u8> {
    let mut line = serde_json::to_vec(record).unwrap_or_default();
    line.push(b'\n');
    line
}

/// Reads the records. If the file is damaged or incomplete, returns those before that line.
///
/// # Errors
/// If the file cannot be opened, or is not a file of states in this version.
#[inline]
pub fn read(path: &Path) -> io::Result<Vec<Record>> {
    read_from(BufReader::new(File::open(path)?))
}

/// Returns the `file:line` of the view, if the file shows that one was called.
#[must_use]
#[inline]
pub fn place_of_view(path: &Path) -> Option<String> {
    let lines = lines(BufReader::new(File::open(path).ok()?)).map_while(Result::ok);
    lines.skip(1).find_map(|(_, line)| match serde_json::from_slice(&line).ok()? {
        Record::View { place } => Some(place),
        _ => None,
    })
}

fn read_from(file: impl BufRead) -> io::Result<Vec<Record>> {
    let mut lines = lines(file).map_while(Result::ok).map(|(_, line)| line);
    let first = lines.next().unwrap_or_default();
    if first.trim_ascii() != FIRST_LINE.trim_end().as_bytes() {
        return Err(io::Error::other("not a file of states in version 1"));
    }
    Ok(lines.map_while(|line| serde_json::from_slice(&line).ok()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Incarnation;
    use crate::states::{Digest, State, Step, ViewProblem};

    fn records() -> Vec<Record> {
        let state = State {
            term: 3,
            vote: Some(1),
            next: vec![(0, 4)],
            timer: Some(-5),
            snapshot: Some(Digest::of(b"bytes")),
            ..State::default()
        };
        let place = String::from("raft/src/lib.rs:7");
        let server = Incarnation::default();
        vec![
            Record::First { server, after: 1, place: place.clone(), state: State::default() },
            Record::Step(Step { handles: Some(2), state: Some(state), ..Step::default() }),
            Record::Stall { at: 0.5, until: 1.5 },
            Record::Unfinished(Step { is_mixed: true, ..Step::default() }),
            Record::Problem { place, problem: ViewProblem::Blocked },
            Record::End { after: 9, is_early: false, disorders: Vec::new() },
        ]
    }

    #[test]
    fn a_file_that_is_cut_anywhere_gives_the_records_before_the_cut() {
        let records = records();
        let mut file = FIRST_LINE.as_bytes().to_vec();
        file.extend(records.iter().flat_map(line));
        assert_eq!(read_from(&file[..]).unwrap(), records);
        for length in 0..file.len() {
            match read_from(&file[..length]) {
                Ok(read) => assert!(records.starts_with(&read), "{length}"),
                Err(_) => assert!(length < FIRST_LINE.len()),
            }
        }
    }

    #[test]
    fn another_version_is_refused() {
        assert!(read_from(&b"{\"raftlab_states\":2}\n"[..]).is_err());
    }
}
