//! A leader commits the entries of earlier terms only together with one of its own (5.4.2). Without
//! this command, a group that no client calls could wait for a shard that is already in its log.

// ---- shardkv/src/leader.rs, from the reference: ShardKv::run_leading

// ---- shardkv/src/message.rs, assumes: Command

// ---- shardkv/src/leader.rs, assumes: Senders, ShardKv::go_on, ShardKv::start_transfers
