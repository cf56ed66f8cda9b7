//! The parts that are filled in, and how they are printed.

use super::Through;
use crate::sample::{self, nothing, through};
use course::{Course, Part};

#[test]
fn a_part_is_named_in_either_case_and_fills_in_those_before_it() {
    for (word, filled, open, told) in [
        ("2A", "2A", "2B 3A", "filled in through 2A"),
        ("2b", "2A 2B", "3A", "filled in through 2B"),
        ("3A", "2A 2B 3A", "", "filled in through 3A"),
    ] {
        let through = through(word);
        assert_eq!([through.filled(), through.open()].map(|it| it.join(" ")), [filled, open]);
        assert_eq!(through.to_string(), told);
    }
    assert_eq!((nothing().filled(), nothing().open().len()), (&[][..], 3));
    assert_eq!(nothing().to_string(), "nothing filled in");
}

#[test]
fn a_word_that_is_no_part_is_refused_with_those_that_are() {
    let course = Course::load();
    for word in ["9Z", "2", "", "2A ", "beyond-2A"] {
        let parts = "2A, 2B, 2C, 2D, 3R, 3A, 3B, 4A, 4B, 5A, 1A";
        let expected = format!("there is no part {word:?}; the parts are {parts}");
        assert_eq!(Through::part(&course, word), Err(expected.into()));
    }
}

#[test]
fn every_tree_is_nothing_filled_in_and_each_part() {
    let all = Through::all(&sample::course());
    assert_eq!(all, [nothing(), through("2A"), through("2B"), through("3A")]);
}

#[test]
fn a_part_on_request_is_filled_in_only_by_its_own_name() {
    let course = Course::load();
    let through = |word| Through::part(&course, word).expect("the course has this part");
    assert_eq!(through("2B").filled(), ["2A", "2B"]);
    assert_eq!(through("5A").open(), ["1A"]);
    assert_eq!(through("1A").filled(), ["1A"]);
    assert_eq!(through("1A").open()[0], "2A");
    assert!(through("2B").everything().open().is_empty());
}

#[test]
fn the_parts_before_the_first_of_several_are_filled_in() {
    let course = Course::load();
    for (names, filled) in [
        ("2A 3A", ""),
        ("3A 2C", "2A 2B"),
        ("hunt-2B", "2A"),
        ("beyond-2C 2D", "2A 2B"),
        ("1A 2B", "2A"),
    ] {
        let is_named = |part: &&Part| names.split(' ').any(|name| name == part.name);
        let parts = Vec::from_iter(course.parts.iter().filter(is_named));
        assert_eq!(Through::before(&course, &parts).filled().join(" "), filled, "{names}");
    }
}
