//! Encoding the whole store includes the record of requests, which a restored server needs too.

// ---- kvraft/src/store.rs, from the reference: Store::snapshot
