//! What grading refuses in a solution, for grading itself and for the runner.
//!
//! Grading takes only the sources of the students' crates ([`is_source`]), refuses a `static` that
//! can change ([`statics`]), and leaves the rest to the compiler: it forbids `unsafe`, and replaces
//! some crates with smaller ones ([`RESTRICTED`]). [`check`] predicts all of this from the tokens
//! of the sources, without a second build. If the tokens do not show what a name refers to, it
//! reports nothing, so it may miss a path that a macro puts together.
//!
//! The runner reads a solution's files ([`library`]), [`items()`] and open tasks ([`tasks_in`]) in
//! the same way.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod declared;
mod files;
mod head;
mod imports;
mod items;
mod library;
mod mutable_types;
mod names;
mod originals;
mod scan;
mod solution;
mod statics;
mod tasks;
mod tokens;

pub use declared::Declared;
pub use files::{MAX_SOURCE_BYTES, MAX_SOURCE_FILES, is_source};
pub use head::Head;
pub use imports::{Import, imports};
pub use items::{Item, items};
pub use library::{Source, library};
pub use mutable_types::MutableTypes;
pub use names::{RESTRICTED, Restricted};
pub use originals::{Originals, hash};
pub use scan::Scope;
pub use solution::check;
pub use statics::{statics, with_proofs_for_statics};
pub use tasks::{Task, may_lead_to_task, tasks_in, with_lines_at_task, without_comments};
pub use tokens::{Unreadable, tokens};

use std::path::PathBuf;

/// Something that grading refuses or ignores.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// The path from the root of the tree.
    pub file: PathBuf,
    /// The line, from 1. `None` if the finding concerns the whole file.
    pub line: Option<usize>,
    pub problem: Problem,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Problem {
    /// A `static` that can change, which includes those of `thread_local!`.
    Static,
    Unsafe,
    /// A path that grading hides, such as `std::env`.
    Hidden(String),
    /// A crate that the original manifest lacks, and that the solution uses.
    AddedCrate(String),
    /// Such a crate, if at most the unit tests seem to use it.
    UnusedCrate(String),
    /// A module or an `include!` reads this file, which is not a source.
    Includes(PathBuf),
    /// The file begins with `#!`, like a script.
    Script,
    /// A symbolic link among the sources.
    Link,
    /// The sources exceed [`MAX_SOURCE_FILES`] or [`MAX_SOURCE_BYTES`].
    TooLarge,
    BuildScript,
    /// A file of the kit or the tests differs from the handout's.
    Changed,
}

impl Problem {
    /// Whether grading refuses the code. Otherwise, it ignores a change, which may do no harm.
    pub fn is_refused(&self) -> bool {
        !matches!(self, Problem::UnusedCrate(_) | Problem::BuildScript | Problem::Changed)
    }
}
