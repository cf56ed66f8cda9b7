//! What only a simulated world does: find a deadlock immediately, unwind every thread, run in
//! virtual time, and repeat a run from its seed.

mod bugs;
mod choices;
mod cross_world;
mod destructors;
mod determinism;
mod ends;
mod gaps;
mod hostile;
mod internal;
mod lateness;
mod policies;
mod programs;
mod statics;
mod verdicts;
