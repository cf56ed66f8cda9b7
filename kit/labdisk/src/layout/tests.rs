//! Bytes that the journal contains are not written again, even if they are at another address in
//! memory.

use super::*;

/// The bytes of a journal and its last save.
#[derive(Default)]
struct Journal {
    brought: Vec<u8>,
    saved: Vec<Extent>,
}

impl Journal {
    /// Saves these pieces, reads them back, and returns how many bytes had to be written.
    fn save(&mut self, pieces: &[Bytes]) -> u64 {
        let layout = Layout::new(&self.saved, pieces.iter().cloned(), self.brought.len() as u64);
        self.brought.extend(layout.new_pieces.concat());
        let parts = layout.extents.iter().map(|extent| {
            let part = &self.brought[extent.offset as usize..][..extent.bytes.len()];
            assert_eq!(part, extent.bytes);
            part
        });
        assert_eq!(parts.collect::<Vec<_>>().concat(), pieces.concat());
        let written = layout.new_bytes();
        self.saved = layout.extents;
        written
    }
}

/// Returns bytes that differ from the bytes that all other calls return.
fn new(first: u8, length: usize) -> Bytes {
    (0..length).map(|index| first.wrapping_add((index * index / 3) as u8)).collect()
}

fn encoded_anew(pieces: &[Bytes]) -> Vec<Bytes> {
    pieces.iter().map(|piece| Bytes::copy_from_slice(piece)).collect()
}

#[test]
fn what_is_appended_is_written() {
    let mut journal = Journal::default();
    let mut pieces = vec![new(1, 10), new(2, 5000)];
    assert_eq!(journal.save(&pieces), 5010);
    assert_eq!(journal.save(&pieces), 0);
    pieces.push(new(3, 100));
    assert_eq!(journal.save(&pieces), 100);
    pieces[0] = new(4, 11);
    assert_eq!(journal.save(&pieces), 11);
}

#[test]
fn pieces_that_are_joined_are_known() {
    let mut journal = Journal::default();
    let pieces = [new(1, 10), new(2, 5000), new(3, 200), new(4, 100)];
    journal.save(&pieces);
    let joined = [&pieces[1][..], &pieces[2], &pieces[3], &new(5, 70)].concat();
    assert_eq!(journal.save(&[pieces[0].clone(), joined.into()]), 70);
    assert_eq!(journal.saved.len(), 2, "what lies side by side is one extent");
}

#[test]
fn a_log_that_loses_its_ends_is_known() {
    let mut journal = Journal::default();
    let pieces = [new(1, 10), new(2, 5000), new(3, 2000), new(4, 1000)];
    journal.save(&pieces);
    let left = [new(5, 12), pieces[1].slice(4000..), pieces[2].clone(), pieces[3].slice(..10)];
    assert_eq!(journal.save(&left), 12);
}

/// After a restart the whole state is encoded again, in one piece and with a different term.
#[test]
fn a_log_is_known_after_a_restart() {
    let mut journal = Journal::default();
    let pieces = [new(1, 10), new(2, 5000), new(3, 2000), new(9, 300)];
    journal.save(&pieces);
    let log = [&pieces[1][..], &pieces[2]].concat();
    assert_eq!(journal.save(&encoded_anew(&[new(5, 12), log.into(), pieces[3].clone()])), 12);
}

/// A state that is saved as one piece is written from the first difference on.
#[test]
fn a_state_in_one_piece_is_known_up_to_its_end() {
    let mut journal = Journal::default();
    let state = new(1, 5000);
    journal.save(&[state.clone(), new(2, 10)]);
    let longer = [&state[..], &new(3, 100)].concat();
    assert_eq!(journal.save(&[longer.into(), new(2, 10)]), 100);
}
