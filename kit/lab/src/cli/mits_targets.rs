//! MIT's own targets, as in `make RUN="-run Basic" raft1`.

use course::{Course, Error, MAKE, Outline, Result, edition};

/// Returns the words that select the target's tests, or those among them that fit a pattern.
pub(crate) fn tests_of(target: &str, pattern: Option<String>) -> Result<Vec<String>> {
    let parts = edition().outline.targets.get(target).expect("the edition has this target");
    if let Some(lab) = parts.strip_prefix(Outline::LEFT_OUT) {
        return Err(Error::usage(format!(
            "this course leaves out {lab}; {MAKE} list shows its parts"
        )));
    }
    let parts: Vec<&str> = parts.split_whitespace().collect();
    match pattern {
        None => Ok(parts.into_iter().map(String::from).collect()),
        Some(pattern) => tests_to_run(&edition().course, &parts, &pattern),
    }
}

/// Selects among these parts as MIT's `RUN="-run 3A|Basic"` does: by pieces of the names in Go.
fn tests_to_run(course: &Course, parts: &[&str], pattern: &str) -> Result<Vec<String>> {
    let pieces = || pattern.split('|').map(|piece| piece.trim_matches(['^', '$']));
    let is_selected = |test: &course::Test| pieces().any(|piece| test.name_in_go().contains(piece));
    let tests = parts.iter().flat_map(|name| course.parts_named(name)).flat_map(|part| &part.tests);
    let selected = tests.filter(|test| is_selected(test));
    let names: Vec<String> = selected.map(|test| test.name.clone()).collect();
    if pattern.contains(['.', '*', '+', '?', '(', '[', '\\']) {
        let advice = "give pieces of names, as in RUN=\"-run Basic|Rejoin\"";
        let problem = format!("RUN does not support patterns such as {pattern}: {advice}");
        if names.is_empty() {
            return Err(Error::usage(problem));
        }
        eprintln!("NOTICE: {problem}");
    }
    if names.is_empty() {
        let parts = parts.join(" ");
        return Err(Error::usage(format!(
            "no test of {parts} matches {pattern}; {MAKE} list shows the tests"
        )));
    }
    Ok(names)
}

#[test]
fn run_selects_tests_by_their_names_in_go() {
    let course = Course::load();
    let select = |run: &str| {
        let pattern: String = course::settings::RUN.row.read(run.as_ref()).ok()?;
        Some(tests_to_run(&course, &["2A", "2B"], &pattern).ok()?.join(" "))
    };
    assert_eq!(select("-run=^TestReElection2A$").unwrap(), "re_election_2a");
    assert_eq!(select("-run Initial|Rejoin").unwrap(), "initial_election_2a rejoin_2b");
    assert_eq!([select("-run Persist"), select("-race")], [None, None]);
}
