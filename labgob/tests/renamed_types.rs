//! Reads values from kit 2026.2 whose types have been renamed. This test runs in its own process,
//! because the call affects the whole process.

#![forbid(unsafe_code)]

use labgob::{Problem, decode, encode};
use serde::{Deserialize, Serialize};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Command {
    Get(String),
    Append { key: String, value: String },
}

#[test]
fn a_program_may_read_them() {
    // The first four bytes are the hash of another name.
    let written = [0x31, 0x07, 0xd2, 0x5e, 1, 1, b'k', 1, b'v'];
    let error = decode::<Command>(&written).expect_err("the name is unknown");
    assert_eq!(error.problem, Problem::ForeignType);

    labgob::read_renamed_types();
    let command = Command::Append { key: "k".into(), value: "v".into() };
    assert_eq!(decode(&written), Ok(command));
    let error = decode::<Command>(&encode("text")).expect_err("today's values are checked");
    assert_eq!(error.problem, Problem::ForeignType);
}
