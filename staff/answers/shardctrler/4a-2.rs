//! A query goes through the log like a change, because a deposed leader may not know the newest
//! configuration.

// ---- shardctrler/src/server.rs, from the reference: ShardCtrler::change, ShardCtrler::query
