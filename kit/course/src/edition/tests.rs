use super::*;
use crate::{PartKey, Result};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeSet;
use std::os::unix::fs::symlink;

const THIRD: &str = r#"[edition]
name = "third"
labs = { 1 = "raft" }
crates = [{ name = "raft", exports = "ApplyMsg" }]

[[part]]
name = "1A"
same_as = "2A"
renamed = { re_election_2a = "again_1a" }
"#;

fn third(table: &str) -> Result<Edition> {
    let tree = tempfile::tempdir().unwrap();
    for name in ["raft", "tests"] {
        symlink(root().join(name), tree.path().join(name)).unwrap();
    }
    fs::create_dir_all(tree.path().join("editions/third")).unwrap();
    fs::write(tree.path().join("editions/third/course.toml"), table).unwrap();
    read::edition(tree.path(), "editions/third".as_ref(), Scope::Whole)
}

fn of_2026() -> Edition {
    read::edition(root(), "editions/2026".as_ref(), Scope::Whole).unwrap()
}

#[test]
fn a_shared_part_has_new_names_and_keeps_its_key_and_its_functions() {
    for table in [THIRD.to_owned(), format!("\u{feff}{}", THIRD.replace('\n', "\r\n"))] {
        let course = third(&table).unwrap().course;
        assert!(course.parts.iter().map(|part| &part.name).eq(["1A", "beyond-1A", "hunt-1A"]));
        assert!(course.parts.iter().all(|part| part.key == PartKey::ELECTION));
        assert_eq!(course.test("again_1a").unwrap().1.function, "re_election_2a");
        assert_eq!(course.test("hunt_1a").unwrap().1.function, "hunt_2a");
    }
}

#[test]
fn an_error_in_a_table_names_the_file_and_the_line() {
    for (right, wrong, expected) in [
        ("\"third\"", "\"other\"", "1: [edition] must have the name of its folder"),
        ("1 = \"raft\"", "1 = \"rafts\"", "3: unknown variant `rafts`"),
        ("1 = \"raft\"", "1 = \"raft\", 7 = \"raft\"", "3: no part belongs to 7"),
        ("}]", "}, { name = \"kv\", exports = \"A\" }]", "4: there is no package kv"),
        ("}]", ", uses = [\"rsm\"] }]", "4: raft uses rsm"),
        ("\"1A\"", "\"7A\"", "6: `labs` in [edition] lacks 7"),
        ("\"1A\"", "\"first\"", "6: a part needs a `name`"),
        ("\"2A\"", "\"2Z\"", "6: `same_as` is \"2Z\", which is not a part"),
        ("\"2A\"", "\"2A\"\nbinary = \"a\"", "6: `same_as` allows only"),
        ("same_as = \"2A\"", "", "6: missing field `title`"),
        ("same_as", "same", "8: unknown field `same`"),
        ("re_election_2a", "rejoin_2b", "6: `renamed` has rejoin_2b"),
        ("again_1a", "hunt_1a", "6: there is already a test hunt_1a"),
        ("again_1a", "it again", "6: \"it again\" is not a name for a test"),
        ("renamed", "[[part]]\nname = \"1B\"\nsame_as = \"2A\"\n#", "9: 1A is already the same"),
        ("renamed", "[[part]]\nname = \"1A\"\nsame_as = \"2B\"\n#", "9: there is already a part"),
        ("renamed", "[[part]]\nname = \"1B\"\nsame_as = \"2C\"\n#", "9: 2C builds on 2B"),
        ("renamed", "[[part]]\nname = \"1B\"\nsame_as = \"3R\"\n#", "9: `crates` in [edition]"),
    ] {
        let error = third(&THIRD.replace(right, wrong)).expect_err(wrong);
        assert!(
            error.message.starts_with(&format!("editions/third/course.toml:{expected}")),
            "{error}"
        );
    }
}

