//! `Servers::ask` makes one round over the servers, and `retry` repeats the round. A change gets
//! its number before the first round, so every retry has the same number.

// ---- shardctrler/src/clerk.rs, from the reference: PAUSE, Clerk::try_query, Clerk::change, retry
