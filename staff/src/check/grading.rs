//! Grading.

use super::Check;
use crate::problem::Problem;

pub fn small_class(_: &Check) -> Result<(), Problem> {
    todo!()
}
