//! `Shards` contains the state and the number of every shard, even of an absent one. So a restored
//! group still refuses old requests, and the shards that it gave away.

// ---- shardkv1/src/shards.rs, from the reference: Shards::snapshot, Shards::restore
