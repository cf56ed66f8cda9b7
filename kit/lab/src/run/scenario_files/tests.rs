//! Folders of scenarios as people save them.

use super::*;

const TEXT: &str = "raftlab scenario 1\npart 2B\nstart 3 servers\nelect A\n";

/// Saves the files in the folder of scenarios. Returns the course with them, and the invalid ones.
fn load(files: &[(&str, &str)]) -> (Course, Vec<InvalidFile>) {
    let tree = tempfile::tempdir().unwrap();
    let tree = tree.path();
    for (name, text) in files {
        let file = tree.join(FOLDER).join(name);
        fs::create_dir_all(file.parent().expect("a file's path")).expect("writable");
        fs::write(file, text).expect("writable");
    }
    std::os::unix::fs::symlink(".", tree.join(FOLDER).join("circle")).expect("writable");
    let mut course = Course::load();
    let invalid = add_to(&mut course, tree);
    (course, invalid)
}

fn names(course: &Course) -> Vec<&str> {
    course.parts_named("scenarios-2B")[0].tests.iter().map(|test| &*test.name).collect()
}

#[test]
fn an_invalid_file_has_its_line_and_cause() {
    let changed = |old, new| TEXT.replace(old, new);
    let pasted = "scenario of part 2B\n1 start 3 servers\n2 elcet A\n";
    let cases = [
        ("a-typo.txt", changed("elect", "elcet"), "4: no action begins with `elcet`"),
        ("b-role.txt", changed("A\n", "F\n"), "4: no server plays F"),
        ("c-version.txt", changed(" 1", " 3"), "1: this kit reads version"),
        ("d/step.txt", changed("elect", "crash"), "4: part 2B cannot play"),
        ("e-no-extension", changed("elect", "elcet"), "4: no action begins with `elcet`"),
        ("f-no-extension", changed("raftlab", "ratflab"), "1: a scenario must begin"),
        ("g-empty.txt", String::new(), "1: a scenario must begin"),
        ("h name.txt", TEXT.into(), " \"h name\" is not a valid name"),
        ("i.md", TEXT.into(), " the name of a scenario must end with .txt"),
        ("j-pasted.txt", pasted.into(), "3: no action begins with `elcet`"),
        ("rejoin_2b.txt", TEXT.into(), " the kit uses the name"),
    ];
    let files: Vec<(&str, &str)> = cases.iter().map(|(name, text, _)| (*name, &**text)).collect();
    let (_, invalid) = load(&files);
    assert_eq!(invalid.len(), cases.len());
    for (file, (name, text, problem)) in invalid.iter().zip(cases) {
        assert!(file.problem.contains(&format!("{name}:{problem}")), "{file:?}");
        assert_eq!(file.part, (!text.is_empty()).then_some("2B"), "{file:?}");
    }
}

#[test]
fn every_scenario_is_played_and_other_files_are_ignored() {
    let played = ["2B/deep/a.txt", "2B/late.txt", "3C.txt", "b.TXT", "c", "d.txt.txt", "late.txt"];
    let ignored = [".#editor.txt", ".git/e.txt", "late.txt~", "late.txt.orig", "late.bak"];
    let mut files: Vec<_> = played.iter().chain(&ignored).map(|name| (*name, TEXT)).collect();
    files.extend([("迟到.txt", TEXT), ("README.md", "# Mine\npart 2B is hard")]);
    let (course, invalid) = load(&files);
    assert!(invalid.is_empty(), "{invalid:?}");
    assert_eq!(names(&course), ["a", "2B-late", "scenario-3C", "b", "c", "d", "late", "迟到"]);
}

#[test]
fn no_scenario_hides_a_part() {
    let files = [("3C.txt", TEXT), ("3D-bug.txt", TEXT), ("PartA.txt", TEXT)];
    let (course, _) = load(&files);
    let mut words = ["3C", "3D", "PartA", "3D-bug"].map(String::from);
    crate::cli::other_names::translate(&course, words.iter_mut().collect()).expect("all are known");
    assert_eq!(words, ["2C", "2D", "2A", "3D-bug"]);
    for name in ["3C", "4c", "PartB", "A", "hunt-3C"] {
        assert_eq!(
            check_name(&course, name),
            Err(Error::usage(format!("the kit uses the name {name} itself")))
        );
    }
}

#[test]
fn a_scenario_knows_the_same_names_of_parts_as_the_commands() {
    let letters = || ('A'..='E').map(String::from);
    let numbered = (2..=5).flat_map(|lab| letters().map(move |letter| format!("{lab}{letter}")));
    for name in numbered.chain(letters()).flat_map(|name| [format!("Part{name}"), name]) {
        let ours = scenario::edition().part(name.trim_start_matches("Part")).map(|part| part.name);
        let read = scenario::edition().part_named_in(format!("part {name}").as_bytes());
        assert_eq!(read.map(|part| part.name), ours.or(our_part(&name)), "{name}");
    }
}

#[test]
fn the_guide_lists_every_step() {
    for page in ["docs/scenario-files.md", "docs/zh/scenario-files.md"] {
        let text = fs::read_to_string(course::root().join(page)).expect("readable");
        for step in scenario::Step::TEMPLATES {
            assert!(text.contains(&format!("| `{step}` |")), "{page} lacks `{step}`");
        }
    }
}
