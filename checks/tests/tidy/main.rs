//! Tidy: checks the rules of this tree that neither the compiler nor clippy nor rustfmt checks.
//! `cargo test -p checks --test tidy` runs it, and so do `make quick` and `make check`.
//!
//! A rule is a function over files that returns findings, each with file and line
//! ([`checks::tree::Source::finding`]). Each has its own module: first the test that applies it to
//! this tree, then the rule, then tests that it finds a broken sample and accepts a similar good
//! one.

#![forbid(unsafe_code)]

mod commands;
mod crate_table;
mod english;
mod features;
mod hints;
mod leftovers;
mod lengths;
mod lessons;
mod links;
mod nevers;
mod other_setups;
mod part_names;
mod portable;
mod samples;
mod seeds;
mod shared_target;
mod step_failures;
mod translations;
mod unrecorded;
mod unused_code;
mod workspace;