#[test]
fn a_table_without_an_outline_is_one_of_2023() {
    let table = root::read(MAIN_TABLE).unwrap();
    let parts = table[table.find("\n[[part]]").unwrap()..].replace("\nscenarios =", "\n#");
    let tree = tempfile::tempdir().unwrap();
    fs::create_dir(tree.path().join("tests")).unwrap();
    fs::write(tree.path().join(MAIN_TABLE), parts).unwrap();
    let earlier = Edition::all(tree.path()).unwrap().remove(0);
    assert_eq!((earlier.name(), earlier.outline.crates.len()), ("2023", 5));
    let persistence = earlier.course.part(&PartKey::PERSISTENCE).unwrap();
    use crate::Feature::{Commands, Crashes, RawCommands};
    assert_eq!(persistence.scenarios.as_ref().unwrap(), &[Commands, RawCommands, Crashes]);
}

#[test]
fn a_change_of_the_main_table_need_not_fit_the_others() {
    let table = root::read(MAIN_TABLE).unwrap().replace("restart_3r", "a_3r").replace("5A", "5Z");
    let tree = tempfile::tempdir().unwrap();
    fs::create_dir(tree.path().join("tests")).unwrap();
    fs::write(tree.path().join(MAIN_TABLE), table).unwrap();
    symlink(root().join(FOLDER), tree.path().join(FOLDER)).unwrap();
    assert!(Edition::all(tree.path()).is_err());
    let valid = Edition::valid_rows_of_all(tree.path()).unwrap();
    assert!(valid.iter().any(|other| other.course.test("restart_submit_4a").is_some()));
}

#[test]
fn a_scenario_of_the_main_edition_keeps_its_meaning() {
    let edition = of_2026();
    for (ours, theirs) in [("2B", "3B"), ("2a", "3A"), ("3a", "2023/3A")] {
        let text = format!("raftlab scenario 1\npart {ours}\n");
        let adopted = edition.adopt_scenario(&root().join("scenarios/a.txt"), text.into());
        assert_eq!(
            adopted,
            format!("raftlab scenario 1, edition 2026\npart {theirs}\n").as_bytes()
        );
    }
}

#[test]
fn a_test_is_found_without_the_other_tests() {
    for whole in Edition::all(root()).unwrap() {
        for part in &whole.course.parts {
            let source = Path::new("tests").join(&part.package).join("tests/a.rs");
            for test in [&part.tests[0], part.tests.last().unwrap()] {
                let alone =
                    read::edition(root(), &whole.folder, Scope::Test(&test.function)).unwrap();
                let (its_part, found) = alone.test_in(&source, &test.function).unwrap();
                assert_eq!(
                    (&its_part.name, format!("{found:?}")),
                    (&part.name, format!("{test:?}"))
                );
                assert!(alone.course.tests().count() < 20);
            }
        }
    }
}

#[test]
fn under_plain_cargo_the_package_decides_between_equal_functions() {
    let edition_of = |package: &str, function| {
        Some(Edition::with_test(package.as_ref(), function).unwrap()?.outline.name)
    };
    assert_eq!(edition_of("raft-tests", "hunt_2a").unwrap(), "2023");
    assert_eq!(edition_of("kvsrv1-tests", "hunt_2a").unwrap(), "2026");
    assert_eq!(edition_of("rsm-tests", "basic_3r").unwrap(), "2026");
    assert_eq!(edition_of("rsm-tests", "hunt_2a"), None);
}

#[test]
fn each_edition_has_its_points_and_explains_each_test_in_both_languages() {
    for edition in Edition::all(root()).unwrap() {
        for part in edition.course.parts.iter().filter(|part| !part.is_beyond()) {
            assert!([0, 100].contains(&part.points()), "{}", part.name);
            assert!(edition.outline.labs.contains_key(part.lab()), "`labs` lacks {}", part.lab());
            let student = part.student_crate();
            assert!(
                edition.outline.crate_names().any(|it| it == student),
                "`crates` lacks {student}"
            );
            for folder in ["docs", "docs/zh"] {
                let page = edition.read_page(&edition.page_of(part, folder).unwrap()).unwrap();
                let names: BTreeSet<&str> = page.split('`').collect();
                for test in &part.tests {
                    let advice = format!("add a row to the page of {} in {folder}", part.name);
                    assert!(names.contains(&*test.name), "{}: {advice}", test.name);
                }
            }
        }
    }
}

