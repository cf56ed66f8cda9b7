//! Only one put at this version takes effect. After `Maybe`, the whole configuration is compared,
//! because a rival's has the same number. `change_config_to` returns if the claim is lost.

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::change_config_to

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::claim

// ---- shardkv1/src/controller.rs, assumes: NEXT, ShardCtrler::read
