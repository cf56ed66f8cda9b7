//! The rules by which shards move from one group to another. They belong to the state machine, and
//! know nothing about threads or the network.

use labrpc::ShardFact;
use shardctrler::{Config, Gid, SHARDS};

use crate::group::{Contents, Group};
use crate::message::Install;
use crate::shard::Shard;

/// What a group does about a shard. It follows from two things: who owns the shard in the group's
/// configuration, and whether its contents are here.
///
/// |                 | contents here                    | not here    |
/// |-----------------|----------------------------------|-------------|
/// | **ours**        | serve it                         | wait for it |
/// | **another's**   | send it there, then delete it    | nothing     |
/// | **nobody's**    | keep it for the next that has it | nothing     |
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Duty {
    /// Serves it.
    Serve,
    /// Waits for the contents.
    Await,
    /// Sends the contents to the group that has the shard now.
    Send,
    /// Nothing.
    Rest,
}

/// A shard that a group sends to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Transfer {
    /// The number of the configuration that moves it.
    pub(crate) configuration: u64,
    pub(crate) shard: usize,
    /// The names of the other group's servers.
    pub(crate) to: Vec<String>,
}

/// What there is to do: nothing here changes the state.
impl Group {
    /// As the table of [`Duty`] says. Nothing for a shard that does not exist.
    pub(crate) fn duty(&self, shard: usize) -> Duty {
        // TASK 4B: look up the shard's owner in the configuration, and whether its contents are
        //   here
        let is_here = matches!(self.shards.get(shard), Some(Contents::Here(_)));
        match self.config.shards.get(shard) {
            Some(owner) if *owner == self.gid && is_here => Duty::Serve,
            Some(owner) if *owner == self.gid => Duty::Await,
            Some(owner) if *owner != Gid::NONE && is_here => Duty::Send,
            _ => Duty::Rest,
        }
    }

    /// The number of the next configuration, if the group is done with this one: it waits for no
    /// shard, and has none to send.
    pub(crate) fn next_configuration(&self) -> Option<u64> {
        // TASK 4B: the next number, unless the `duty` for some shard is unfinished
        let is_done = |shard| matches!(self.duty(shard), Duty::Serve | Duty::Rest);
        (0..SHARDS).all(is_done).then_some(self.config.number + 1)
    }

    /// The shards to be sent.
    pub(crate) fn transfers(&self) -> Vec<Transfer> {
        let to_send = (0..SHARDS).filter(|shard| self.duty(*shard) == Duty::Send);
        let transfer = |shard| {
            let to = self.config.groups.get(&self.config.shards[shard])?.clone();
            Some(Transfer { configuration: self.config.number, shard, to })
        };
        to_send.filter_map(transfer).collect()
    }

    /// The message that a transfer sends; `None` when it is done.
    pub(crate) fn install_message(&self, configuration: u64, shard: usize) -> Option<Install> {
        // TASK 4B: a message with a copy of the contents, if the group is in this configuration and
        //   still has to send the shard
        let is_open = configuration == self.config.number && self.duty(shard) == Duty::Send;
        match self.shards.get(shard) {
            Some(Contents::Here(contents)) if is_open => {
                Some(Install { configuration, shard, contents: contents.clone() })
            }
            _ => None,
        }
    }

    /// Whether the group waits for the shard that moves to it in this configuration.
    pub(crate) fn awaits(&self, configuration: u64, shard: usize) -> bool {
        // TASK 4B: only in that very configuration, and only until the contents are here
        configuration == self.config.number && self.duty(shard) == Duty::Await
    }

    /// Whether the shard that moved to the group in this configuration has arrived. Whatever moved
    /// in an earlier one has, or the group would still be in that.
    pub(crate) fn has_received(&self, configuration: u64, shard: usize) -> bool {
        // TASK 4B: consider an earlier configuration than the group's, the same, and a later one
        configuration < self.config.number
            || configuration == self.config.number && self.duty(shard) == Duty::Serve
    }
}

/// How a shard moves from group 100 to group 101 in configuration 7. The words before a colon are
/// commands, each in its group's log:
///
/// ```text
/// group 100                                    group 101
///
/// Configure(7): serves the shard no longer     Configure(7): waits for it
///      |                                            |
///      +---- Install { 7, shard, contents } ------->|
///      |                                       Install: serves it
///      |<---- Installed ----------------------------+
/// Delete: the contents are gone                     |
///      |                                            |
/// Configure(8)                                 Configure(8)
/// ```
///
/// A group enters the next configuration when it is not waiting for any shard and has none to send.
/// So each move belongs to one configuration, whose number shows which messages and commands are
/// stale. Any of them may arrive twice: only the first changes anything.
impl Group {
    /// Goes on to a configuration, if it is the next and the group is done with this one. From here
    /// on the group does not serve what it has lost.
    pub(crate) fn configure(&mut self, next: Config) {
        // TASK 4B: enter the configuration only if it is the `next_configuration`, and call
        //   `tell_configuration`; replace `Contents::New` as its comment says; record
        //   `ShardFact::GaveUp` for contents that are here and no longer ours
        if self.next_configuration() != Some(next.number) {
            return;
        }
        self.config = next;
        self.tell_configuration();
        for (shard, owner) in self.config.shards.into_iter().enumerate() {
            let contents = &mut self.shards[shard];
            match contents {
                // The first group of a shard begins with an empty one.
                Contents::New if owner == self.gid => *contents = Contents::Here(Shard::default()),
                Contents::New if owner != Gid::NONE => *contents = Contents::Elsewhere,
                Contents::Here(given_up) if owner != self.gid => {
                    let (configuration, digest) = (self.config.number, given_up.digest());
                    self.recorder.record(ShardFact::GaveUp { shard, configuration, digest });
                }
                _ => {}
            }
        }
    }

    /// Takes the contents of a shard, if the group waits for them, and serves it from here on.
    pub(crate) fn install(&mut self, Install { configuration, shard, contents }: Install) {
        // TASK 4B: keep the contents if the group `awaits` them, and record `ShardFact::Installed`
        if self.awaits(configuration, shard) {
            let digest = contents.digest();
            self.shards[shard] = Contents::Here(contents);
            self.recorder.record(ShardFact::Installed { shard, configuration, digest });
        }
    }

    /// Deletes the contents of a shard that its new group has.
    pub(crate) fn delete(&mut self, configuration: u64, shard: usize) {
        // TASK 4B: delete the contents if the group is in this configuration and still has to send
        //   them, and record `ShardFact::Deleted`; `ShardKv::transfer` must submit this command
        //   when the new group has confirmed the shard
        if configuration == self.config.number && self.duty(shard) == Duty::Send {
            self.shards[shard] = Contents::Elsewhere;
            self.recorder.record(ShardFact::Deleted { shard, configuration });
        }
    }
}

#[cfg(test)]
mod tests;
