//! The commands for a course's staff: [`grade`] grades what students hand in, and [`exercise`]
//! makes a tree with a planted bug. docs/for-staff.md explains them.
//!
//! No handout contains this package. It is a library because `checks` also runs make in a
//! [`work_tree`], and plants the patches of the [`zoo`].

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

pub mod cli;
pub mod exercise;
pub mod folder_lock;
pub mod grade;
pub mod isolation;
pub mod parallel;
pub mod results;
#[cfg(test)]
mod sample;
mod toolchain;
pub mod work_tree;
pub mod zoo;
