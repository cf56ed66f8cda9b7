//! The record of requests is part of the shard, so it will move with the values. A refused write
//! never reaches the shard, so its retry does not count as a duplicate.

// ---- shardkv/src/shard.rs, at the task in Shard
/// The number of each clerk's last write that was applied to this shard.
last_applied: BTreeMap<ClientId, Sequence>,

// ---- shardkv/src/shard.rs, from the reference: Shard::write

// ---- shardkv/src/group.rs, from the reference: Group::served, Group::write

// ---- shardkv/src/group.rs, assumes: Group, Contents, Group::apply

// ---- shardkv/src/migration.rs, assumes: Duty, Group::duty