#[test]
fn only_whole_names_are_translated_and_each_only_once() {
    let names = of_2026().names;
    for (ours, theirs) in [
        ("2A, 在2D里, 3R, 5A", "3A, 在3D里, 4A, 6A"),
        ("rejoin_2b restart_3r basic_3r", "rejoin_3b restart_replay_4a basic_4a"),
        ("2d-snapshots.md#beyond-2d", "3d-snapshots.md#beyond-3d"),
        ("Lab\n2, Labs 2, 3 and 5: make sim-2", "Lab\n3, Labs 3, 4 and 6: make sim-3"),
        ("3A in Lab 4", "2023/3A in Lab 2023/4"),
    ] {
        assert_eq!(names.translate(ours), theirs);
    }
    let others = "getContext(\"2d\") 0x2D 12D 2Dx 0x1_2d Lab 20 latest-2 step_2 2 and 3";
    assert_eq!(names.translate(others), others);
}

#[test]
fn each_edition_gets_its_passages() {
    let editions = [edition(), &of_2026()];
    for (page, expected) in [
        ("a\n<!-- only 4B -->\n4B\n<!-- end -->\n2A\n", ["a\n4B\n2A\n", "a\n3A\n"]),
        ("a\n<!-- only 2026\n2A: b\n-->\nc", ["a\nc", "a\n2A: b\nc"]),
        ("a<!-- not 2026 --> b<!-- end --><!-- only 2026: , c-->.", ["a b.", "a, c."]),
        ("| a <!-- row only 3A --> |\r\n| b |", ["| a |\r\n| b |", "| b |"]),
        ("<!-- first part -->2A<!-- end --> 2A", ["2A 2A", "2A 3A"]),
        ("<!-- only 4B -->a<!-- only 2A -->b<!-- end -->c<!-- end -->", ["abc", ""]),
        ("<!-- only 3A or 2026: a--><!-- not 3A or 4B: b-->", ["a", "ab"]),
        ("<!-- hints -->\n", ["<!-- hints -->\n"; 2]),
    ] {
        for (edition, text) in editions.iter().zip(expected) {
            let whole = Rendered { text: text.into(), missing: Vec::new() };
            assert_eq!(edition.render("a.md", page), Ok(whole), "{page}");
        }
    }
}

#[test]
fn an_error_in_a_page_names_the_file_and_the_line() {
    let edition = of_2026();
    for (line, expected) in [
        ("<!-- only 2023 -->", "this block lacks"),
        ("<!-- end -->", "no block is open"),
        ("<!-- only 2026\na\n<!-- hints -->", "this comment lacks"),
        ("<!-- only 2062 -->", "2062 is neither"),
        ("<!-- only 9Z -->", "9Z is neither"),
        ("<!-- only -->", "expected `only` or `not`, and"),
        ("<!-- olny 2026: a-->", "expected `only` or `not`, but"),
        ("`speed_3a`", "speed_3a has no counterpart"),
    ] {
        let rendered = edition.render("a.md", &format!("# 标题\n{line}\n"));
        let error = rendered.map_or_else(|error| error.message, |page| page.missing.concat());
        assert!(error.starts_with(&format!("a.md:2: {expected}")), "{error}");
    }
}

const PIECES: &str = "<!--|-->|<!-- end -->|<!-- only 2A -->|<!-- row only 4B -->|<!-- only 2026|\
    \n| |:|2A|4B|_2a|Lab|2|é|-|\"|[[part]]";

fn piece() -> impl Strategy<Value = &'static str> {
    prop::sample::select(PIECES.split('|').collect::<Vec<_>>())
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(100)
    })]

    #[test]
    fn any_page_is_rendered_or_refused(pieces in prop::collection::vec(piece(), 40)) {
        let edition = of_2026();
        for page in pieces.windows(5) {
            let error = edition.render("a.md", &page.concat()).err();
            prop_assert!(error.is_none_or(|error| error.message.starts_with("a.md:")));
        }
    }

    #[test]
    fn any_table_is_read_or_refused(piece in piece(), at in 0..THIRD.len()) {
        let table = [&THIRD[..at], piece, &THIRD[at + 1..]].concat();
        prop_assert!(third(&table).err().is_none_or(|it| it.message.starts_with("editions/")));
    }
}
