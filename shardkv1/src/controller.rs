//! The controller, which changes the configuration. It is a client, and keeps all its state in the
//! store. There, the value of each key is one configuration, as `Config::to_text` writes it.
//!
//! The version of each key equals the number of its configuration, because a key is written exactly
//! once for each number. So no function needs to remember a version for another one.

use std::thread;
use std::time::Duration;

use kvsrv1::{KvClerk, PutError};
use labrpc::ClientEnd;
use log::info;
use shardcfg::{Config, SHARDS};

use crate::MakeEnd;
use crate::groups::Groups;
use crate::message::{MoveShard, Outcome, Step};

/// The key of the configuration that clerks follow. All its shards have arrived. Only `init_config`
/// and `carry_out` write it.
const CURRENT: &str = "current";

/// From part 5B on, the key of the latest configuration whose change has begun. It is one ahead of
/// `CURRENT` during a change, and equals it otherwise. Only `init_config` and `claim` write it.
const NEXT: &str = "next";

/// The pause while a group has no leader.
const PAUSE: Duration = Duration::from_millis(20);

/// Reads and changes the configuration. Any number of controllers may exist.
pub struct ShardCtrler {
    store: kvsrv1::Clerk,
    groups: Groups,
}

impl ShardCtrler {
    /// Creates a controller. `store` leads to a server of Lab 2. Sends nothing.
    #[must_use]
    pub fn new(store: ClientEnd, make_end: MakeEnd) -> ShardCtrler {
        ShardCtrler { store: kvsrv1::Clerk::new(store), groups: Groups::new(make_end) }
    }

    /// Stores configuration 1, in which the first group owns all shards. It is called once.
    pub fn init_config(&mut self, first: &Config) {
        // TASK 5A: store the first configuration; nobody else writes yet
        let _ = self.store.put(CURRENT, &first.to_text(), 0);
        // FROM 5B: also store it as the latest one whose change has begun
        let _ = self.store.put(NEXT, &first.to_text(), 0);
    }

    /// Returns the current configuration.
    pub fn query(&mut self) -> Config {
        // TASK 5A: read the current configuration from the store
        self.read(CURRENT)
    }

    /// Moves the shards to their owners in `new`, and then makes it the current configuration.
    /// Does nothing if another configuration has taken its number.
    pub fn change_config_to(&mut self, new: &Config) {
        // TASK 5A: read the current configuration, and carry out the change from it to `new`
        let old = self.query();
        // FROM 5C: a rival may have changed the configuration since your caller read it
        if old.number + 1 != new.number {
            return;
        }
        // FROM 5B: record the change before you move anything
        if !self.claim(new) {
            return;
        }

        self.carry_out(&old, new);
    }

    /// Finishes a change that another controller has begun. From part 5B on, the tests call this
    /// on each new controller that will change something.
    pub fn init_controller(&mut self) {
        // TASK 5B: if a recorded change is not published yet, carry it out again; much may happen
        //   between two of your reads
        let current = self.query();
        let next = self.read(NEXT);
        if next.number == current.number + 1 {
            info!("recovers configuration {}", next.number);
            self.carry_out(&current, &next);
        }
    }

    /// Moves each shard whose owner changes, and publishes `new`, which directly follows `old`.
    /// Returns without publishing if `move_shard` returns `None`. It neither checks nor claims the
    /// number: its caller does that.
    fn carry_out(&mut self, old: &Config, new: &Config) {
        // TASK 5A: move the shards, and then write `new` over `old`, and over nothing later
        for shard in (0..SHARDS).filter(|shard| old.shards[*shard] != new.shards[*shard]) {
            if self.move_shard(shard, old, new).is_none() {
                return info!("another controller has finished configuration {}", new.number);
            }
        }
        // If this fails, another controller has published the same configuration.
        let _ = self.store.put(CURRENT, &new.to_text(), old.number);
    }

    /// Moves one shard. Returns `None` if another controller has finished the whole change.
    /// Otherwise the shard has arrived, even if it had already moved.
    fn move_shard(&mut self, shard: usize, old: &Config, new: &Config) -> Option<()> {
        // TASK 5A: freeze the shard, install it and delete it; an earlier attempt may have done
        //   some or all of this
        let request = |step| MoveShard { shard, number: new.number, step };
        if let Outcome::Frozen(store) = self.ask_owner(old, &request(Step::Freeze))? {
            self.ask_owner(new, &request(Step::Install(store)))?;
            self.ask_owner(old, &request(Step::Delete))?;
        }
        Some(())
    }

    /// Sends a request to the shard's owner in `config`, and waits while that group is down.
    /// Returns `None` if the request is stale, and so never returns `Outcome::Stale`.
    fn ask_owner(&mut self, config: &Config, request: &MoveShard) -> Option<Outcome> {
        // TASK 5A: ask the group until it answers; doubt does not matter, because each step may be
        //   repeated
        loop {
            if let Some(outcome) = self.groups.owner(config, request.shard).ask(request, &mut false)
            {
                return (outcome != Outcome::Stale).then_some(outcome);
            }
            // FROM 5C: the group may be gone for ever, if a rival has finished this change
            if self.query().number >= request.number {
                return None;
            }

            thread::sleep(PAUSE);
        }
    }

    /// Returns the configuration under this key of the store, or configuration 0, the default, if
    /// the key was never written.
    fn read(&mut self, key: &str) -> Config {
        // TASK 5A: get the key's value, and turn that text into a configuration
        let Some((text, _)) = self.store.get(key) else { return Config::default() };
        Config::from_text(&text).expect("only controllers write to the store")
    }

    /// Records `new` as the next configuration. Returns false if a rival has taken its number: then
    /// `change_config_to` must move nothing. Before part 5C, there are no rivals.
    fn claim(&mut self, new: &Config) -> bool {
        // TASK 5B: write `new` under `NEXT`, over the configuration before it
        let written = self.store.put(NEXT, &new.to_text(), new.number - 1);
        // FROM 5C: of several controllers that record a change with this number, only one may go
        //   on; after `Maybe`, find out which
        if let Err(error) = written {
            return error == PutError::Maybe && self.read(NEXT) == *new;
        }

        true
    }
}
