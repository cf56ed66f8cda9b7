//! The check finds lost, duplicated, misplaced and foreign elements, and rejects everything that
//! the course's rule rejects. Excerpts of long values show the first difference.

use super::*;
use labrt::rand::seq::SliceRandom;
use labrt::rand::{Rng, RngExt, seeded};

/// The value that consists of these elements.
fn value(elements: &[(usize, usize)]) -> String {
    elements.iter().map(|(client, number)| element(*client, *number)).collect()
}

fn wrong(value: &str, appended: &[(usize, usize)]) -> Option<String> {
    check_appends(value, appended.iter().copied()).err().map(|disorder| disorder.what)
}

const SOUND: [(usize, usize); 5] = [(0, 0), (7, 0), (0, 1), (0, 2), (7, 1)];

#[test]
fn each_disorder_has_its_name() {
    assert_eq!(value(&SOUND[..2]), "x 0 0 yx 7 0 y", "as in the course");
    assert_eq!(wrong("", &[(0, 0)]), None);
    for (elements, report) in [
        (&SOUND[..], None),
        (&[(7, 0), (7, 1), (0, 0), (0, 1), (0, 2)], None),
        (&SOUND[..4], Some("the append of \"x 7 1 y\" is missing")),
        (&SOUND[1..], Some("the append of \"x 0 0 y\" is missing")),
        (
            &[(0, 0), (0, 0)],
            Some("the append of \"x 0 0 y\" was applied twice, the second time at byte 7"),
        ),
        (
            &[(0, 0), (0, 2), (0, 1)],
            Some("appends are out of order: \"x 0 2 y\" is at byte 7, before \"x 0 1 y\""),
        ),
        (&[(0, 0), (3, 0)], Some("no client appended the text at byte 7: \"x 0 0 yx 3 0 y\"")),
        (
            &[(7, 0), (7, 1), (7, 2)],
            Some("no client appended the text at byte 14: \"...7 0 yx 7 1 yx 7 2 y\""),
        ),
    ] {
        assert_eq!(wrong(&value(elements), &[(0, 3), (7, 2)]).as_deref(), report);
    }
}

#[test]
fn what_only_looks_like_an_element_is_foreign() {
    for text in ["x 0 0", "y", "x 00 0 y", "x +0 0 y", "x 0 0 y ", "xx 0 0 y", "x 0 y"] {
        let wrong = wrong(text, &[(0, 1)]).unwrap();
        assert!(wrong.starts_with("no client appended the text at byte "), "{text}: {wrong}");
    }
}

/// The course's rule: each element occurs exactly once, and after the previous one.
fn course_allows(value: &str, appended: &[(usize, usize)]) -> bool {
    appended.iter().all(|(client, count)| {
        let mut last = None;
        (0..*count).all(|number| {
            let element = element(*client, number);
            let (first, latest) = (value.find(&element), value.rfind(&element));
            let sound = first.is_some() && first == latest && first > last;
            last = first;
            sound
        })
    })
}

/// The number of random values to check. These tests do not use proptest, because it would have to
/// be compiled before a student's first Lab 3 test.
const CASES: u64 = 500;

/// Interleaves the clients' elements at random. Each client's own elements stay in order.
fn in_turns(appended: &[(usize, usize)], rng: &mut impl Rng) -> Vec<(usize, usize)> {
    let turns = appended.iter().flat_map(|(client, count)| std::iter::repeat_n(*client, *count));
    let mut turns: Vec<usize> = turns.collect();
    turns.shuffle(rng);
    let mut next = vec![0..; appended.len()];
    turns.iter().filter_map(|client| Some((*client, next[*client].next()?))).collect()
}

