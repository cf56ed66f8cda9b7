//! Checks `course.toml`: points, names, titles.

use super::*;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

#[test]
fn the_points_of_every_part_of_the_course_add_up_to_100() {
    for part in Course::load().parts.iter().filter(|part| !part.is_beyond()) {
        // The course has no part 3R, whose subject earns points in 3A and 3B, and no part 5A.
        let points = if ["3R", "5A"].contains(&&*part.name) { 0 } else { 100 };
        assert_eq!(part.points(), points, "points of part {}", part.name);
    }
}

#[test]
fn every_test_has_its_own_name_that_ends_with_its_part_and_scheduling_points() {
    let course = Course::load();
    let names: BTreeSet<&str> = course.tests().map(|(_, test)| test.name.as_str()).collect();
    assert_eq!(names.len(), course.tests().count());
    for (part, test) in course.tests() {
        assert!(test.scheduling_points > 0, "{}", test.name);
        let ending = format!("_{}", part.name.to_lowercase().replace('-', "_"));
        assert!(
            format!("_{}", test.name).ends_with(&ending),
            "the name {} does not end with its part {}",
            test.name,
            part.name
        );
    }
}

#[test]
fn the_tables_list_every_test_and_each_is_graded() {
    let editions = Edition::all(crate::root()).unwrap();
    let mut programs: BTreeMap<PathBuf, BTreeSet<&str>> = BTreeMap::new();
    for (part, test) in editions.iter().flat_map(|edition| edition.course.tests()) {
        let folder = crate::root().join("tests").join(&part.package).join("tests");
        programs.entry(folder.join(&part.binary)).or_default().insert(&test.function);
    }
    for (program, functions) in &programs {
        let source = fs::read_to_string(program.with_extension("rs"));
        let source = source.or_else(|_| fs::read_to_string(program.join("main.rs"))).unwrap();
        for function in functions {
            let (_, rest) =
                source.split_once(&format!("#[test]\nfn {function}()")).expect(function);
            let (body, _) = rest.split_once("\n}").unwrap();
            assert!(body.contains("\n    graded("), "{function} must call graded(..)");
        }
        assert_eq!(source.matches("#[test]\n").count(), functions.len(), "{program:?}");
        for file in fs::read_dir(program.with_file_name("")).unwrap().flatten() {
            let is_listed = programs.contains_key(&file.path().with_extension(""));
            let is_of_kit = file.file_name().to_string_lossy().starts_with("failing");
            assert!(is_listed || is_of_kit, "no table lists {file:?}");
        }
    }
}

#[test]
fn parts_are_found_by_name_in_either_case_and_by_lab() {
    let course = Course::load();
    let names = |wanted| -> Vec<String> {
        course.parts_named(wanted).iter().map(|part| part.name.clone()).collect()
    };
    assert_eq!(names("2b"), ["2B"]);
    assert_eq!(names("2"), ["2A", "2B", "2C", "2D"]);
    assert_eq!(names("3"), ["3R", "3A", "3B"]);
    assert_eq!(names("Beyond-2b"), ["beyond-2B"]);
    let beyond = ["beyond-2A", "beyond-2B", "beyond-2C", "beyond-2D"];
    assert_eq!(names("beyond-2"), beyond);
    assert_eq!(names("2X"), beyond);
    assert_eq!(names("beyond-3"), ["beyond-3A", "beyond-3B"]);
    for unknown in ["9Z", "", "beyond", "beyond-", "beyond-9"] {
        assert!(names(unknown).is_empty(), "{unknown:?}");
    }
    let labs = ["2", "3", "4", "5"];
    let parts = ["2A", "2B", "2C", "2D", "3R", "3A", "3B", "4A", "4B", "5A"];
    let beyond_labs = ["beyond-2", "beyond-3", "beyond-4"];
    let beyond_later = ["beyond-3A", "beyond-3B", "beyond-4A", "beyond-4B"];
    let in_course = [&["1"][..], &labs, &["1A"], &parts].concat();
    let all = [&in_course[..], &["beyond-1"], &beyond_labs, &["beyond-1A"], &beyond, &beyond_later]
        .concat();
    let (hunts, others): (Vec<_>, Vec<_>) =
        course.part_names().into_iter().partition(|name| name.starts_with("hunt-"));
    assert_eq!(others, all);
    assert!(hunts.iter().map(|name| &name["hunt-".len()..]).eq(labs.into_iter().chain(parts)));
}

