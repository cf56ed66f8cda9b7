//! Arguments that are refused before anything is compiled, and the script for Gradescope.

mod classes;
mod terms;

use super::{Arguments, grade};
use crate::sample::Folder;
use course::Course;
use handout::problem::Problem;
use serde_json::Value;
use std::fs;
use std::process::Command;

#[test]
fn a_mistyped_path_is_an_error_of_the_command() {
    let (paths, parts) = (vec!["../no such student".into()], vec![String::from("2A")]);
    let arguments = Arguments { paths, parts, ..Arguments::default() };
    let problem = grade(&Course::load(), &arguments).expect_err("no submissions");
    assert!(matches!(problem, Problem::Usage(why) if why.starts_with("../no such student: ")));
}

#[test]
fn the_script_for_gradescope_always_leaves_a_result() {
    let page = fs::read_to_string(course::root().join("docs/grading.md")).expect("readable");
    let script = page.split("```").find(|it| it.contains("DIRS=/autograder/submission"));
    let script = script.and_then(|it| it.strip_prefix("bash")).expect("the page has the script");
    let script = script.replace("/tmp/grades", "\"$TOP\"/out").replace("/autograder", "\"$TOP\"");
    let graded = r#"mkdir "$TOP"/out/submission
        echo '{"score": 7}' > "$TOP"/out/submission/results.json"#;
    for (make, score) in [(graded, 7), ("false", 0)] {
        let folder =
            Folder::with(&["source/raftlab/a", "results/a", "out/submission/results.json"]);
        let mut bash = Command::new("bash");
        bash.args(["-c", &format!("make() {{ {make}; }}\n{script}")]).env("TOP", folder.at(""));
        assert!(bash.output().expect("bash starts").status.success());
        let result = fs::read(folder.at("results/results.json")).expect("there is a result");
        assert_eq!(serde_json::from_slice::<Value>(&result).expect("JSON")["score"], score);
    }
}
