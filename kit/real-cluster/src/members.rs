//! A server's record of its cluster: the number of servers, and the data directories that it has
//! seen. Two servers compare their records whenever one connects to the other, before any call.
//!
//! Without this check, these mistakes would silently lose acknowledged writes:
//!
//! - Other founders or another size. Two such majorities need not share a server. So a server does
//!   not use data that began with other numbers than its file has, and the greeting of `labrpc`
//!   compares the files. Addresses may change, because the ID identifies a server.
//! - Lost data. A server without its data has forgotten its votes, and entries that other servers
//!   rely on. So each data directory gets a random number when it is first used, and other servers
//!   remember this number. If a server returns with a different number, it has lost its data, and
//!   it ends.
//! - An older copy of the data, which is a partial loss. The other servers notice a copy of the
//!   whole directory ([`history`]). The server itself notices a journal that it has outgrown.
//! - More servers for data from a kit that did not record their number. All servers of such a
//!   cluster have data from that kit, so a server with new data does not belong to it.
//!
//! A server that is merely late or new is never refused. A number is on the disk before any other
//! server learns it, so it is lost only with the directory. A server that no other server has seen
//! counts as new.

mod file;
mod history;

use crate::program::exit_with_error;
pub(crate) use file::{delete_record, exit_if_disk_full, has_record, is_replacement};
use file::{read_record, write_record};
use history::{StartHistory, StartId};
use labrpc::tcp::Membership;
use labrt::rand::entropy;
use labrt::sync::Mutex;
use log::{info, warn};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The name of the file beside the server's journal.
const RECORD_FILE: &str = "members.json";

const RECORD_VERSION: u32 = 1;

const LOST_DATA_GUIDE: &str = "\"When a server has lost its data\" in docs/real-machines.md";

/// The number of outgrown journals that a server remembers.
const MAX_OUTGROWN_JOURNALS: usize = 1000;

/// The number of replaced directories that a server remembers per server. They must fit into its
/// greeting.
const MAX_REPLACED_DIRECTORIES: usize = 20;

pub(crate) struct MembershipGuard {
    directory: PathBuf,
    id: usize,
    record: Mutex<ClusterRecord>,
}

#[derive(Debug, Serialize, Deserialize)]
struct ClusterRecord {
    version: u32,
    /// The random number of this server's data directory.
    data: String,
    /// Whether this data replaces lost data.
    #[serde(rename = "replaces")]
    replaces_lost_data: bool,
    /// The number of each server's data directory, by server ID. `None` if this server has not seen
    /// it.
    met: Vec<Option<String>>,
    #[serde(flatten)]
    past: DataHistory,
}

/// The part of the record that earlier kits did not write.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct DataHistory {
    origin: JournalOrigin,
    /// The number of members with which the data began, if it began with this record.
    founders: Option<usize>,
    starts: StartHistory,
    /// The last start of each other server that this server has seen, by name.
    seen: BTreeMap<String, StartId>,
    /// The numbers of each other server's data directories that have been replaced, by name.
    replaced: BTreeMap<String, Vec<String>>,
    /// The fingerprints of the journal at earlier starts, if the server saved more afterwards.
    outgrown: Vec<u64>,
    /// Whether another server has shown that this directory is an older copy.
    is_outdated: bool,
    /// The term in which this server's removal was confirmed, until the server has caught up.
    #[serde(skip_serializing_if = "Option::is_none")]
    removed_in: Option<u64>,
}

/// The state of the journal when the record was created.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum JournalOrigin {
    #[default]
    Unknown,
    Empty,
    /// The journal contained state, from a cluster of unknown size.
    Inherited,
}

/// The circumstances of a server's start.
#[derive(Default)]
pub(crate) struct StartConditions {
    /// Whether the operator confirms that the old data is lost.
    pub(crate) replaces: bool,
    /// The term in which the cluster confirmed that it has removed this server.
    pub(crate) removed_in: Option<u64>,
    /// The fingerprint of the journal, or `None` if the journal is empty.
    pub(crate) journal_fingerprint: Option<u64>,
    /// The setting in the cluster's file.
    pub(crate) founders: Option<usize>,
}

/// The information that one server sends another when they connect.
#[derive(Serialize, Deserialize)]
struct Greeting {
    data: String,
    replaces: bool,
    /// The number of the receiver's data directory, if the sender has seen it.
    yours: Option<String>,
    origin: JournalOrigin,
    starts: StartHistory,
    /// The last start of the receiver that the sender has seen.
    your_start: Option<StartId>,
    /// The numbers of the receiver's last data directories that have been replaced.
    replaced: Vec<String>,
}

