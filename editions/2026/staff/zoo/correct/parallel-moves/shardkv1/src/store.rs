//! The current and the next configuration, together under one key of the store.

use kvsrv1::KvClerk;
use labrpc::ClientEnd;
use shardcfg::Config;

const KEY: &str = "configurations";

pub struct Record {
    pub current: Config,
    /// The configuration of a change that is claimed, but not published.
    pub next: Option<Config>,
    pub version: u64,
}

#[derive(Clone)]
pub struct Store(kvsrv1::Clerk);

impl Store {
    pub fn new(end: ClientEnd) -> Store {
        Store(kvsrv1::Clerk::new(end))
    }

    /// An empty store has configuration 0.
    pub fn read(&mut self) -> Record {
        let (text, version) = self.0.get(KEY).unwrap_or_default();
        let parse = |line| Config::from_text(line).expect("each line is a configuration");
        let mut configs = text.lines().map(parse);
        Record { current: configs.next().unwrap_or_default(), next: configs.next(), version }
    }

    /// Replaces the record if it has this version. Afterwards it has a later one in any case.
    pub fn replace(&mut self, version: u64, current: &Config, next: Option<&Config>) {
        let lines: Vec<String> = [current].into_iter().chain(next).map(Config::to_text).collect();
        let _ = self.0.put(KEY, &lines.join("\n"), version);
    }
}
