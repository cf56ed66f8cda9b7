//! The put at version 0 gives configuration 1 the version 1. Nobody else writes yet, so `Maybe`
//! means that the put was done, and its result does not matter.

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::init_config

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::query, ShardCtrler::read
