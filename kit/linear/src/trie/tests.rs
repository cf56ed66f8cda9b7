use super::{Position, Trie, common_prefix};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeSet;

fn text() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(0..3_u8, 0..8)
}

fn trie_of(texts: &[Vec<u8>]) -> (Trie, Vec<Position>) {
    let mut trie = Trie::new();
    let positions = texts.iter().map(|text| trie.insert(text)).collect();
    (trie, positions)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn overlaps_are_what_two_tries_have_in_common(
        values in prop::collection::vec(text(), 0..20),
        texts in prop::collection::vec(text(), 0..20),
        from in text(),
    ) {
        let (trie, _) = trie_of(&values);
        let (others, ends) = trie_of(&texts);
        let Some(start) = trie.find(&from) else { return Ok(()) };
        let mut found = Vec::new();
        trie.for_each_overlap(start, &others, |overlap| {
            for (text, end) in texts.iter().zip(&ends) {
                let past = end.length.checked_sub(overlap.text.length);
                let past = past.filter(|past| (1..=overlap.length).contains(past));
                if let Some(past) = past.filter(|_| end.segment == overlap.text.segment) {
                    found.push((text.clone(), trie.text(overlap.value.advanced_by(past))));
                }
            }
        });
        for (text, reached) in &found {
            prop_assert_eq!(&[from.clone(), text.clone()].concat(), reached);
        }
        let found: BTreeSet<_> = found.into_iter().map(|(text, _)| text).collect();
        let expected = texts.into_iter().filter(|text| {
            !text.is_empty() && trie.find(&[from.clone(), text.clone()].concat()).is_some()
        });
        prop_assert_eq!(found, expected.collect::<BTreeSet<_>>());
    }

    #[test]
    fn common_prefixs_are_counted_to_the_byte(length in 0..700_usize, differs in 0..700_usize) {
        let one = vec![1; length];
        let mut other = vec![1; 700];
        other[differs] = 2;
        prop_assert_eq!(common_prefix(&one, &other), length.min(differs));
    }
}

#[test]
fn a_growing_value_is_stored_once() {
    let mut trie = Trie::new();
    let positions: Vec<_> = (0..100).map(|count| trie.insert(&vec![b'x'; count])).collect();
    assert_eq!(trie.segments.len(), 1);
    assert!(positions.iter().all(|position| position.segment == 0));
    assert_eq!(trie.segments[0].bytes.len(), 99);
}
