//! The commands that run tests or show their results, one module each.

pub(crate) mod book;
pub(crate) mod cluster;
pub(crate) mod events;
pub(crate) mod explain_run;
pub(crate) mod hunt;
pub(crate) mod list;
pub(crate) mod log;
pub(crate) mod merge;
pub(crate) mod other_programs;
pub(crate) mod picture_of_run;
pub(crate) mod replay;
pub(crate) mod second_look;
pub(crate) mod shown_run;
pub(crate) mod shrink;
pub(crate) mod stress;
pub(crate) mod test;
