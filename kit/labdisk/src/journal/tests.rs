//! Whichever operation fails, the journal contains the last completed save or the one in progress.
//! A damaged file is either refused or read correctly.

mod faulty_disk;

use super::*;
use crate::RaftState;
use bytes::Bytes;
use faulty_disk::FaultyDisk;
use labrt::rand::mix;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::path::Path;

/// How a save differs from the one before. These are the changes that a Raft makes.
#[derive(Clone, Copy, Debug)]
enum Change {
    /// The term changes: the first piece is replaced by one of this many bytes.
    Header(usize),
    /// A piece of this many bytes is appended.
    Append(usize),
    /// The last two pieces are joined, in newly allocated memory.
    Join,
    /// The last piece is truncated.
    Truncate,
    /// The first half of the log is replaced by a snapshot of this many bytes.
    Compact(usize),
    /// The content stays the same, but in newly allocated memory, as after a restart.
    Encode,
}

impl Change {
    /// Returns the next save. Its new bytes are drawn from `number`, and some are zeros.
    fn apply(self, saved: &Saved, number: usize) -> Saved {
        let new = |length: usize| -> Bytes {
            (0..length)
                .map(|index| if number.is_multiple_of(4) { 0 } else { (number + index / 7) as u8 })
                .collect()
        };
        let Saved { state: RaftState { mut pieces }, mut snapshot } = saved.clone();
        match self {
            Change::Header(length) if pieces.is_empty() => pieces.push(new(length)),
            Change::Header(length) => pieces[0] = new(length),
            Change::Append(length) => pieces.push(new(length)),
            Change::Join => {
                let last = pieces.split_off(pieces.len().saturating_sub(2));
                pieces.push(last.concat().into());
            }
            Change::Truncate => {
                let last = pieces.pop().unwrap_or_default();
                pieces.push(last.slice(..last.len() / 2));
            }
            Change::Compact(length) => {
                pieces.drain(..pieces.len() / 2);
                let first = pieces.first().cloned().unwrap_or_default();
                pieces.splice(..pieces.len().min(1), [first.slice(first.len() / 2..)]);
                snapshot = new(length);
            }
            Change::Encode => {
                pieces = pieces.iter().map(|piece| Bytes::copy_from_slice(piece)).collect();
            }
        }
        Saved { state: RaftState { pieces }, snapshot }
    }
}

/// All kinds of changes, with enough bytes that the journal replaces its file at some point.
const CHANGES: [Change; 14] = [
    Change::Header(10),
    Change::Append(700),
    Change::Append(30),
    Change::Join,
    Change::Header(11),
    Change::Append(2000),
    Change::Compact(600),
    Change::Append(1300),
    Change::Truncate,
    Change::Compact(3000),
    Change::Encode,
    Change::Append(508),
    Change::Compact(10),
    Change::Append(1),
];

fn bytes(saved: &Saved) -> (Vec<u8>, Bytes) {
    (saved.state.pieces.concat(), saved.snapshot.clone())
}

/// Returns the state and the snapshot that the disk contains.
fn found(disk: &FaultyDisk) -> (Vec<u8>, Bytes) {
    let read = read(disk).unwrap_or_else(|error| panic!("{error}"));
    read.map(|found| {
        assert_eq!(found.owner, "me");
        bytes(&found.saved)
    })
    .unwrap_or_default()
}

/// Saves one change after another until the disk fails. Returns the two results that a reader may
/// find then: the last completed save and the one in progress. Returns `None` if the disk failed
/// before the journal was open.
fn run(disk: &FaultyDisk, changes: &[Change], syncs: bool) -> Option<[(Vec<u8>, Bytes); 2]> {
    let mut last = found(disk);
    let (mut journal, mut saved) = Journal::open(disk.clone(), "me", syncs).ok()?;
    assert_eq!(bytes(&saved), last);
    for (change, number) in changes.iter().zip(1..) {
        saved = change.apply(&saved, number);
        if journal.save(&saved).is_err() {
            return Some([last, bytes(&saved)]);
        }
        last = bytes(&saved);
        assert_eq!(found(disk), last);
    }
    Some([last.clone(), last])
}

/// Returns a random coin that depends on the seed: mostly heads, rarely heads, or fair.
fn coin(seed: u64) -> impl FnMut() -> bool {
    let mut flips = 0..;
    move || mix(seed, flips.next().unwrap()) % 16 < [8, 1, 15][seed as usize % 3]
}

#[test]
fn a_process_may_end_after_any_byte() {
    for syncs in [false, true] {
        let whole = FaultyDisk::default();
        run(&whole, &CHANGES, syncs);
        for operation in 0..whole.operations() {
            let disk = FaultyDisk::failing_at(operation);
            let expected = run(&disk, &CHANGES, syncs).unwrap_or_default();
            assert!(expected.contains(&found(&disk)), "operation {operation}");
            while disk.write_more(1) {
                assert!(expected.contains(&found(&disk)), "operation {operation}");
            }
        }
    }
}

#[test]
fn power_may_be_lost_at_any_moment() {
    let whole = FaultyDisk::default();
    run(&whole, &CHANGES, true);
    for operation in 0..whole.operations() {
        let disk = FaultyDisk::failing_at(operation);
        let expected = run(&disk, &CHANGES, true).unwrap_or_default();
        disk.write_more(usize::MAX);
        for seed in 0..300 {
            let after = disk.after_power_loss(coin(seed));
            assert!(expected.contains(&found(&after)), "operation {operation}, seed {seed}");
        }
    }
}

