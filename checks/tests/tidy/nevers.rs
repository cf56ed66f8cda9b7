//! The dependencies between packages that docs/ARCHITECTURE.md forbids, under "Layers".

use crate::workspace::{EDITIONS, Packages, packages, sample, student_crates};

/// Packages that may depend on these packages of ours, and on no others.
const ONLY: [(&str, &[&str]); 11] = [
    ("labos", &[]),
    ("labrt", &[]),
    ("labgob", &[]),
    ("trace", &[]),
    ("linear", &[]),
    ("course", &["labos"]),
    ("scenario", &["course"]),
    ("invariants", &["course", "trace-text", "trace"]),
    ("transitions", &["course", "trace-text", "trace"]),
    ("labdisk", &["labos", "labrt", "trace"]),
    ("labrpc", &["labgob", "labrt", "trace"]),
];

/// The packages that a student's crate may depend on, besides the students' crates below it.
const GIVEN: [&str; 5] = ["plain", "labgob", "labrpc", "labdisk", "labrt"];

/// Packages that must not depend on a student's crate, not even indirectly.
const WITHOUT_STUDENTS: [&str; 4] = ["clients", "harness", "hunt", "lab"];

#[test]
fn no_package_has_a_forbidden_dependency() {
    assert_eq!(forbidden(&packages()), [""; 0], "docs/ARCHITECTURE.md forbids these");
}

/// Returns the forbidden dependencies: `lab on course`.
fn forbidden(packages: &Packages) -> Vec<String> {
    let mut forbidden = Vec::new();
    for (name, dependencies) in packages {
        for (on, is_for_tests) in dependencies {
            let is_only = ONLY.iter().any(|(who, only)| who == name && !only.contains(&&**on));
            let reaches_students = student_crates().any(|student| reaches(packages, on, student));
            let is_reached = WITHOUT_STUDENTS.contains(&name.as_str()) && reaches_students
                || name == "lab" && reaches(packages, on, "labrt")
                || name == "staff" && !is_for_tests && reaches(packages, on, "explain");
            let is_above = on == "checks" || on == "staff" && name != "checks";
            if is_only || is_reached || is_above || !is_for_students(name, on) {
                forbidden.push(format!("{name} on {on}"));
            }
        }
    }
    forbidden
}

/// Whether a student's crate may depend on a package. Other packages may depend on any.
fn is_for_students(name: &str, on: &str) -> bool {
    let crates = EDITIONS.iter().flat_map(|edition| &edition.outline.crates);
    let mut rows = crates.filter(|student| student.name == name);
    let on = on.split_once('-').map_or(on, |(first, _)| first);
    GIVEN.contains(&on) || rows.all(|student| student.uses.iter().any(|used| used == on))
}

/// Whether `from` is the package `to`, or depends on it, directly or indirectly.
fn reaches(packages: &Packages, from: &str, to: &str) -> bool {
    let mut brought = packages.get(from).into_iter().flatten();
    from == to || brought.any(|(on, is_for_tests)| !is_for_tests && reaches(packages, on, to))
}

#[test]
fn each_forbidden_dependency_is_found() {
    for (name, on) in [
        ("labrt", "labgob"),
        ("invariants", "labrt"),
        ("labdisk", "labgob"),
        ("raft", "harness"),
        ("raft", "kvraft"),
        ("harness", "raft*"),
        ("lab", "labrt"),
        ("lab", "staff"),
        ("staff", "checks*"),
        ("staff", "explain"),
    ] {
        let expected = format!("{name} on {}", on.trim_end_matches('*'));
        assert_eq!(forbidden(&sample(&[(name, &[on])])), [expected]);
    }
    assert_eq!(forbidden(&sample(&[("checks", &["staff"]), ("staff", &["explain*"])])), [""; 0]);
    let by_way = sample(&[("lab", &["viewer"]), ("viewer", &["labrt"])]);
    assert_eq!(forbidden(&by_way), ["lab on viewer"]);
    let legal = sample(&[("lab", &["viewer"]), ("viewer", &["labrt*"])]);
    assert_eq!(forbidden(&legal), [""; 0]);
    assert_eq!(forbidden(&sample(&[("kvraft", &["raft", "plain-std", "labrt"])])), [""; 0]);
}
