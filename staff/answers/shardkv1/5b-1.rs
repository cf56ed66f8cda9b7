//! Both keys begin with configuration 1 at version 1. So the version of each key equals the number
//! of its configuration, and equal numbers mean that no change is unfinished.

// ---- shardkv1/src/controller.rs, from the reference: NEXT, ShardCtrler::init_config
