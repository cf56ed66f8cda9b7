//! The shard's state is checked when the request is applied, because an earlier entry of the log
//! may have frozen the shard. A frozen shard refuses gets too: its new group may have later values.

// ---- shardkv1/src/shards.rs, from the reference: Shards::use_key
