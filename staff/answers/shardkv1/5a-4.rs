//! The shard's number recognizes the requests of earlier moves. A repeated freeze answers with the
//! keys again, but a repeated install changes nothing, because clients may have written since.

// ---- shardkv1/src/shards.rs, from the reference: Shard::freeze, Shard::install, Shard::delete
