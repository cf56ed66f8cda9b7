//! Assigning to `*self` leaves nothing of the old state. `snapshot` is shown too, because `restore`
//! must decode exactly the type that was encoded.

// ---- kvraft/src/store.rs, from the reference: Store::snapshot, Store::restore
