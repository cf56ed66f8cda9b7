//! Types every Git command of the pages and of the kit's messages into real repositories, and
//! checks the outcome. A command that no case types is a failure, so a new command needs a case.

#![forbid(unsafe_code)]

mod bench;
mod clone;
mod experiments;
mod own_threads;
mod pages;
mod releases;
mod shell;

use bench::Bench;
use checks::tree::assert_tidy;
use std::panic::{self, AssertUnwindSafe};

/// The cases share one test, because only all of them together type every command.
#[test]
fn every_git_command_is_typed_and_loses_no_work() {
    let bench = Bench::new();
    let cases = [experiments::CASES, own_threads::CASES, releases::CASES, clone::CASES].concat();
    let passes =
        |case: &&fn(&Bench)| panic::catch_unwind(AssertUnwindSafe(|| case(&bench))).is_ok();
    let passed = cases.iter().filter(passes).count();
    assert_eq!(passed, cases.len(), "not all cases have passed (see above)");
    assert_tidy(bench.pages.untyped());
}
