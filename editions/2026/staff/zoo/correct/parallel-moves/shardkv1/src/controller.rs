//! The controller: it claims a change, moves the shards, and publishes.

use labrpc::ClientEnd;
use shardcfg::Config;

use crate::MakeEnd;
use crate::moves::move_shards;
use crate::store::{Record, Store};

/// Reads and changes the configuration. It is a client, and keeps its state in the store.
pub struct ShardCtrler {
    store: Store,
    make_end: MakeEnd,
}

impl ShardCtrler {
    /// Creates a controller. `store` leads to a server of Lab 2. Sends nothing.
    pub fn new(store: ClientEnd, make_end: MakeEnd) -> ShardCtrler {
        ShardCtrler { store: Store::new(store), make_end }
    }

    /// Stores configuration 1, in which the first group owns all shards. It is called once.
    pub fn init_config(&mut self, first: &Config) {
        self.store.replace(0, first, None);
    }

    /// Returns the current configuration.
    pub fn query(&mut self) -> Config {
        self.store.read().current
    }

    /// Moves the shards to their owners in `new`, and then makes it the current configuration.
    /// Does nothing if another configuration has taken its number.
    pub fn change_config_to(&mut self, new: &Config) {
        let mut record = self.store.read();
        if record.current.number + 1 != new.number {
            return;
        }
        if record.next.is_none() {
            self.store.replace(record.version, &record.current, Some(new));
            record = self.store.read();
        }
        if record.next.as_ref() == Some(new) {
            self.finish(&record);
        }
    }

    /// Finishes a change that another controller has begun.
    pub fn init_controller(&mut self) {
        let record = self.store.read();
        self.finish(&record);
    }

    fn finish(&mut self, record: &Record) {
        let Some(next) = &record.next else { return };
        if move_shards(&record.current, next, &self.store, &self.make_end).is_ok() {
            // If this is refused, a rival has published the same configuration.
            self.store.replace(record.version, next, None);
        }
    }
}
