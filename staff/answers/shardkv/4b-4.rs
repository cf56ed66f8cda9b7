//! The old group repeats its message until it is confirmed, so the message may arrive twice or
//! late. Its configuration number tells the new group whether it still waits for these contents.

// ---- shardkv/src/leader.rs
impl ShardKv {
    /// Sends a shard until it has arrived. Ends before that if this server no longer leads: the
    /// next leader begins again.
    fn transfer(&self, transfer: &Transfer) {
        let Transfer { configuration, shard, .. } = *transfer;
        let ends = transfer.to.iter().map(|name| (self.make_end)(name));
        let mut servers = Servers::new(ends.collect());
        while self.leads() {
            let message = self.rsm.look(|group| group.install_message(configuration, shard));
            let Some(install) = message else { return };
            let installed = |reply| (reply == InstallReply::Installed).then_some(());
            if servers.ask(&install, installed).is_some() {
                return;
            }
            thread::sleep(MOVING);
        }
    }
}

// ---- shardkv/src/migration.rs, from the reference: Group::install_message, Group::awaits

// ---- shardkv/src/migration.rs, from the reference: Group::has_received, Group::install

// ---- shardkv/src/server.rs, from the reference: ShardKv::install

// ---- shardkv/src/group.rs, assumes: Group, Contents, Group::apply

// ---- shardkv/src/migration.rs, assumes: Duty, Transfer, Group::duty, Group::transfers

// ---- shardkv/src/message.rs, assumes: Command, Install, InstallReply

// ---- shardkv/src/leader.rs, assumes: MOVING, ShardKv::start_transfers, ShardKv::leads

// ---- shardkv/src/server.rs, assumes: ShardKv::serve
