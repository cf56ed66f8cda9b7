//! The phase follows from the states of the tasks. Nothing is counted, so a report that comes late
//! or twice changes nothing.

// ---- mr/src/coordinator.rs, from the reference: Tasks::assign, Tasks::finish
