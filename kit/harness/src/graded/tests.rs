//! A graded test must be in the course's table, and prints the command that runs it again.

use super::{graded, variables_of};
use crate::{Figures, Work};
use course::Mode;
use labrt::time::Duration;

#[test]
#[should_panic(expected = "is not a test of the course: list it in course.toml, and call graded")]
fn a_function_that_the_course_does_not_list_is_refused() {
    let work = Work::Service { operations: 0 };
    graded(move || Figures { duration: Duration::ZERO, servers: 0, rpcs: 0, work });
}

#[test]
fn what_to_set_again_is_mode_and_seed() {
    let settings_of = |mode, seed| labos::shell::with_variables(&variables_of(mode, seed), "");
    assert_eq!(settings_of(Mode::Os, 417), "MODE=os LAB_SEED=417 ");
    assert_eq!(settings_of(Mode::Sim, 417), "MODE=sim LAB_SEED=417 ");
}
