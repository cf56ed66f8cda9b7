//! Matches uploads with students. [`roster`] reads the list of a class, [`people`] compares names
//! and ids, and [`rows`] gives each student one row in the grades.

pub mod clue;
pub mod naming;
pub mod people;
pub mod roster;
pub mod rows;
