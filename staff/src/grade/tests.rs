//! Arguments that are refused before anything is compiled.

use super::grade;
use crate::cli::Arguments;
use crate::problem::Problem;
use course::Course;

#[test]
fn a_mistyped_path_is_an_error_of_the_command() {
    let (paths, parts) = (vec!["../no such student".into()], vec![String::from("2A")]);
    let arguments = Arguments { paths, parts, ..Arguments::default() };
    let problem = grade(&Course::load(), &arguments).expect_err("no submissions");
    assert!(matches!(problem, Problem::Usage(why) if why.starts_with("../no such student: ")));
}
