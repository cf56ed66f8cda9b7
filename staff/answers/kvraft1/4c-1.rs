//! The store is the whole state. It contains the versions, which recognize a repeated put.

// ---- kvraft1/src/machine.rs, from the reference: Machine::snapshot