#[test]
fn what_clients_append_in_turns_is_sound_until_it_is_changed() {
    for seed in 0..CASES {
        let rng = &mut seeded(seed);
        let counts = (0..rng.random_range(1..5)).map(|client| (client, rng.random_range(0..12)));
        let appended: Vec<(usize, usize)> = counts.collect();
        let sound = in_turns(&appended, rng);
        let judge = |elements: &[(usize, usize)]| {
            let value = value(elements);
            let wrong = wrong(&value, &appended);
            let allowed = course_allows(&value, &appended);
            assert_eq!(wrong.is_none(), allowed, "seed {seed}: {wrong:?}");
            wrong.unwrap_or_default()
        };
        assert_eq!(judge(&sound), "", "seed {seed}");
        if sound.is_empty() {
            continue;
        }

        let mut one_less = sound.clone();
        let (client, number) = one_less.remove(rng.random_range(0..sound.len()));
        let lost = format!("the append of {:?} is missing", element(client, number));
        assert_eq!(judge(&one_less), lost, "seed {seed}");

        let mut one_again = sound.clone();
        let first = rng.random_range(0..sound.len());
        one_again.insert(rng.random_range(first + 1..=sound.len()), sound[first]);
        let (client, number) = sound[first];
        let twice = format!("the append of {:?} was applied twice, ", element(client, number));
        assert!(judge(&one_again).starts_with(&twice), "seed {seed}");

        let mut swapped = sound.clone();
        for _ in 0..rng.random_range(0..3) {
            swapped.swap(rng.random_range(0..sound.len()), rng.random_range(0..sound.len()));
        }
        let wrong = judge(&swapped);
        let named = wrong.is_empty() || wrong.starts_with("appends are out of order: ");
        assert!(named, "seed {seed}: {wrong}");
    }
}

#[test]
fn a_difference_is_shown_where_it_begins() {
    // Short values are shown whole.
    assert_eq!(describe_difference("14", "13"), "got \"13\", expected \"14\"");
    assert_eq!(describe_difference("14", ""), "got \"\", expected \"14\"");

    let (one, other) = ("a".repeat(100), "a".repeat(50) + &"b".repeat(50));
    let (same, lacks, has) = ("a".repeat(12), "a".repeat(20), "b".repeat(20));
    let long = format!(
        "got 100 bytes, expected 100; they differ from byte 50 on: got \
         \"...{same}{has}...\", expected \"...{same}{lacks}...\""
    );
    assert_eq!(describe_difference(&one, &other), long);

    let text = "x 1 0 yx 1 1 yx 1 2 yx 1 3 yx 1 4 yx 1 5 y";
    let early = describe_difference(text, &text[..35]);
    assert!(early.starts_with("got 35 bytes, expected 42; they differ from byte 35 on"), "{early}");
    assert!(early.contains("got \"...1 3 yx 1 4 y\", "), "{early}");

    // An excerpt may begin or end inside a character.
    let text = "ä".repeat(100);
    let cut = describe_difference(&text, &text[..100]);
    assert!(cut.starts_with("got 100 bytes, expected 200; they differ from byte 100 on"), "{cut}");
    assert_eq!(excerpt(&text, 51).matches('ä').count(), 15);
    assert_eq!(excerpt("", 0), "\"\"");
}

#[test]
fn the_spoiled_byte_lies_in_the_write_that_is_missing_or_repeated() {
    let value =
        |writes: &[usize]| writes.iter().map(|it| format!("x 4 {it} y")).collect::<String>();
    for (found, write) in [
        (&[0, 0, 1, 2][..], Some(0)),
        (&[0, 1, 1, 2, 2], Some(1)),
        (&[0, 1, 2, 2], Some(2)),
        (&[0, 2], Some(1)),
        (&[0, 1, 2, 7], None),
        (&[], None),
    ] {
        let byte = spoiled_byte(&value(&[0, 1, 2]), &value(found));
        assert_eq!(byte.map(|byte| byte / value(&[0]).len()), write, "{found:?}");
    }
}

#[test]
fn a_surplus_begins_with_the_first_character_that_differs() {
    let surplus = |found| surplus("aäbc", found);
    assert_eq!(surplus("aäabc"), Some((3, "abc".into())));
    assert_eq!(surplus("aöäbc"), Some((1, "öäbc".into())));
    assert_eq!(surplus("aäbcc"), Some((5, "c".into())));
    assert_eq!(surplus("aäc"), None);
}

#[test]
fn a_short_value_is_shown_in_full_and_a_long_one_by_its_end() {
    assert_eq!(describe_value("14"), r#""14""#);
    assert_eq!(describe_value("x 0 9 yx 0 10 yx 0 11 y"), r#".."x 0 10 yx 0 11 y" (23 bytes)"#);
}
