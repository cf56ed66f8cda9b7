//! Step.

use super::Check;
use crate::problem::Problem;

pub fn items(_: &Check) -> Result<(), Problem> {
    todo!()
}
