//! The learner's way through the course: their code, their position, and the commands that guide
//! them.

pub(crate) mod dependencies;
pub(crate) mod finish;
pub(crate) mod grading;
pub(crate) mod guide;
pub(crate) mod hint;
pub(crate) mod look;
pub(crate) mod next;
pub(crate) mod own_code;
pub(crate) mod position;
pub(crate) mod progress;
pub(crate) mod solution;
pub(crate) mod steps;
pub(crate) mod tasks;
pub(crate) mod watch;
