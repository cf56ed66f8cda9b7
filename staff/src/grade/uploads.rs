//! Reads what a class has handed in. [`class`] finds the submissions among folders and archives,
//! and [`submission`] finds the sources in each of them.

pub mod class;
mod class_export;
pub mod files;
pub mod gradescope;
mod joining;
pub mod name_encoding;
pub mod origin;
pub mod submission;
pub mod upload_names;
