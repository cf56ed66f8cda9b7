//! Each request is repeated until its group answers, so the old group deletes only keys that the
//! new group has. The configuration is published last, when all its shards have arrived.

// ---- shardkv1/src/controller.rs, from the reference: PAUSE, ShardCtrler::change_config_to

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::carry_out

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::move_shard

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::ask_owner
