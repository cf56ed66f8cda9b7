//! After a refusal, and after silence too, the shard may have another owner. So the clerk queries
//! the controllers after every attempt that fails.

// ---- shardkv/src/clerk.rs
impl Clerk {
    /// Asks the group that has the key's shard, again and again, until `answer` finds an answer in
    /// a reply. The request keeps its number, whichever group it goes to, so it is executed once.
    fn ask<R: Rpc, T>(
        &mut self,
        key: &str,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<Result<T, WrongGroup>>,
    ) -> T {
        loop {
            let owner: Gid = self.config.shards[shard_of(key)];
            if let Some(names) = self.config.groups.get(&owner) {
                let ends = names.iter().map(|name| (self.make_end)(name)).collect();
                if let Some(Ok(answer)) = Servers::new(ends).ask(request, &answer) {
                    return answer;
                }
            }
            let newest = self.controllers.query(None);
            if newest.number == self.config.number {
                debug!("group {owner} has no leader, or is waiting for the shard");
                thread::sleep(Duration::from_millis(50));
            }
            self.config = newest;
        }
    }
}
