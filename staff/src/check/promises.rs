//! Promises.

use super::Check;
use crate::problem::Problem;

pub fn old_programs(_: &Check) -> Result<(), Problem> {
    todo!()
}

pub fn api(_: &Check) -> Result<(), Problem> {
    todo!()
}
