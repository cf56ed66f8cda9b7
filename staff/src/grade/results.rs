//! Writes the results. [`sheet`] turns verdicts into points, [`saved_grades`] stores them for each
//! student, and [`tables`] writes the files for the whole class.

pub(super) mod class_table;
mod comparison;
pub(super) mod corrections;
pub(super) mod exports;
pub(super) mod falls;
mod feedback;
pub(super) mod formats;
pub(super) mod gradebook;
mod imports;
pub(super) mod own_files;
pub(super) mod saved_grades;
pub(super) mod sheet;
pub(super) mod tables;
