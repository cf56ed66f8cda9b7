//! Tests the submissions. [`grader`] decides which of them need a test, and [`tester`] compiles
//! each one in a clean handout and runs the tests there.

mod compile_errors;
mod compiler_output;
pub(super) mod evidence;
mod forbidden_code;
pub(super) mod grader;
pub(crate) mod limits;
mod machine_paths;
pub(super) mod profile;
pub(super) mod records;
pub(super) mod restricted_handout;
pub(super) mod tester;
