//! The applier: the service on top of each Raft. It is a thread that receives and checks everything
//! that Raft applies.
//!
//! A fix: in the course, a violation here ends the process, so the code that would print which test
//! failed is never reached. Here it fails the test immediately, by name. The applier always takes
//! all messages, because a Raft that is stuck handing one over may hold a lock that others are
//! waiting for.

use crate::host;
use crate::node::{self, Applied, Node};
use crate::services::{Service, Services};
use crate::value::Value;
use harness::checks::{Commands, broken};
use harness::process::own_processes;
use harness::{Boot, BrokenInvariant, CauseId, Running, RunningServer, ServerGroup, ServerLife};
use labgob::{DecodeError, Decoder, Encoder};
use labrt::thread;
use log::debug;
use raft::{Index, ServerId};
use std::sync::Arc;
use trace::{EventKind, Incarnation};

/// Starts the student's server, in this process or in its own, and an applier for it. The applier
/// ends when Raft drops its side of the channel.
pub(crate) fn launch(group: &ServerGroup, services: &Arc<Services>, boot: Boot) -> RunningServer {
    let (incarnation, life) = (boot.incarnation, group.life(boot.me));
    let applier = Applier { group: group.clone(), services: services.clone(), incarnation, life };
    applier.restore(&boot.persister.snapshot());
    let (raft, messages) = match own_processes() {
        true => host::start(group, boot),
        false => {
            let (node, messages) = Node::start(boot);
            (Running::Here(node as _), messages)
        }
    };
    let running = raft.clone();
    let take_all = move || messages.for_each(|message| applier.take(&raft, message));
    let thread = thread::Builder::new().name("test-applier").server(incarnation.to_string());
    thread.spawn(take_all).expect("cannot start the applier's thread");
    running
}

/// The service of one incarnation of a server.
struct Applier {
    group: ServerGroup,
    services: Arc<Services>,
    incarnation: Incarnation,
    life: ServerLife,
}

impl Applier {
    fn take(&self, raft: &RunningServer, message: Applied) {
        let (server, events) = (self.incarnation, self.group.testbed().events());
        let plan = || self.services.plan(server.server);
        match (message, self.services.kind) {
            (Applied::Command { index, command }, service) => {
                events.record(EventKind::Applied { server, index });
                let index = Index(index);
                plan().slow.pause();
                let counts = self.apply(index, &command);
                if counts && service == Service::Snapshotting && plan().snapshots.is_due(index) {
                    self.take_snapshot(raft, index);
                }
            }
            (Applied::Snapshot { .. }, Service::Plain) => {}
            (Applied::Snapshot { index, snapshot }, Service::Snapshotting) => {
                events.record(EventKind::AppliedSnapshot { server, index });
                plan().slow.pause();
                self.ingest(Some(Index(index)), &snapshot);
            }
        }
    }

    /// Gives Raft a snapshot from the applier's own thread: while Raft hands over a command, it
    /// must not hold a lock that `snapshot` needs.
    fn take_snapshot(&self, raft: &RunningServer, index: Index) {
        let snapshot = encode_snapshot(index, self.services.commands.lock().up_to(index.0));
        let event = EventKind::TookSnapshot { server: self.incarnation, index: index.0 };
        self.group.testbed().events().record(event);
        node::snapshot(raft, index, snapshot);
    }

    /// Changes the record of what the server has applied, and fails the test if `change` finds a
    /// violation. Returns whether the change counts.
    fn update(
        &self,
        change: impl FnOnce(&mut Commands<Value>) -> Result<(), BrokenInvariant>,
    ) -> bool {
        let (server, mut commands) = (self.incarnation.server, self.services.commands.lock());
        // Commands that a crashed incarnation still applies must not count for the next one. The
        // course needs no such check, because it does not clear the record on restart.
        if self.life.is_over() {
            return false;
        }
        let result = change(&mut commands);
        self.group.note_applied(server, commands.reached(server));
        drop(commands);
        self.group.testbed().check(result)
    }

