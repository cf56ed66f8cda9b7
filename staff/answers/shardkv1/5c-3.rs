//! A group that has left may never answer again. But it can leave only after this change is
//! published, so the store tells the controller when to stop waiting.

// ---- shardkv1/src/controller.rs, from the reference: PAUSE, ShardCtrler::ask_owner
