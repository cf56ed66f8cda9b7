//! The clerk queries after a silent round too, because a group that has left may be down forever.
//! The flag for doubt is outside the loop, because a put that was done moves with its shard.

// ---- shardkv1/src/clerk.rs, from the reference: PAUSE, Clerk::ask
