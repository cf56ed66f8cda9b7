//! The store checks a put's version when the put is applied. So all servers decide alike, and a put
//! that is in the log twice is done once.

// ---- kvraft1/src/machine.rs, from the reference: Machine::apply
