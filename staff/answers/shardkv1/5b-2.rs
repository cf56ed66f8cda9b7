//! The change is recorded before the first freeze, so the next controller can learn where every
//! frozen shard must go.

// ---- shardkv1/src/controller.rs, from the reference: ShardCtrler::change_config_to

// ---- shardkv1/src/controller.rs
impl ShardCtrler {
    /// Records `new` as the next configuration. Returns false if a rival has taken its number: then
    /// `change_config_to` must move nothing. Before part 5C, there are no rivals.
    fn claim(&mut self, new: &Config) -> bool {
        // Nobody else writes, so even `Maybe` means that the put was done.
        let _ = self.store.put(NEXT, &new.to_text(), new.number - 1);
        true
    }
}

// ---- shardkv1/src/controller.rs, assumes: NEXT
