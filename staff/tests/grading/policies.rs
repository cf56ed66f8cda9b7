//! Which policy grades a class, its seeds, and the runs that a busy machine has disturbed.

use crate::{Office, notices};

const RECOMMENDED: &str = "--rules=recommended a b";

#[test]
fn a_bug_that_only_the_hunt_finds_costs_a_share_of_the_usual_points() {
    let office = Office::with(&[("a", ""), ("b", "hunt_2b=fail")]);
    office.grade_by_default("--part=2B a b", 0);
    assert_eq!(office.rows(), ["a,100,100,100,", "b,85,100,85,"]);
    let tested = office.read("tested");
    for kind in ["RUNS=1", "rejoin_2b", "_beyond_2b", "ALONE=off"] {
        assert!(tested.contains(kind), "{tested}");
    }
    assert!(office.read("out/b/grade.md").contains("(hunt-2B)"));
}

#[test]
fn each_part_has_secret_seeds_that_stay_the_same() {
    let office = Office::with(&[("a", ""), ("b", "rejoin_2b=fail")]);
    office.grade(&format!("--part=2B {RECOMMENDED}"), 0);
    let seed_of = |part: &str| {
        let seeds: toml::Table = office.read("out/.seeds.toml").parse().expect("TOML");
        seeds[part].as_integer().expect("a seed").to_string()
    };
    let seed = seed_of("2B");
    assert!(seed.len() <= 15, "every reader of JSON keeps {seed} exactly");
    let first_batch = format!("SEEDS={seed}..");
    assert_eq!(office.read("tested").matches(&first_batch).count(), 2 * 3);
    assert!(!office.files_of("b").contains(&seed[..7]));

    let builds = office.builds();
    office.grade(&format!("--part=2B {RECOMMENDED}"), 0);
    assert_eq!(office.builds(), builds, "nobody is tested again");
    office.grade(&format!("--part=2A {RECOMMENDED}"), 0);
    assert!(seed_of("2B") == seed && seed_of("2A") != seed);

    assert!(office.grade("--part=2B b", 64).contains("in 2B by RULES=recommended"));
    for damaged in ["2B = ", ""] {
        office.write("out/.seeds.toml", damaged);
        assert!(office.grade(&format!("--part=2B {RECOMMENDED}"), 64).contains(".seeds.toml"));
    }
    office.grade(&format!("--part=2B --force {RECOMMENDED}"), 0);
}

#[test]
fn a_key_of_the_seeds_must_be_a_part() {
    let office = Office::with(&[("a", "")]);
    for key in ["2", "2a", "hunt-2A"] {
        office.write("out/.seeds.toml", &format!("{key} = 1234567890"));
        assert!(office.grade_by_default("--part=2 a", 64).contains("is not the name of a part"));
    }
    assert!(office.grade("--rules=recommended a", 64).contains("needs the parts too"));
    assert!(office.grade_by_default("--part=hunt-2B a", 64).contains("name only 2B"));
}

#[test]
fn a_folder_keeps_its_policy_until_the_whole_class_gets_another() {
    let office = Office::with(&[("a", "hunt_2b=fail"), ("b", "hunt_2b=fail")]);
    office.grade("--part=2A a b", 0);
    for command in ["--part=2B a", "--part=2B b", "--part=2B a b --student=b --force"] {
        assert!(office.grade_by_default(command, 0).contains("uses RULES=mit"));
    }
    assert_eq!(office.column("2B"), ["100", "100"]);

    for command in [
        "--part=2B --rules=recommended a --force",
        "--part=2B --rules=recommended a b --student=a --force",
    ] {
        assert!(office.grade(command, 64).contains("b was graded in 2B by RULES=mit"));
    }
    office.grade(&format!("--part=2B {RECOMMENDED}"), 0);
    office.grade_by_default("--part=2B a --force", 0);
    assert_eq!(office.column("2B"), ["85", "85"]);
}

#[test]
fn a_forgotten_or_changed_file_of_rules_changes_no_grade() {
    let office = Office::with(&[("a", "hunt_2b=fail"), ("b", "")]);
    office.write("grade.toml", "parts = ['2B']\nruns = 1");
    office.grade("--rules=grade.toml a b", 0);
    for command in ["--part=2B a b --force", "--part=2C a b"] {
        assert!(office.grade_by_default(command, 64).contains("from a file of rules"));
    }
    office.write("grade.toml", "parts = ['2B']\nruns = 2");
    assert!(office.grade("--rules=grade.toml a", 64).contains("b was graded in 2B by other rules"));
    assert_eq!(office.column("2B"), ["100", "100"]);
}

#[test]
fn a_disturbed_run_decides_no_points() {
    let students =
        [("a", "rejoin_2b=busy"), ("b", "rejoin_2b=disturbed"), ("c", "rejoin_2b=twice")];
    let office = Office::with(&students);
    let said = office.grade("--part=2B a b c", 4);
    assert_eq!(office.column("2B"), ["100", "", "90"]);
    assert!(office.column("reason")[1].contains("the machine was busy when rejoin_2b ran"));
    let [notice] = notices(&said)[..] else { panic!("{said}") };
    assert!(notice.contains("3 runs were disturbed"), "{notice}");
    let page = office.read("out/c/grade.md");
    assert!(page.matches("second reason").count() == 2 && !page.contains("first reason"), "{page}");

    let before = office.read("tested").lines().count();
    office.grade("--part=2B a b c", 4);
    assert_eq!(office.read("tested").lines().count(), before + 1, "only b is tested again");
}
