//! The decoded store replaces the old one, so no old key remains. `snapshot` is shown again,
//! because both functions must use the same type.

// ---- kvraft1/src/machine.rs, from the reference: Machine::snapshot, Machine::restore
