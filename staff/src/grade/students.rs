//! Matches uploads with students. [`roster`] reads the list of a class, [`people`] compares names
//! and ids, and [`rows`] gives each student one row in the grades.

pub(super) mod clue;
pub(super) mod naming;
pub(super) mod people;
pub(super) mod roster;
pub(super) mod rows;