impl MembershipGuard {
    /// Reads the record of the server with this ID, or creates it, and adds this start.
    ///
    /// # Errors
    /// If the data belongs to a cluster with another size or other founders, if it is an older
    /// copy, or if the file cannot be used.
    pub(crate) fn open(
        directory: &Path,
        id: usize,
        servers: usize,
        opening: &StartConditions,
    ) -> Result<MembershipGuard, String> {
        let mut known =
            read_record(directory)?.unwrap_or_else(|| ClusterRecord::new(servers, opening));
        // The size of an inherited cluster came from the cluster's file, so it may be corrected.
        let are_unseen = |extra: &[Option<String>]| extra.iter().all(Option::is_none);
        if known.past.origin == JournalOrigin::Inherited
            && known.met.get(servers..).is_some_and(are_unseen)
        {
            known.met.truncate(servers);
        }
        if known.met.len() != servers {
            return Err(format!(
                "`{}` belongs to a cluster of {}, but the cluster's file lists {servers}: the \
                 number cannot change. List the same servers as before (docs/real-machines.md says \
                 how to move to a larger cluster)",
                directory.display(),
                format_server_count(known.met.len())
            ));
        }
        let past = &mut known.past;
        if let Some(first) = past.founders.filter(|it| *it != opening.founders.unwrap_or(servers)) {
            return Err(format!(
                "`{}` began with {first} of the servers as founders, and that cannot change: set \
                 `founders = {first}`. If the other servers began with another number, move this \
                 directory away instead, because it is not part of their cluster",
                directory.display()
            ));
        }
        if past.is_outdated
            || opening.journal_fingerprint.is_some_and(|it| past.outgrown.contains(&it))
        {
            return Err(outdated_copy_message(directory));
        }
        past.starts.add_start();
        past.removed_in = opening.removed_in.or(past.removed_in);
        known.replaces_lost_data |= opening.replaces;
        write_record(directory, &known)?;
        Ok(MembershipGuard { directory: directory.to_owned(), id, record: Mutex::new(known) })
    }

    /// Returns the term in which this server's removal was confirmed, until it has caught up.
    pub(crate) fn removed_in(&self) -> Option<u64> {
        self.record.lock().past.removed_in
    }

    /// Records that this server, which returned without its data, has the committed log.
    pub(crate) fn record_caught_up(&self) {
        self.update(|past| past.removed_in = None);
    }

    /// Records that the disk contains more than the journal with this fingerprint did.
    pub(crate) fn record_outgrown_journal(&self, journal: u64) {
        self.update(|past| {
            past.outgrown.push(journal);
            past.outgrown.drain(..past.outgrown.len().saturating_sub(MAX_OUTGROWN_JOURNALS));
        });
    }

    fn update(&self, change: impl FnOnce(&mut DataHistory)) {
        let mut known = self.record.lock();
        change(&mut known.past);
        write_record(&self.directory, &known).unwrap_or_else(|problem| exit_with_error(problem));
    }

    /// Returns the reason to refuse the caller, if there is one. Returns an error if `told` shows
    /// that this server itself has lost its data.
    fn check_greeting(&self, caller: usize, told: &Greeting) -> Result<Option<String>, String> {
        let mut known = self.record.lock();
        self.check_own_data(&mut known, caller, told)?;
        let refusal = known.reason_to_refuse(caller, told);
        if refusal.is_none() && known.record_greeting(caller, told) {
            // Write this before any call. Otherwise a crash could make this server forget the other
            // server's number.
            write_record(&self.directory, &known)?;
        }
        Ok(refusal)
    }

    /// Returns an error if `told` shows that this server must not run on its data.
    fn check_own_data(
        &self,
        known: &mut ClusterRecord,
        caller: usize,
        told: &Greeting,
    ) -> Result<(), String> {
        let (id, directory) = (self.id, self.directory.display());
        match &told.yours {
            _ if told.replaced.contains(&known.data) => Err(outdated_copy_message(&self.directory)),
            Some(yours) if *yours != known.data && !known.replaces_lost_data => Err(format!(
                "S{id} has lost its data: S{caller} remembers data that `{directory}` does not \
                 contain. Read {LOST_DATA_GUIDE} before you start this server with --data-is-lost"
            )),
            Some(yours) if *yours == known.data && known.past.starts.lacks(told.your_start) => {
                // Otherwise enough restarts would push the missing start out of the history.
                known.past.is_outdated = true;
                write_record(&self.directory, known)?;
                Err(outdated_copy_message(&self.directory))
            }
            None if joined_after_upgrade(known.past.origin, told.origin)
                && !known.replaces_lost_data =>
            {
                Err(format!(
                    "S{id} has no data, but S{caller} has data from an earlier kit: list the same \
                 servers as before the upgrade. If S{id} was one of them, read {LOST_DATA_GUIDE}"
                ))
            }
            _ => Ok(()),
        }
    }
}

