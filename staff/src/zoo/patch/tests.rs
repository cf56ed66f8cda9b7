//! Headers are parsed, and the error for an invalid one names the field.

use super::*;
use crate::sample;
use course::Result;

const BUG: &str = "\
What: a server votes
  twice
Number: 17
Level: 3
Part: 2A
Rule: one-vote-per-term; monotonic-terms
Mistake: vote-not-checked
Paper: 5.2
Base: reference, naive

diff --git a/raft/src/election.rs b/raft/src/election.rs
+        crate::planted::fired(granted);
";

fn read(kind: Kind, text: &str) -> Result<Patch> {
    let file = Path::new("zoo/bugs/votes-twice.patch");
    Patch::read(kind, kind.needed_fields(), file, text, &Fields::read(text)?, &sample::course())
}

#[test]
fn a_header_is_read() {
    let bug = read(Kind::Bug, BUG).expect("a valid header");
    assert_eq!((bug.name.as_str(), bug.part.as_str()), ("votes-twice", "2A"));
    assert_eq!(bug.what, "a server votes twice", "a value may continue on further lines");
    assert_eq!(bug.crates, BTreeSet::from(["raft".to_owned()]));
    assert_eq!(bug.rules, ["one-vote-per-term", "monotonic-terms"]);
    assert_eq!(bug.bases, [None, Some("naive".to_owned())]);
    assert_eq!((bug.number, bug.level, bug.survives), (17, 3, None));
    let survivor = BUG.replace("Paper: 5.2", "Paper: 5.2\nSurvives: it waits;\n  tried: 200 seeds");
    let survives = read(Kind::Bug, &survivor).expect("a valid header").survives;
    assert_eq!(survives.as_deref(), Some("it waits; tried: 200 seeds"));
    let variation = read(Kind::Correct, "What: slow\n\ndiff").expect("a valid header");
    assert_eq!((variation.bases, variation.rules), (vec![None], Vec::new()));
    assert_eq!((variation.part, variation.lab), (String::new(), String::new()));
    let of_a_part = read(Kind::Correct, "What: slow\nPart: 2A\n\ndiff").expect("a valid header");
    assert_eq!((of_a_part.part, of_a_part.lab), ("2A".to_owned(), "2".to_owned()));
}

#[test]
fn what_is_wrong_with_a_header_is_said() {
    let without = |field: &str| {
        let kept = BUG.split_inclusive('\n').filter(|line| !line.starts_with(field));
        kept.collect::<String>()
    };
    for (text, expected) in [
        (without("Rule"), "the header has no field \"Rule\""),
        (without("Paper"), "the header has no field \"Paper\""),
        (without("Number"), "the header has no field \"Number\""),
        (BUG.replace("17", "0"), "Number is \"0\", but must be a number from 1 to "),
        (BUG.replace("17", "four"), "Number is \"four\", but must be a number from 1 to "),
        (BUG.replace("Level: 3", "Level: 4"), "Level is \"4\", but must be a number from 1 to 3"),
        (BUG.replace("2A", "2Z"), "there is no part \"2Z\"; the parts are 2A, 2B, 3A"),
        (
            BUG.replace("one-vote", "1-vote"),
            "no cause has the id \"1-vote-per-term\"; did you mean one-",
        ),
        (BUG.replace("fired(", "fires("), "the patch does not mark where its bug takes effect"),
        (
            BUG.replace("Base:", "Basis:"),
            "there is no field \"Basis\"; the fields are What, Number",
        ),
        (BUG.replace("Part: ", "Part "), "\"Part 2A\" is not a field"),
        (format!("  {BUG}"), "\"  What: a server votes\" is not a field"),
    ] {
        let problem = read(Kind::Bug, &text).expect_err("the header is invalid");
        assert!(problem.message.starts_with(expected), "{problem}");
    }
}

fn bug(name: &str, number: u32) -> Patch {
    let bug = read(Kind::Bug, BUG).expect("a valid header");
    Patch { name: name.to_owned(), file: format!("{name}.patch").into(), number, ..bug }
}

fn patch(kind: Kind, name: &str, number: u32, base: Option<&str>) -> Patch {
    Patch { kind, bases: vec![base.map(str::to_owned)], ..bug(name, number) }
}

#[test]
fn a_base_is_a_correct_variation_of_the_reference() {
    let zoo = Zoo(vec![
        patch(Kind::Correct, "naive", 0, None),
        patch(Kind::Correct, "eager", 0, Some("naive")),
        patch(Kind::Correct, "round", 0, Some("about")),
        patch(Kind::Correct, "about", 0, Some("round")),
        patch(Kind::Bug, "votes-twice", 1, Some("naive")),
    ]);
    for (base, is_one) in [(None, true), (Some("eager"), true), (Some("round"), false)] {
        let bug = patch(Kind::Bug, "new", 2, base);
        assert_eq!(zoo.check_bases(&bug).is_ok(), is_one, "{base:?}");
    }
    for base in ["votes-twice", "missing"] {
        assert!(zoo.check_bases(&patch(Kind::Bug, "new", 2, Some(base))).is_err(), "{base}");
    }
    let bug = zoo.find(Kind::Bug, "votes-twice").expect("the zoo has this bug");
    let names = |base| zoo.stack(bug, base).iter().map(|it| it.name.clone()).collect::<Vec<_>>();
    assert_eq!(names(None), ["votes-twice"]);
    assert_eq!(names(Some("eager")), ["naive", "eager", "votes-twice"]);
}

#[test]
fn two_bugs_of_one_number_are_both_named() {
    let problem = Zoo(vec![bug("one", 1), bug("two", 1)]).check_unique_numbers();
    let expected = "one.patch and two.patch both have number 1; 2 is free";
    assert_eq!(problem, Err(expected.to_owned().into()));
    assert_eq!(Zoo(vec![bug("one", 1), bug("two", 2)]).check_unique_numbers(), Ok(()));
}

#[test]
fn every_patch_of_the_zoo_has_a_header() {
    let zoo = Zoo::read(&Course::load()).expect("valid headers");
    assert!(zoo.of(Kind::Correct).count() >= 12);
    assert!(zoo.of(Kind::Bug).count() >= 20);
}

#[test]
fn bugs_from_outside_replace_those_of_the_zoo_and_need_fewer_fields() {
    let course = Course::load();
    let folder = tempfile::tempdir().expect("a temporary folder");
    let read = || Zoo::read(&course).expect("valid headers").with_bugs_from(folder.path(), &course);
    assert!(read().is_err_and(|problem| problem.message.ends_with("no file that ends in .patch")));

    let patch = "What: wrong\nPart: 2B\nBase: plain-mutex\n\n+crate::planted::fired(true);\n";
    fs::write(folder.path().join("new.patch"), patch).expect("writable");
    let zoo = read().expect("a valid header");
    let bugs: Vec<_> = zoo.of(Kind::Bug).map(|bug| (bug.name.as_str(), bug.base())).collect();
    assert_eq!(bugs, [("new", Some("plain-mutex"))]);

    fs::write(folder.path().join("new.patch"), patch.replace("plain", "odd")).expect("writable");
    assert!(
        read().is_err_and(|problem| problem.message.contains("the base \"odd-mutex\" is neither"))
    );
}
