//! `staff zoo explain`: measures how well a report explains the failure of each planted bug.

mod corpus;
mod guilt;

use super::patch::Kind;
use super::run::{Specimen, ZooRunner};
use crate::cli::Arguments;
use crate::problem::Problem;

pub fn explain(runner: &ZooRunner, arguments: &Arguments) -> Result<String, Problem> {
    let mut specimens = runner.chosen(Kind::Bug, &arguments.names)?;
    specimens.retain(Specimen::is_on_first_base);
    for specimen in &specimens {
        let bug = corpus::kept_or_found(runner, specimen, arguments.kept);
        match bug {
            Ok(bug) => match bug.failure {
                Some(failure) => println!("{specimen}: {} {}", failure.test, failure.run.seed),
                None => println!("{specimen}: not found"),
            },
            Err(problem) => println!("{specimen}: ERROR {problem:?}"),
        }
    }
    Ok(format!("{} bugs", specimens.len()))
}