#[test]
fn a_flipped_bit_is_noticed_or_does_not_matter() {
    let changes = &CHANGES[..8];
    let whole = FaultyDisk::default();
    run(&whole, changes, true);
    let last = whole.operations() - 1;
    let torn = (0..8).map(|seed| {
        let disk = FaultyDisk::failing_at(last - seed as usize % 4);
        run(&disk, changes, true);
        disk.write_more(usize::MAX);
        disk.after_power_loss(coin(seed))
    });
    for disk in [whole.clone()].into_iter().chain(torn) {
        let mut file = disk.file(JOURNAL_FILE);
        let expected = found(&disk);
        for bit in 0..8 * file.len() {
            file[bit / 8] ^= 1 << (bit % 8);
            if let Ok(found) = recover(Path::new(JOURNAL_FILE), &file) {
                assert_eq!(found.owner, "me");
                assert_eq!(bytes(&found.saved), expected, "bit {bit}");
            }
            file[bit / 8] ^= 1 << (bit % 8);
        }
    }
}

/// A crash can only lose sectors of the last save.
#[test]
fn a_sector_that_is_lost_from_an_earlier_save_is_noticed() {
    let disk = FaultyDisk::default();
    let (mut journal, mut saved) = Journal::open(disk.clone(), "me", true).unwrap();
    let mut start_of_last = 0;
    for (change, number) in CHANGES[..5].iter().zip(1..) {
        start_of_last = journal.records.end as usize;
        saved = change.apply(&saved, number);
        journal.save(&saved).unwrap();
    }
    for start in (0..start_of_last).step_by(SECTOR_BYTES) {
        let mut file = disk.file(JOURNAL_FILE);
        file[start..start + SECTOR_BYTES].fill(0);
        let lost = recover(Path::new(JOURNAL_FILE), &file);
        assert!(
            matches!(lost, Err(OpenError::Damaged { .. })),
            "sector {}: {lost:?}",
            start / SECTOR_BYTES
        );
    }
}

#[test]
fn a_file_that_is_no_journal_is_refused() {
    let disk = FaultyDisk::default();
    run(&disk, &CHANGES[..2], true);
    let whole = disk.file(JOURNAL_FILE);
    let title = |text: &str| [&seal(0, 0, text.as_bytes()), &whole[SECTOR_BYTES..]].concat();
    let other_file = title("the notes of a student\nformat 1\nowner me\n");
    for file in [
        &[],
        &whole[..100],
        &whole[..SECTOR_BYTES],
        &whole[SECTOR_BYTES..],
        &other_file,
        &[7; 5000],
    ] {
        let refused = recover(Path::new(JOURNAL_FILE), file);
        assert!(matches!(refused, Err(OpenError::Damaged { .. })), "{refused:?}");
    }
    const NEXT: u32 = FORMAT + 1;
    let file = title(&format!("{TITLE}\nformat {NEXT}\nsomething else"));
    let later = recover(Path::new(JOURNAL_FILE), &file);
    assert!(matches!(later, Err(OpenError::LaterFormat { format: NEXT, .. })), "{later:?}");
}

/// How a process ends.
#[derive(Clone, Copy, Debug)]
enum End {
    /// The operation with this number fails.
    IoFailure(usize),
    /// The operation with the first number fails. If it is a write, this many of its bytes are
    /// written.
    Kill(usize, usize),
    /// The operation with the first number fails, and the machine loses power. The second number is
    /// the seed that decides which unsynced writes survive.
    PowerLoss(usize, u64),
}

fn change() -> impl Strategy<Value = Change> {
    let length = prop_oneof![0..40_usize, 400..600_usize, 0..3000_usize];
    prop_oneof![
        (0..20_usize).prop_map(Change::Header),
        length.clone().prop_map(Change::Append),
        length.prop_map(Change::Compact),
        Just(Change::Join),
        Just(Change::Truncate),
        Just(Change::Encode),
    ]
}

fn end() -> impl Strategy<Value = End> {
    let operation = 0..40_usize;
    prop_oneof![
        operation.clone().prop_map(End::IoFailure),
        (operation.clone(), 0..4000_usize).prop_map(|(at, written)| End::Kill(at, written)),
        (operation, any::<u64>()).prop_map(|(at, seed)| End::PowerLoss(at, seed)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(1000)
    })]

    /// Runs one process after another. Each continues with the disk that the previous one left.
    #[test]
    fn every_life_goes_on_from_the_last_save(
        lives in prop::collection::vec((prop::collection::vec(change(), 0..20), end()), 1..6),
    ) {
        let mut disk = FaultyDisk::default();
        let mut expected = <[_; 2]>::default();
        for (changes, end) in lives {
            let (End::IoFailure(at) | End::Kill(at, _) | End::PowerLoss(at, _)) = end;
            disk.restart(Some(at));
            expected = run(&disk, &changes, true).unwrap_or(expected);
            match end {
                End::IoFailure(_) => {}
                End::Kill(_, written) => drop(disk.write_more(written)),
                End::PowerLoss(_, seed) => {
                    disk.write_more(usize::MAX);
                    disk = disk.after_power_loss(coin(seed));
                }
            }
            prop_assert!(expected.contains(&found(&disk)));
        }
    }
}
