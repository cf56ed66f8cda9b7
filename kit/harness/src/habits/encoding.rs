//! Notes a Raft that spends most of a simulated run on encoding, as one does that encodes its whole
//! log at each save. The note compares counts, so it depends neither on the machine nor the build.

use super::{Site, students_line, with_commas};
use crate::run_context::RunContext;
use course::{Note, NoteId, SortedMap};
use labgob::sampling::VALUES_PER_SAMPLE;

/// Encoding this many values takes longer than simulating a scheduling point. In the optimized
/// build, 13 values take as long as a point. Without optimization, fewer do.
const VALUES_PER_POINT: u64 = 15;

/// Fewer values take too little time to be worth a note.
const FEWEST_VALUES: u64 = 5_000_000;

/// A service may well encode large snapshots. The harness's own tests play the student.
const FOLDERS: [&str; 2] = ["raft/", "kit/harness/tests/"];

/// The number of values that each line of Raft has encoded.
#[derive(Default)]
pub(super) struct Encoding(SortedMap<String, u64>);

/// Begins to count for the simulated run on this thread.
pub(crate) fn sample_encoding() {
    labgob::sampling::begin(sample);
}

fn sample(site: Site, samples: usize) {
    let is_of_raft = |line: &String| FOLDERS.iter().any(|folder| line.starts_with(folder));
    if let Some(line) = students_line(site).filter(is_of_raft) {
        let values = (samples * VALUES_PER_SAMPLE) as u64;
        *RunContext::current().habits.lock().encoding.0.entry(line).or_default() += values;
    }
}

impl Encoding {
    pub(super) fn note(&self, points: u64) -> Option<Note> {
        let (line, values) = self.0.iter().max_by_key(|(_, values)| **values)?;
        (*values >= FEWEST_VALUES.max(points * VALUES_PER_POINT)).then(|| {
            let millions = with_commas(values / 1_000_000);
            let text = format!(
                "slow saves: {line} encoded {millions} million values, which is most of this \
                 run's work. Does it encode the whole log at each save? \
                 `labgob::EncodedList` encodes each entry only once"
            );
            Note::new(NoteId::HighCpu, text).at(Some(line.clone()))
        })
    }
}
