//! A match is certain, loose, or refused.

use super::*;
use course::Result;

fn certain(student: usize) -> Result<Match> {
    Ok(Match::certain([student]))
}

fn loose(student: usize) -> Result<Match> {
    Ok(Match::loose([student]))
}

fn nobody() -> Result<Match> {
    Ok(Match::default())
}

fn refused(students: &str) -> Result<Match> {
    Err(format!("fits {students}").into())
}

fn class(students: &[(&str, &str)]) -> People {
    People::new(students.iter().map(|(name, ids)| Person::new(name, ids.split(' '))).collect())
}

#[test]
fn only_an_id_or_a_whole_name_finds_a_student() {
    let people = class(&[
        ("Li Ming", "1001"),
        ("Li Ming", "1002"),
        ("Ames, Alice", "007"),
        ("Bo", "7"),
        ("张三", "2"),
        ("Cy Dee", "cy.d"),
        ("Lê Hùng", "8"),
        ("Tra My", "9"),
        ("李四", "1003"),
    ]);
    for (upload, expected) in [
        ("1002.zip", certain(1)),
        ("Li_Ming_1001-raft.tar.gz", certain(0)),
        ("Li_Ming_1001_1003", loose(0)),
        ("1001李明", loose(0)),
        ("1003李四", certain(8)),
        ("lab2-1001", loose(0)),
        ("Alice Ames", certain(2)),
        ("alice ames lab2", loose(2)),
        ("007", certain(2)),
        ("7", certain(3)),
        ("0007_bo", certain(3)),
        ("张三", certain(4)),
        ("raft-cy.d", loose(5)),
        ("Lê Hùng", certain(6)),
        ("Le\u{302} Hu\u{300}ng", certain(6)),
        ("le-hung", loose(6)),
        ("Tra My", certain(7)),
        ("Lê Hưng", nobody()),
        ("alice", nobody()),
        ("zed-lab-2", nobody()),
        ("li-ming-hua", nobody()),
        ("1099_bo", nobody()),
        ("li-ming", refused("Li Ming (1001) and Li Ming (1002)")),
        ("1001_bo", refused("Li Ming (1001) and Bo (7)")),
        ("1001_1002", refused("Li Ming (1001) and Li Ming (1002)")),
    ] {
        assert_eq!(people.find(&Clue::of_name(upload)), expected, "{upload}");
    }
}

#[test]
fn an_exact_match_wins_and_a_loose_one_must_be_alone() {
    let people = class(&[
        ("Lê Hùng", "1"),
        ("Le Hung", "2"),
        ("Li Yang", "li.yang"),
        ("Yang Li", "1001"),
        ("Cy", "1001-2"),
    ]);
    for (upload, expected) in [
        ("Le\u{302} Hu\u{300}ng", certain(0)),
        ("Le Hung", certain(1)),
        ("le_hung", refused("Lê Hùng (1) and Le Hung (2)")),
        ("Yang Li", certain(3)),
        ("li.yang", certain(2)),
        ("li-yang", refused("Li Yang (li.yang) and Yang Li (1001)")),
        ("1001-2", certain(4)),
    ] {
        assert_eq!(people.find(&Clue::of_name(upload)), expected, "{upload}");
    }
}

#[test]
fn a_submitter_without_an_id_is_found_by_a_unique_name() {
    let people = class(&[("Li, Al", "1"), ("Bo Wu", "2 bo@a.edu"), ("Cy", "3"), ("Cy", "4")]);
    let person = |name, id| Person::new(name, [id]);
    let find = |name, id| people.find(&Clue::of_submitter(&person(name, id)));
    assert_eq!(find("Al Li", "al@home.org"), certain(0));
    assert_eq!(find("Bo Wu", "bo@home.org"), loose(1));
    assert_eq!(find("Bo Wu", "9"), nobody());
    assert_eq!(find("Cy", "cy@home.org"), refused("Cy (3) and Cy (4)"));
    // A saved grade has the roster's own address, so this is a namesake who has left.
    assert_eq!(people.find(&Clue::of_person(&person("Bo Wu", "wu@a.edu"))), nobody());
}

#[test]
fn an_equal_number_does_not_outweigh_another_name() {
    let people = class(&[("Lee, Robert", "12 rl@example.edu")]);
    let find = |name, ids: &[&str]| people.find(&Clue::of_person(&Person::new(name, ids)));
    assert_eq!(find("Cy Dee", &["11", "12"]), nobody());
    assert_eq!(find("Cy Dee", &["12", "rl@example.edu"]), certain(0));
    assert_eq!(find("leebob", &["12"]), loose(0));
    for name in ["leerobert", "李明", ""] {
        assert_eq!(find(name, &["12"]), certain(0), "{name}");
    }
}

#[test]
fn names_share_whole_words_with_or_without_accents() {
    for (one, other, is_same) in [
        ("Bo Li", "amesalice", false),
        ("Bo Li", "linalice", false),
        ("Alice M. Ames", "Bo M. Wu", false),
        ("Ann Lee", "Hannah Leeds", false),
        ("Bo Li", "Li, Robert", true),
        ("Bo M. Li", "libo", true),
        ("Jan Berg", "vandenbergjohannes", true),
        ("Alice M. Ames", "amesalice", true),
        ("José Núñez", "Jose Nunez", true),
        ("José Núñez", "nunezpepe", true),
    ] {
        for (listed, sought) in [(one, other), (other, one)] {
            let clue = Clue::of_person(&Person::new(sought, ["12"]));
            let found = class(&[(listed, "12")]).find(&clue).expect("there is one student");
            assert_eq!(!found.is_nobody(), is_same, "{sought} as {listed}");
        }
    }
}

#[test]
fn a_name_cannot_lead_out_of_the_folder_of_the_grades() {
    assert_eq!(Person::new("../=A, b", ["a.b@c.edu"]).folder_name(), "A-b_a-b");
    assert_eq!(Person::new("..", [""]).folder_name(), "student");
}
