//! The two runtimes: what both guarantee, and what only the simulated one does.

#![forbid(unsafe_code)]

mod everywhere;
mod failures;
mod reports;
mod schedules;
mod simulation;
