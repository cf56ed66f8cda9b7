//! A clerk waits for each answer, so a write is a retry unless its number is higher than that of
//! the clerk's last write. A retried Get reads again, because its clerk still needs the value.

// ---- kvraft/src/store.rs, at the task in Store
/// The number of each clerk's last write that was applied.
last_applied: BTreeMap<ClientId, Sequence>,

// ---- kvraft/src/store.rs, from the reference: Store::apply, Store::was_applied, Store::write
