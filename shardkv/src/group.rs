//! The state machine: the configuration that a group is in, and the shards that it has. It knows
//! neither threads nor the network. All servers of a group apply the same commands in the same
//! order, so all go on to a configuration, and take or give up a shard, between the same two
//! requests of clerks. The rules for that are in `migration`.

use std::fmt;

use labgob::DecodeError;
use labrpc::{ShardFact, ShardRecorder};
use rsm::StateMachine;
use serde::{Deserialize, Serialize};
use shardctrler::{Config, Gid, SHARDS};

use crate::message::{Command, Get, PutAppend};
use crate::migration::Duty;
use crate::shard::{Shard, shard_of};

/// The state of a group.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Group {
    pub(crate) gid: Gid,
    /// The configuration that the group is in.
    pub(crate) config: Config,
    /// Tells the tests what the group does with its shards: a [`ShardFact`] for each step, when it
    /// is applied. It changes nothing about the service, but lets a failure say what went wrong.
    #[serde(skip)]
    pub(crate) recorder: ShardRecorder,
    /// What the group has of each shard.
    pub(crate) shards: [Contents; SHARDS],
}

/// What a group has of a shard.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) enum Contents {
    /// There are no contents: no group has had the shard yet. [`Group::configure`] replaces this in
    /// the first configuration that gives the shard to any group: with an empty shard if that is
    /// this group, and with `Elsewhere` if it is another.
    #[default]
    New,
    /// The contents are with another group. Only [`Group::install`] replaces this.
    Elsewhere,
    /// The contents. They stay here after the group has lost the shard, until [`Group::delete`]
    /// replaces them with `Elsewhere`.
    Here(Shard),
}

/// The answer to a request for a key whose shard the group does not serve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WrongGroup;

impl StateMachine for Group {
    type Command = Command;
    /// For a Get: the value, if the key was ever written. For other requests: nothing.
    type Answer = Result<Option<String>, WrongGroup>;

    fn apply(&mut self, command: Command) -> Result<Option<String>, WrongGroup> {
        match command {
            Command::Get(Get { key, .. }) => {
                return Ok(self.served(shard_of(&key))?.get(&key).cloned());
            }
            Command::PutAppend(write) => self.write(write)?,
            Command::Configure(next) => self.configure(next),
            Command::Install(install) => self.install(install),
            Command::Delete { configuration, shard } => self.delete(configuration, shard),
            Command::Nothing => {}
        }
        Ok(None)
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        let restored: Group = labgob::decode(snapshot)?;
        let went_on = restored.config.number > self.config.number;
        *self = Group { recorder: self.recorder.clone(), ..restored };
        if went_on {
            self.tell_configuration();
        }
        Ok(())
    }
}

impl Group {
    /// A group in the first configuration, which has no groups.
    ///
    /// # Panics
    /// If the group's number is the one that stands for no group.
    pub(crate) fn new(gid: Gid, recorder: ShardRecorder) -> Group {
        assert_ne!(gid, Gid::NONE, "a group needs a number: 0 stands for no group");
        Group {
            gid,
            config: Config::default(),
            recorder,
            // No group has had any shard yet.
            shards: Default::default(),
        }
    }

    /// Reports which configuration the group is in. Must be called when the group has entered one.
    pub(crate) fn tell_configuration(&self) {
        let owners = self.config.shards.iter().map(|gid| gid.0).collect();
        self.recorder.record(ShardFact::Configured { configuration: self.config.number, owners });
    }

    /// The contents of a shard, if the group serves it. That is decided when a request is applied,
    /// not when it arrives: in between the group may go on to the next configuration.
    fn served(&mut self, shard: usize) -> Result<&mut Shard, WrongGroup> {
        // TASK 4B: the contents, if the group's `duty` is to serve the shard
        let is_served = self.duty(shard) == Duty::Serve;
        match &mut self.shards[shard] {
            Contents::Here(contents) if is_served => Ok(contents),
            _ => Err(WrongGroup),
        }
    }

    /// Applies a write if the group serves its shard. A refused write leaves no trace, and a retry
    /// of an applied write is `Ok`.
    fn write(&mut self, write: PutAppend) -> Result<(), WrongGroup> {
        // TASK 4B: pass the write to its shard, if that is `served`; record `ShardFact::Wrote`
        //   unless the write was a retry
        let (shard, request) = (shard_of(&write.key), write.request);
        if self.served(shard)?.write(write) {
            self.recorder.record(ShardFact::Wrote {
                shard,
                configuration: self.config.number,
                client: request.client.0,
                sequence: request.sequence.0,
            });
        }
        Ok(())
    }
}

/// For reports: the configuration, and what the group is doing with each shard.
impl fmt::Display for Group {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "configuration {}", self.config.number)?;
        for (does, duty) in
            [("serves", Duty::Serve), ("waits for", Duty::Await), ("sends", Duty::Send)]
        {
            let shards: Vec<_> = (0..SHARDS).filter(|shard| self.duty(*shard) == duty).collect();
            write!(formatter, ", {does} {shards:?}")?;
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests;
