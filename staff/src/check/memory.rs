//! Step.

use super::Check;
use crate::problem::Problem;

pub fn under_valgrind(_: &Check) -> Result<(), Problem> {
    todo!()
}
