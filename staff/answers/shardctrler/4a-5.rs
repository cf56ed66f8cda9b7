//! A clerk waits for each answer, so a change is a retry unless its number is higher than that of
//! the clerk's last change. A query has no number, because repeating it does no harm.

// ---- shardctrler/src/history.rs, at the task in History
/// The number of each clerk's last change that was applied.
last_applied: BTreeMap<ClientId, Sequence>,

// ---- shardctrler/src/history.rs, at the task in History::new
// No clerk has made a change yet.
last_applied: BTreeMap::new(),

// ---- shardctrler/src/history.rs
impl StateMachine for History {
    fn apply(&mut self, command: Command) -> Config {
        let mut next = self.configs.last().expect("there is always number 0").clone();
        if let Some(request) = request_of(&command) {
            let last = self.last_applied.entry(request.client).or_default();
            if request.sequence <= *last {
                return next;
            }
            *last = request.sequence;
        }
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

/// The request of a change, or `None` for a query.
fn request_of(command: &Command) -> Option<RequestId> {
    match command {
        Command::Join(Join { request, .. })
        | Command::Leave(Leave { request, .. })
        | Command::Move(Move { request, .. }) => Some(*request),
        Command::Query(_) => None,
    }
}