impl ClusterRecord {
    fn new(servers: usize, opening: &StartConditions) -> ClusterRecord {
        let origin = if opening.journal_fingerprint.is_some() {
            JournalOrigin::Inherited
        } else {
            JournalOrigin::Empty
        };
        if origin == JournalOrigin::Inherited {
            warn!(
                "the data does not record its cluster's size: assuming {}",
                format_server_count(servers)
            );
        }
        info!("recording in {RECORD_FILE} that the cluster has {}", format_server_count(servers));
        let founders =
            (origin == JournalOrigin::Empty).then(|| opening.founders.unwrap_or(servers));
        let past = DataHistory { origin, founders, ..DataHistory::default() };
        ClusterRecord {
            version: RECORD_VERSION,
            data: format!("{:016x}", entropy()),
            replaces_lost_data: false,
            met: vec![None; servers],
            past,
        }
    }

    /// Returns the reason to refuse the caller's data, if there is one.
    fn reason_to_refuse(&self, caller: usize, told: &Greeting) -> Option<String> {
        let name = format!("S{caller}");
        let seen = self.past.seen.get(&name).copied();
        let is_replaced = self.past.replaced.get(&name).is_some_and(|it| it.contains(&told.data));
        let problem = match self.met.get(caller) {
            None => return Some(format!("this cluster has no S{caller}")),
            Some(_) if is_replaced => "uses data that was replaced",
            Some(Some(noted)) if *noted != told.data && !told.replaces => {
                "had other data before: it has lost its votes and entries"
            }
            Some(Some(noted)) if *noted == told.data && told.starts.lacks(seen) => {
                "uses an older copy of its data: it has lost votes and entries"
            }
            Some(None) if joined_after_upgrade(told.origin, self.past.origin) && !told.replaces => {
                "has no data from before the upgrade: list the same servers as before"
            }
            Some(_) => return None,
        };
        Some(format!("S{caller} {problem} (docs/real-machines.md)"))
    }

    /// Records the caller's data and its last start. Returns whether the record has changed.
    fn record_greeting(&mut self, caller: usize, told: &Greeting) -> bool {
        let before = self.met[caller].replace(told.data.clone());
        let is_other = before.as_ref() != Some(&told.data);
        let (name, start) = (format!("S{caller}"), told.starts.last());
        if let Some(before) = before.filter(|_| is_other) {
            let replaced = self.past.replaced.entry(name.clone()).or_default();
            replaced.insert(0, before);
            replaced.truncate(MAX_REPLACED_DIRECTORIES);
        }
        let seen = self.past.seen.remove(&name);
        self.past.seen.extend(start.map(|start| (name, start)));
        is_other || seen != start
    }
}

/// Whether a server began without data, although another one had data from an earlier kit.
fn joined_after_upgrade(server: JournalOrigin, other: JournalOrigin) -> bool {
    (server, other) == (JournalOrigin::Empty, JournalOrigin::Inherited)
}

fn outdated_copy_message(directory: &Path) -> String {
    format!(
        "`{}` contains an older copy of this server's data, which may lack acknowledged writes: \
         move the directory away, and read {LOST_DATA_GUIDE}",
        directory.display()
    )
}

impl Membership for MembershipGuard {
    fn tell(&self, to: &str) -> String {
        let known = self.record.lock();
        let yours = parse_server_id(to).and_then(|to| known.met.get(to).cloned().flatten());
        let (data, replaces) = (known.data.clone(), known.replaces_lost_data);
        let (origin, starts) = (known.past.origin, known.past.starts.clone());
        let your_start = known.past.seen.get(to).copied();
        let replaced = known.past.replaced.get(to).cloned().unwrap_or_default();
        let told = Greeting { data, replaces, yours, origin, starts, your_start, replaced };
        serde_json::to_string(&told).expect("plain data")
    }

    fn doubt(&self, caller: &str, told: &str) -> Option<String> {
        let understood = parse_server_id(caller).zip(serde_json::from_str(told).ok());
        let Some((caller, told)) = understood else {
            return Some("your greeting does not come from a server of this cluster".to_owned());
        };
        // Ends the process immediately, as after a disk failure, so that it sends no more messages.
        self.check_greeting(caller, &told).unwrap_or_else(|problem| exit_with_error(problem))
    }
}

/// Parses the ID in a server's name, such as 3 in `S3`.
fn parse_server_id(name: &str) -> Option<usize> {
    name.strip_prefix('S')?.parse().ok()
}

fn format_server_count(servers: usize) -> String {
    format!("{servers} server{}", if servers == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests;
