//! If the next configuration is two ahead, the current one has changed between the reads, and names
//! the wrong owners. The version for publishing comes from `old`, so a late put is refused.

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::init_controller

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::carry_out

// ---- shardkv1/src/controller.rs, assumes: NEXT, ShardCtrler::read
