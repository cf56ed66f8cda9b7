//! The check comes before the claim. So a number is claimed only after the configuration before it
//! is published, and `old` names the groups that really have the shards.

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::change_config_to

// ---- shardkv1/src/controller.rs, assumes: ShardCtrler::claim
