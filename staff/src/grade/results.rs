//! Writes the results. [`sheet`] turns verdicts into points, [`saved_grades`] stores them for each
//! student, and [`tables`] writes the files for the whole class.

pub mod class_table;
mod comparison;
pub mod corrections;
pub mod exports;
pub mod falls;
mod feedback;
pub mod formats;
pub mod gradebook;
mod imports;
pub mod own_files;
pub mod saved_grades;
pub mod sheet;
pub mod tables;
