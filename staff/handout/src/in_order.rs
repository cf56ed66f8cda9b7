//! Adds the package that plain `cargo test` and `cargo nextest run` test first. Both go through the
//! test programs by name, and stop at the first failure. This package has the graded tests'
//! programs under names in the order of the course, so they reach every part that is written.

use super::manifests::{NO_WARNINGS, edit};
use super::tree::Tree;
use course::{Part, Result, edition};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;

/// Cargo takes packages by name too, and this one precedes the students' crates.
pub(crate) const PACKAGE: &str = "in-order";
pub(crate) const FOLDER: &str = "tests/in-order";

pub(crate) fn add_package(tree: &mut Tree) -> Result<()> {
    let dependencies = RefCell::new(BTreeMap::new());
    let mut sources = Vec::new();
    let mut programs = String::new();
    for part in parts_in_order() {
        let Part { package, .. } = part;
        let binary = edition().binary_in_handout(part);
        let manifest = tree.get(&Path::new("tests").join(package).join("Cargo.toml"));
        let source = source_of(tree, package, &binary).filter(|it| !sources.contains(it));
        let Some((manifest, source)) = manifest.zip(source) else { continue };
        let number = sources.len() + 1;
        programs +=
            &format!("\n[[test]]\nname = \"{number:02}_{binary}\"\npath = \"../{source}\"\n");
        sources.push(source);
        let own = format!("{package} = {{ path = \"../{package}\" }}");
        dependencies.borrow_mut().insert(package.clone(), own);
        edit(&String::from_utf8_lossy(manifest), |entry| {
            if let ["dependencies", name] = entry.path {
                dependencies.borrow_mut().insert(name.to_string(), entry.source.to_owned());
            }
            None
        })?;
    }
    let dependencies = Vec::from_iter(dependencies.into_inner().into_values()).join("\n");
    let manifest = format!(
        "# The graded tests in the order of the course, for plain `cargo test`.\n\n[package]\n\
         name = \"{PACKAGE}\"\nversion.workspace = true\nedition.workspace = true\n\
         publish.workspace = true\n\n{NO_WARNINGS}\n\n\
         [dev-dependencies]\n{dependencies}\n{programs}"
    );
    tree.insert(Path::new(FOLDER).join("Cargo.toml"), manifest.into());
    Ok(())
}

/// Returns each graded part, followed by its tests beyond the course. An optional crate is left
/// out, because most learners never begin it.
fn parts_in_order() -> Vec<&'static Part> {
    let course = &edition().course;
    let is_usual = |part: &&Part| !course.is_optional_crate(part.student_crate());
    let mut parts = Vec::from_iter(course.parts.iter().filter(is_usual));
    let place = |name: &str| course.parts.iter().position(|part| part.name == name);
    parts.sort_by_key(|part| (place(part.in_course()), part.is_beyond()));
    parts
}

/// Returns the main file of a test program, from the folder `tests`.
fn source_of(tree: &Tree, package: &str, binary: &str) -> Option<String> {
    let files = [".rs", "/main.rs"].map(|end| format!("{package}/tests/{binary}{end}"));
    files.into_iter().find(|file| tree.contains_key(&Path::new("tests").join(file)))
}

#[test]
fn each_part_precedes_its_tests_beyond_the_course_and_the_later_parts() {
    let mut programs = Vec::from_iter(parts_in_order().iter().map(|part| part.binary.as_str()));
    programs.dedup();
    let place = |program| programs.iter().position(|it| *it == program).expect(program);
    let order = ["part_2a", "beyond_2a", "part_2b", "part_3r", "part_3a", "part_4b", "part_5a"];
    assert!(order.map(place).is_sorted(), "{programs:?}");
    let through = crate::through::Through::nothing(&course::Course::load());
    let handout = super::tree::tree(&crate::files::root(), &through);
    let handout = handout.expect("the handout can be made");
    let manifest = String::from_utf8_lossy(&handout[&Path::new(FOLDER).join("Cargo.toml")]);
    assert!(programs.iter().all(|program| manifest.contains(&format!("_{program}\""))));
    assert!(course::student_crates().iter().all(|name| PACKAGE < *name));
}
