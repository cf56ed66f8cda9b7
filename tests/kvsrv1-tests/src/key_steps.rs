//! The steps of a hunt in which clients read and write keys.

use crate::client::Client;
use ::hunt::scenario::{self, Action, KeyOperation, Party, Step, Times};
use ::hunt::{ClientQueues, Stage, Workload};
use harness::ServerGroup;
use kvsrv1::KvClerk;
use labrt::record::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Turns steps into the work of clients.
#[derive(Default)]
pub struct KeySteps {
    used_keys: BTreeSet<String>,
    /// The latest version of each key that each client has seen.
    versions: Arc<Mutex<BTreeMap<(usize, String), u64>>>,
}

impl KeySteps {
    /// Returns the work of one step. `puts` names the version that the client has seen last, and
    /// `appends to` reads the key first. A client whose put does not say Ok reads the key again.
    pub fn work(
        &mut self,
        operation: KeyOperation,
        key: String,
        Times(times): Times,
    ) -> impl FnOnce(&mut Client) + Send + use<> {
        self.used_keys.insert(key.clone());
        let versions = self.versions.clone();
        move |client| {
            let entry = (client.number(), key.clone());
            let read = |client: &mut Client| client.get(&key).map_or(0, |(_, version)| version);
            let mut version = versions.lock().get(&entry).copied().unwrap_or(0);
            for _ in 0..times {
                if operation != KeyOperation::Put {
                    version = read(client);
                }
                if operation != KeyOperation::Get {
                    let is_done = client.put(&key, &client.new_value(), version).is_ok();
                    version = if is_done { version + 1 } else { read(client) };
                }
            }
            versions.lock().insert(entry, version);
        }
    }

    /// Returns work that reads every key that has been used, or one key if none has.
    pub fn read_all(&self) -> impl FnOnce(&mut Client) + Send + use<> {
        let mut keys = self.used_keys.clone();
        if keys.is_empty() {
            keys.insert(String::from("0"));
        }
        move |client| keys.iter().for_each(|key| drop(client.get(key)))
    }
}

/// The workload of a hunt on a single group.
pub struct KeyClients {
    group: ServerGroup,
    clients: ClientQueues<Client>,
    steps: KeySteps,
}

impl KeyClients {
    pub fn start(group: &ServerGroup, make_client: impl FnMut(usize) -> Client) -> KeyClients {
        let clients = ClientQueues::start(make_client);
        KeyClients { group: group.clone(), clients, steps: KeySteps::default() }
    }
}

impl Workload for KeyClients {
    fn groups(&self) -> Vec<ServerGroup> {
        vec![self.group.clone()]
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        let Step::UseKey { client, operation, key, times } = *step else { return false };
        self.clients.push(client, self.steps.work(operation, key.to_string(), times));
        true
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        self.clients.check_answered(stage);
        self.clients.push(scenario::Client(1), self.steps.read_all());
        self.clients.check_answered(stage);
    }
}

/// Adapts a generated step. If the network copied a put, and the copy were done first, even a
/// correct clerk would report the put as refused.
pub fn hold_instead_of_copying(step: &mut Step) {
    if let Step::Intercept {
        action: action @ Action::Duplicate,
        from: Party::Client(_) | Party::Anyone,
        ..
    } = step
    {
        *action = Action::Hold;
    }
}
