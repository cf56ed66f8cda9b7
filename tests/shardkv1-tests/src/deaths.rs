//! Lets the hunt of 5B kill the controller that is at work.
//!
//! A dead controller's further calls are lost, and never end. Its requests in flight may still
//! arrive, and groups must cope with that. But a late write to the store would make it a rival of
//! its successor, which only 5C has to handle. So no controller dies while its request to the store
//! may be in flight; `cut_at_each_request_5b` covers the moments between those requests.

use crate::Controller;
use crate::deployment::{STORE_SERVER, students_controller};
use crate::generator::ADMINISTRATOR;
use harness::{ServerGroup, step};
use kvsrv1_tests::Task;
use labrpc::{ClientEnd, LinkFaults};
use labrt::channel::{Sender, unbounded};
use labrt::sync::Mutex;
use labrt::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use trace::{Event, EventKind, Failure, Party, Reaction, Watcher};

const CLIENT: Party = Party::Client(ADMINISTRATOR.0 as usize);

/// Longer than any test.
const FOREVER: Duration = Duration::from_secs(3600);

#[derive(Clone)]
pub(crate) struct Deaths {
    /// Any group, for its testbed.
    group: ServerGroup,
    servers: Vec<String>,
    at_work: Arc<Mutex<Option<Mortal>>>,
    store_calls: StoreCalls,
}

struct Mortal {
    end_names: Vec<String>,
    has_ended: Sender<()>,
}

/// The administrator's calls that the store may yet carry out.
#[derive(Clone)]
struct StoreCalls(Arc<Mutex<BTreeSet<u64>>>);

impl Deaths {
    /// `servers` are the names of all servers that a controller may call.
    pub(crate) fn new(group: &ServerGroup, servers: Vec<String>) -> Deaths {
        let store_calls = StoreCalls(Arc::new(Mutex::internal(BTreeSet::new())));
        group.testbed().events().stream().watch(store_calls.clone());
        let at_work = Arc::new(Mutex::new(None));
        Deaths { group: group.clone(), servers, at_work, store_calls }
    }

    /// Lets a new controller work until it returns or dies. Returns whether it has survived.
    pub(crate) fn survives(
        &self,
        mut controller: Controller,
        work: impl FnOnce(&mut Controller) + Send + 'static,
    ) -> bool {
        let (end_names, ends) = self.make_ends();
        let to_unknown = controller.cluster.make_end(controller.number);
        let make_end =
            move |name: &str| ends.get(name).cloned().unwrap_or_else(|| to_unknown(name));
        controller.students = students_controller(Arc::new(make_end));
        controller.may_be_cut_off = true;
        let (has_ended, end) = unbounded();
        *self.at_work.lock() = Some(Mortal { end_names, has_ended: has_ended.clone() });
        Task::start("a controller", move || {
            work(&mut controller);
            // Nobody waits for a dead controller.
            let _ = has_ended.send(());
        });
        let _ = end.recv();
        self.at_work.lock().take().is_some()
    }

    /// Returns whether a controller has died.
    pub(crate) fn kill(&self) -> bool {
        let mut at_work = self.at_work.lock();
        let Some(mortal) = at_work.as_ref().filter(|_| self.store_calls.are_over()) else {
            return false;
        };
        let network = self.group.testbed().network();
        let silence =
            LinkFaults { request_loss: 1.0, request_delay: FOREVER, ..LinkFaults::default() };
        mortal.end_names.iter().for_each(|end| network.set_link(end, silence.clone()));
        // It may have called the store in between. Then its calls fail, and it lives on.
        if !self.store_calls.are_over() {
            for end in &mortal.end_names {
                network.set_link(end, LinkFaults::default());
                network.enable(end, false);
                network.enable(end, true);
            }
            return false;
        }
        step!("the controller of client {ADMINISTRATOR} dies");
        let _ = mortal.has_ended.send(());
        *at_work = None;
        true
    }

    /// Returns the names of new ends, and these ends by the names of their servers.
    fn make_ends(&self) -> (Vec<String>, BTreeMap<String, ClientEnd>) {
        let testbed = self.group.testbed();
        let network = testbed.network();
        let make = |server: &String| {
            let name = testbed.new_end_name();
            let number = testbed.server_number(server).expect("the server exists");
            let end = network.make_end_between(&name, CLIENT, number);
            network.connect(&name, server);
            network.enable(&name, true);
            (name, (server.clone(), end))
        };
        self.servers.iter().map(make).unzip()
    }
}

impl StoreCalls {
    fn are_over(&self) -> bool {
        self.0.lock().is_empty()
    }
}

impl Watcher for StoreCalls {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        match &event.what {
            EventKind::Sent { call, contents: None }
                if call.from == Some(CLIENT) && call.to == Some(STORE_SERVER) =>
            {
                self.0.lock().insert(call.number);
            }
            EventKind::Answered { call, .. }
            | EventKind::Failed { call, why: Failure::Unreachable | Failure::RequestLost }
                if call.to == Some(STORE_SERVER) =>
            {
                self.0.lock().remove(&call.number);
            }
            EventKind::Planned { call, request_delay, .. }
                if *request_delay >= FOREVER.as_secs_f64() =>
            {
                self.0.lock().remove(&call.number);
            }
            _ => {}
        }
        None
    }
}
