//! Opens disks that kit 2026.2 wrote. They belong to three servers of `kvraft` that were killed,
//! and each contains a snapshot and a log. The disks open without loss, and the servers continue.
//! This also works for a service whose types have other names.

#![forbid(unsafe_code)]

use kvraft::{Clerk, KvServer, Persister, ServerId};
use labdisk::{Options, Sync};
use labgob::DecodeError;
use labrpc::{ClientEnd, Network, Server};
use labrt::sim::{Schedule, simulate};
use labrt::thread;
use labrt::time::Duration;
use labrt::world;
use rsm::{Rsm, StateMachine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::Arc;
use tempfile::TempDir;

/// This is a single test, because `read_renamed_types` affects the whole process.
#[test]
fn disks_of_the_first_release_go_on() {
    let folder = stored();
    for life in 0..2 {
        run(folder.path(), move |network, disks| {
            for (me, disk) in disks.into_iter().enumerate() {
                let mut handlers = Server::new();
                let peers = ends(&network, &format!("S{me}"));
                KvServer::new(peers, ServerId(me), disk, Some(2000)).serve(&mut handlers);
                network.add_server(format!("S{me}"), handlers);
            }
            let mut clerk = Clerk::new(ends(&network, "a clerk"));
            for (key, value) in expected() {
                let appended = "+".repeat(life * 40);
                assert_eq!(clerk.get(&key), value + &appended, "{key} in life {life}");
                (0..40).for_each(|_| clerk.append(&key, "+"));
            }
        });
    }

    labgob::read_renamed_types();
    let folder = stored();
    run(folder.path(), |network, disks| {
        let begin = |(me, disk)| {
            let mut handlers = Server::new();
            let peers = ends(&network, &format!("S{me}"));
            let server = Rsm::new(peers, ServerId(me), disk, Some(2000), Table::default());
            server.serve(&mut handlers);
            network.add_server(format!("S{me}"), handlers);
            server
        };
        let servers: Vec<_> = disks.into_iter().enumerate().map(begin).collect();
        thread::sleep(Duration::from_secs(2));
        // The first command of the current leader also commits the entries of earlier leaders.
        let look = |server: &Rsm<Table>| server.submit(Instruction::Look(Key::default()));
        servers.iter().find_map(look).expect("a leader within two seconds");
        thread::sleep(Duration::from_secs(1));
        for server in servers {
            assert_eq!(server.look(|table| table.entries.clone()), expected());
        }
    });
}

/// Returns the keys and values that the servers had stored.
fn expected() -> BTreeMap<String, String> {
    let numbers = |key| (key..=60).step_by(7).filter(|number| *number > 0);
    let value = |key| numbers(key).map(|number| format!("v{number},")).collect();
    let mut entries: BTreeMap<_, _> = (0..7).map(|key| (format!("k{key}"), value(key))).collect();
    entries.extend([("x", "after-the-snapshot"), ("empty", "")].map(|(k, v)| (k.into(), v.into())));
    entries
}

/// Returns a copy of the disks as the servers left them. The files in the repository lack the zeros
/// at their end.
fn stored() -> TempDir {
    let folder = tempfile::tempdir().expect("cannot create a temporary directory");
    for me in 0..3 {
        let kept = format!("{}/tests/kit-2026.2/server-{me}.journal", env!("CARGO_MANIFEST_DIR"));
        let directory = folder.path().join(format!("server-{me}"));
        fs::create_dir(&directory).expect("cannot create the directory");
        let journal = directory.join("journal");
        fs::copy(kept, &journal).expect("cannot copy the disk");
        let file = fs::File::options().write(true).open(journal).expect("cannot open the copy");
        file.set_len(256 << 10).expect("cannot extend the file");
    }
    folder
}

/// Runs a simulated cluster on these disks.
fn run(folder: &Path, story: impl FnOnce(Arc<Network>, Vec<Arc<Persister>>) + Send + 'static) {
    let open = |me| {
        let owner = format!("server {me} of cluster sample");
        let directory = folder.join(format!("server-{me}"));
        let disk = labdisk::open(&directory, &Options { owner, sync: Sync::Never });
        Arc::new(disk.expect("cannot open the disk"))
    };
    let disks = (0..3).map(open).collect();
    let time_limit = Duration::from_secs(100);
    let options = world::Options { name: "disks".into(), seed: 1, time_limit };
    let ended = simulate(options, Schedule::default(), move || {
        story(Arc::new(Network::new()), disks);
    });
    ended.result.expect("the simulation failed");
}

/// Returns a client end to each server.
fn ends(network: &Network, who: &str) -> Vec<ClientEnd> {
    let link = |to: usize| {
        let end = network.make_end(format!("{who} to S{to}"));
        network.connect(&format!("{who} to S{to}"), &format!("S{to}"));
        network.enable(&format!("{who} to S{to}"), true);
        end
    };
    (0..3).map(link).collect()
}

/// The store of `kvraft`, whose types and commands have other names here.
#[derive(Default, Serialize, Deserialize)]
struct Table {
    entries: BTreeMap<String, String>,
    requests: BTreeMap<u64, u64>,
}

#[derive(Serialize, Deserialize)]
enum Instruction {
    Look(Key),
    Write(Change),
}

#[derive(Default, Serialize, Deserialize)]
struct Key {
    request: (u64, u64),
    key: String,
}

#[derive(Serialize, Deserialize)]
struct Change {
    request: (u64, u64),
    kind: Kind,
    key: String,
    text: String,
}

#[derive(PartialEq, Serialize, Deserialize)]
enum Kind {
    Replace,
    Extend,
}

impl StateMachine for Table {
    type Command = Instruction;
    type Answer = usize;

    fn apply(&mut self, instruction: Instruction) -> usize {
        if let Instruction::Write(Change { kind, key, text, .. }) = instruction {
            let entry = self.entries.entry(key).or_default();
            if kind == Kind::Replace {
                entry.clear();
            }
            entry.push_str(&text);
        }
        self.entries.len()
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(self)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        *self = labgob::decode(snapshot)?;
        Ok(())
    }
}
