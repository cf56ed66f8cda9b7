//! Deleting is a command, so all servers of the group delete the shard. The command names its
//! configuration: if it is applied late, the shard may have come back and must stay.

// ---- shardkv/src/leader.rs, from the reference: ShardKv::transfer

// ---- shardkv/src/migration.rs, from the reference: Group::delete

// ---- shardkv/src/group.rs, assumes: Group, Contents, Group::apply

// ---- shardkv/src/migration.rs, assumes: Duty, Transfer, Group::duty, Group::install_message

// ---- shardkv/src/message.rs, assumes: Command, Install, InstallReply

// ---- shardkv/src/leader.rs, assumes: MOVING, ShardKv::leads