    /// Checks and records that the server applied a command. Returns whether the command was
    /// correct, and was applied by the server's current incarnation.
    fn apply(&self, index: Index, command: &[u8]) -> bool {
        let server = ServerId(self.incarnation.server);
        let decode = || match command {
            [] if self.services.commands.lock().is_asked(&Value::Members) => Ok(Value::Members),
            _ => labgob::decode::<Value>(command),
        };
        let value = decode().map_err(|error| {
            let what = match command.len() {
                0 => format!(
                    "{server} applied an empty command at index {index}: a leader's own entry \
                     (a no-op) must neither reach the service nor count in the indexes it sees"
                ),
                _ => {
                    format!(
                        "{server} applied bytes at index {index} that are not a command: {error}"
                    )
                }
            };
            broken(CauseId::OnlyStartedCommands, None, what)
        });
        self.update(|commands| {
            let result = value.and_then(|value| {
                debug!(target: "applier", "applied {value} at index {index}");
                commands.apply(server.0, index.0, value)
            });
            // The server may lack an entry that it never saved, so the report says what was on its
            // disk.
            result.map_err(|violation| violation.and(&self.group.disk_at_restart(server.0)))
        })
    }

    /// Starts the service from the snapshot on the server's disk, or from nothing.
    fn restore(&self, snapshot: &[u8]) {
        let server = self.incarnation;
        // A fix: the course keeps the record of what the last incarnation applied, so it does not
        // notice if the new one skips an index. Values are compared with those of all incarnations
        // anyway.
        self.services.commands.lock().restart(server.server);
        self.group.note_applied(server.server, 0);
        if self.services.kind == Service::Plain || snapshot.is_empty() {
            return;
        }
        if let Ok((index, _)) = decode_snapshot(snapshot) {
            self.group.testbed().events().record(EventKind::Restored { server, index: index.0 });
        }
        self.ingest(None, snapshot);
    }

    /// Checks a snapshot that the server adopts as its state, as a real service would. The snapshot
    /// either comes from Raft, which named the index `named`, or was on the disk when the server
    /// started.
    fn ingest(&self, named: Option<Index>, bytes: &[u8]) {
        let server = ServerId(self.incarnation.server);
        self.update(|commands| {
            let values = read_snapshot(named, bytes).map_err(|problem| {
                broken(CauseId::SnapshotsIntact, None, format!("{server} was given {problem}"))
            })?;
            debug!(target: "applier", "took a snapshot as of index {}", values.len());
            commands.ingest(server.0, &values)
        });
    }
}

/// Encodes the last index in the snapshot, then the commands from index 0 on. There is no command
/// at index 0, where Raft's log has its sentinel.
fn encode_snapshot<'a>(index: Index, values: impl Iterator<Item = &'a Value>) -> Vec<u8> {
    let commands: Vec<Option<Value>> =
        [None].into_iter().chain(values.cloned().map(Some)).collect();
    let mut encoder = Encoder::new();
    encoder.encode(&index.0);
    encoder.encode(&commands);
    encoder.into_bytes()
}

/// Returns the commands from index 1 on, or says what is wrong with the snapshot. `named` is the
/// index that Raft gave with the snapshot, if any.
fn read_snapshot(named: Option<Index>, bytes: &[u8]) -> Result<Vec<Value>, String> {
    let (index, commands) = decode_snapshot(bytes)
        .map_err(|error| format!("{} bytes that are not a snapshot: {error}", bytes.len()))?;
    if let Some(named) = named.filter(|named| *named != index) {
        return Err(format!("a snapshot with index {named}, but it was taken at index {index}"));
    }
    let values: Vec<Value> = commands.into_iter().skip(1).flatten().collect();
    match values.len() as u64 == index.0 {
        true => Ok(values),
        false => Err(format!("a snapshot as of index {index} with {} commands", values.len())),
    }
}

fn decode_snapshot(bytes: &[u8]) -> Result<(Index, Vec<Option<Value>>), DecodeError> {
    let mut decoder = Decoder::new(bytes);
    let parts = (Index(decoder.decode()?), decoder.decode::<Vec<Option<Value>>>()?);
    decoder.finish()?;
    Ok(parts)
}

#[cfg(test)]
mod tests;
