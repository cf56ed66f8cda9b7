//! Replaces `log` when `make grade` compiles a submission. It has the macros, but not the logger
//! and its level, which all servers of a test share.

#![forbid(unsafe_code)]

pub use log::{Level, LevelFilter, debug, error, info, log, log_enabled, max_level, trace, warn};
