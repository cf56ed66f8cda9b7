//! The store does not say how far the dead controller got. That does not matter, because every
//! request of a move may be repeated.

// ---- shardkv1/src/controller.rs
impl ShardCtrler {
    /// Finishes a change that another controller has begun. From part 5B on, the tests call this
    /// on each new controller that will change something.
    pub fn init_controller(&mut self) {
        let current = self.query();
        let next = self.read(NEXT);
        if next.number > current.number {
            self.carry_out(&current, &next);
        }
    }
}

// ---- shardkv1/src/controller.rs, assumes: NEXT, ShardCtrler::read