#[test]
fn every_graded_part_is_taken_further_and_nothing_beyond_the_course_counts() {
    let course = Course::load();
    for part in course.parts.iter().filter(|part| part.points() > 0) {
        let beyond = course.beyond(part).map(|beyond| beyond.name.clone());
        assert_eq!(beyond, Some(format!("beyond-{}", part.name)));
    }
    for part in course.parts.iter().filter(|part| part.is_beyond()) {
        assert_eq!((part.points(), part.lab()), (0, &part.in_course()[..1]));
        assert!(course.beyond(part).is_none());
    }
}

#[test]
fn the_hunt_of_each_part_plays_its_scenario_files() {
    let mut course = Course::load();
    for part in Course::load().parts.iter().filter(|part| part.scenarios.is_some()) {
        course.add_scenarios(&part.name, vec![(String::from("late"), PathBuf::from("late.txt"))]);
        let (hunt, kept) = (course.hunt(part).unwrap(), course.scenarios(part).unwrap());
        assert_eq!(kept.tests[0].function, hunt.tests[0].name);
        assert_eq!((kept.points(), kept.in_course(), kept.is_hunt()), (0, &*part.name, false));
    }
}

#[test]
fn only_mapreduce_is_on_request() {
    for Edition { course, outline, .. } in Edition::all(crate::root()).unwrap() {
        let optional = course.parts.iter().filter(|part| part.on_request);
        assert!(optional.map(|part| &part.name).eq(["1A", "beyond-1A"]));
        assert!(outline.crate_names().filter(|name| course.is_optional_crate(name)).eq(["mr"]));
        assert_eq!(course.first_part().name, "2A");
    }
}

#[test]
fn the_title_reads_as_its_lab_has_it() {
    let course = Course::load();
    let title = |name| course.test(name).map(|(part, test)| part.full_title(test)).unwrap();
    assert_eq!(title("initial_election_2a"), "Test (2A): initial election");
    assert!(course.test("initial_election").is_none());
    assert_eq!(title("basic_3a"), "Test: one client (3A)");
    let longest = title("snapshot_unreliable_recover_concurrent_partition_linearizable_3b");
    let conditions = "unreliable net, restarts, partitions, snapshots, random keys, many clients";
    assert_eq!(longest, format!("Test: {conditions} (3B)"));
    for part in &course.parts {
        let fills_in = |piece| part.heading.matches(piece).count() == 1;
        assert!(fills_in("{part}") && fills_in("{title}"), "{}: {}", part.name, part.heading);
    }
}

#[test]
fn a_test_has_one_line_unless_the_table_says_otherwise() {
    let course = Course::load();
    for (part, test) in course.tests() {
        let Titles { test: title, lines } = part.titles(test);
        match test.name.as_str() {
            "one_partition_3a" => assert_eq!(
                lines,
                [
                    "Test: progress in majority (3A)",
                    "Test: no progress in minority (3A)",
                    "Test: completion after heal (3A)"
                ]
            ),
            _ if test.lines.is_empty() => assert_eq!(lines, [title]),
            _ => assert_eq!(lines.len(), test.lines.len()),
        }
    }
}

/// The conditions that the course's general scenario of Lab 3 combines, in the order of its titles.
const CONDITIONS: [&str; 7] = [
    "unreliable net",
    "restarts",
    "partitions",
    "snapshots",
    "random keys",
    "many clients",
    "one client",
];

#[test]
fn conditions_stand_in_titles_in_the_courses_order() {
    let course = Course::load();
    let clients = |test: &Test| test.title.ends_with("client") || test.title.ends_with("clients");
    let general = course.tests().filter(|(part, test)| !part.is_beyond() && clients(test));
    let mut count = 0;
    for (part, test) in general {
        let place = |piece| CONDITIONS.iter().position(|known| *known == piece);
        let places: Option<Vec<usize>> = test.title.split(", ").map(place).collect();
        let places = places.unwrap_or_else(|| panic!("{}: unknown condition", test.title));
        assert!(places.is_sorted_by(|one, next| one < next), "{}", test.title);
        let snapshots = test.title.contains("snapshots");
        assert_eq!(snapshots, part.name == "3B", "{}", test.name);
        count += 1;
    }
    assert!(count > 0, "no title names its conditions");
}
