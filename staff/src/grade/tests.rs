//! Arguments that are refused before anything is compiled, and the script for Gradescope.

mod classes;
mod terms;

use super::spreadsheet::Table;
use super::{Arguments, grade};
use crate::sample::Folder;
use course::{Course, Exit};
use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn a_mistyped_path_is_an_error_of_the_command() {
    let (paths, parts) = (vec!["../no such student".into()], vec![String::from("2A")]);
    let arguments = Arguments { paths, parts, out: Some("unused".into()), ..Arguments::default() };
    let problem = grade(&Course::load(), &arguments).expect_err("no submissions");
    assert_eq!(problem.exit, Exit::Usage);
    assert!(problem.message.starts_with("../no such student: "), "{problem}");
}

#[test]
fn the_script_for_gradescope_passes_on_only_a_result_of_this_submission() {
    let script = fs::read_to_string(course::root().join("staff/gradescope/run_autograder"));
    let script = script.expect("readable").replace("/autograder/", "\"$TOP\"/");
    let graded =
        r#"mkdir "$TOP"/grades/submission; echo 7 > "$TOP"/grades/submission/results.json"#;
    for (make, result) in [(graded, Some("7\n")), ("false", None)] {
        let folder = Folder::with(&["results/results.json", "grades/submission/results.json"]);
        let mut bash = Command::new("bash");
        bash.args(["-c", &format!("make() {{ {make}; }}\n{script}")]).env("TOP", folder.at(""));
        assert_eq!(bash.output().expect("bash starts").status.success(), result.is_some());
        assert_eq!(fs::read_to_string(folder.at("results/results.json")).ok().as_deref(), result);
    }
}

/// Writes each cell of a gradebook into a service's table. The first two columns identify a row.
fn import(gradebook: &Path, service: &mut Table) {
    let file = Table::read(gradebook).expect("a table");
    for row in &file.rows {
        let own = service.rows.iter_mut().find(|own| own[..2] == row[..2]).expect("a known row");
        for (heading, cell) in file.headings.iter().zip(row) {
            let column = service.headings.iter().position(|own| own == heading);
            own[column.expect("a known column")].clone_from(cell);
        }
    }
}
