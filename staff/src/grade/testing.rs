//! Tests the submissions. [`grader`] decides which of them need a test, and [`tester`] compiles
//! each one in a clean handout and runs the tests there.

mod compile_errors;
mod compiler_output;
pub mod evidence;
mod forbidden_code;
pub mod grader;
pub mod limits;
mod machine_paths;
pub mod profile;
pub mod records;
pub mod restricted_handout;
pub mod tester;
