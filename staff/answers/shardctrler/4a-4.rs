//! A change works on a copy, because earlier configurations never change. It ignores what is
//! impossible: a panic here would stop every server, and again after each restart.

// ---- shardctrler/src/history.rs
impl StateMachine for History {
    fn apply(&mut self, command: Command) -> Config {
        let mut next = self.configs.last().expect("there is always number 0").clone();
        match command {
            Command::Query(Query { number }) => {
                let wanted = self.configs.iter().find(|config| Some(config.number) == number);
                return wanted.cloned().unwrap_or(next);
            }
            Command::Join(Join { groups, .. }) => {
                for (gid, servers) in groups {
                    if gid != Gid::NONE && !servers.is_empty() {
                        next.groups.entry(gid).or_insert(servers);
                    }
                }
                next.shards = rebalance(next.shards, &next.groups);
            }
            Command::Leave(Leave { gids, .. }) => {
                next.groups.retain(|gid, _| !gids.contains(gid));
                next.shards = rebalance(next.shards, &next.groups);
            }
            Command::Move(Move { shard, gid, .. }) => {
                if shard < SHARDS && next.groups.contains_key(&gid) {
                    next.shards[shard] = gid;
                }
            }
        }
        next.number += 1;
        self.configs.push(next.clone());
        next
    }
}
