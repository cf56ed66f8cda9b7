//! Chooses a sample if checking everything would take too long. The commit decides, so the same
//! commit always checks the same sample, and over many commits everything has its turn.

use staff::tools::answer;
use staff::tree::root;
use std::process::Command;

/// Returns `count` items, and prints their names.
pub fn sample<T>(all: Vec<T>, count: usize, name: impl Fn(&T) -> String) -> Vec<T> {
    let (of, turn) = (all.len(), turn_of_commit());
    let sample = items_for_turn(all, count, turn.unwrap_or_default() as usize);
    let why = turn.map_or("no commit found".to_owned(), |turn| format!("Git tree {turn:07x}"));
    let names: Vec<String> = sample.iter().map(name).collect();
    println!("sample of {} in {of} ({why}): {}", names.len(), names.join(", "));
    sample
}

/// Returns the items of a turn.
fn items_for_turn<T>(mut all: Vec<T>, count: usize, turn: usize) -> Vec<T> {
    let of = all.len().max(1);
    all.rotate_left(turn % of * count % of);
    all.truncate(count);
    all
}

/// Returns the start of the hash of the last commit's files. A commit that is reworded or merged
/// without a change keeps this hash.
fn turn_of_commit() -> Option<u32> {
    let mut git = Command::new("git");
    let hash = answer(git.args(["rev-parse", "HEAD^{tree}"]).current_dir(root()))?;
    u32::from_str_radix(hash.get(..7)?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn everything_has_its_turn() {
        for (of, count) in [(1, 1), (7, 1), (7, 3), (66, 3), (2, 3)] {
            let all: Vec<usize> = (0..of).collect();
            let begin = 20_000;
            let turns = begin..begin + of.div_ceil(count);
            let seen: BTreeSet<usize> =
                turns.flat_map(|turn| items_for_turn(all.clone(), count, turn)).collect();
            assert_eq!(seen.len(), of, "{of} items, {count} per turn");
            assert_eq!(items_for_turn(all, count, begin).len(), count.min(of));
        }
        assert!(items_for_turn(Vec::<usize>::new(), 3, 20_000).is_empty());
    }
}
