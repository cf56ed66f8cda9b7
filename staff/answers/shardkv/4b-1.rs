//! The leader only proposes a configuration. `configure` checks again whether it is the next one,
//! because two leaders may have put the same configuration into the log.

// ---- shardkv/src/migration.rs, from the reference: Group::duty, Group::next_configuration

// ---- shardkv/src/migration.rs, from the reference: Group::configure

// ---- shardkv/src/leader.rs, from the reference: ShardKv::go_on

// ---- shardkv/src/group.rs, assumes: Group, Contents, Group::apply

// ---- shardkv/src/migration.rs, assumes: Duty

// ---- shardkv/src/message.rs, assumes: Command

// ---- shardkv/src/leader.rs, assumes: MOVING, ShardKv::run_leading
