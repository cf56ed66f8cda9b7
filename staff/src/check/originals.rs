//! Step.

use super::Check;
use crate::problem::Problem;

pub fn their_tests(_: &Check) -> Result<(), Problem> {
    todo!()
}
