//! Reads what a class has handed in. [`class`] finds the submissions among folders and archives,
//! and [`submission`] finds the sources in each of them.

pub(super) mod class;
mod class_export;
pub(super) mod files;
pub(super) mod gradescope;
mod joining;
pub(super) mod name_encoding;
pub(super) mod origin;
pub(super) mod submission;
pub(super) mod upload_names;
