//! The state machine of a group: the table of docs/5a-shards.md.

use kvsrv1::Table;
use labgob::DecodeError;
use rsm::StateMachine;
use serde::{Deserialize, Serialize};
use shardcfg::{FIRST_GROUP, Gid, SHARDS, shard_of};

use crate::message::{
    Delete, Freeze, FreezeAnswer, Get, GetAnswer, Install, Put, PutAnswer, Stale, WrongGroup,
};

#[derive(Serialize, Deserialize)]
pub enum Command {
    Get(Get),
    Put(Put),
    Freeze(Freeze),
    Install(Install),
    Delete(Delete),
}

pub enum Answer {
    Get(GetAnswer),
    Put(PutAnswer),
    Freeze(FreezeAnswer),
    Done(Result<(), Stale>),
}

#[derive(Clone, Serialize, Deserialize)]
enum State {
    Serving(Table),
    Frozen(Table),
    Absent,
}

#[derive(Clone, Serialize, Deserialize)]
struct Shard {
    state: State,
    /// The highest configuration number accepted for this shard.
    number: u64,
}

impl Shard {
    fn freeze(&mut self, number: u64) -> FreezeAnswer {
        match &self.state {
            State::Serving(keys) | State::Frozen(keys) if number >= self.number => {
                let keys = keys.clone();
                *self = Shard { state: State::Frozen(keys.clone()), number };
                Ok(Some(keys))
            }
            State::Absent if number == self.number => Ok(None),
            _ => Err(Stale),
        }
    }

    fn install(&mut self, number: u64, keys: Table) -> Result<(), Stale> {
        if number < self.number {
            return Err(Stale);
        }
        if number > self.number {
            *self = Shard { state: State::Serving(keys), number };
        }
        Ok(())
    }

    fn delete(&mut self, number: u64) -> Result<(), Stale> {
        if number < self.number {
            return Err(Stale);
        }
        *self = Shard { state: State::Absent, number };
        Ok(())
    }
}

pub struct Shards(Vec<Shard>);

impl Shards {
    pub fn new(gid: Gid) -> Shards {
        let shard = if gid == FIRST_GROUP {
            Shard { state: State::Serving(Table::default()), number: 1 }
        } else {
            Shard { state: State::Absent, number: 0 }
        };
        Shards(vec![shard; SHARDS])
    }

    fn serving(&mut self, key: &str) -> Result<&mut Table, WrongGroup> {
        match &mut self.0[shard_of(key)].state {
            State::Serving(keys) => Ok(keys),
            State::Frozen(_) | State::Absent => Err(WrongGroup),
        }
    }
}

impl StateMachine for Shards {
    type Command = Command;
    type Answer = Answer;

    fn apply(&mut self, command: Command) -> Answer {
        match command {
            Command::Get(Get(key)) => Answer::Get(self.serving(&key).map(|keys| keys.get(&key))),
            Command::Put(Put(put)) => Answer::Put(self.serving(&put.key).map(|keys| keys.put(put))),
            Command::Freeze(it) => Answer::Freeze(self.0[it.shard].freeze(it.number)),
            Command::Install(it) => Answer::Done(self.0[it.shard].install(it.number, it.keys)),
            Command::Delete(it) => Answer::Done(self.0[it.shard].delete(it.number)),
        }
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(&self.0)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        self.0 = labgob::decode(snapshot)?;
        Ok(())
    }
}
