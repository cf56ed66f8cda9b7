//! The links between servers, and the links from clients to servers. The two kinds are independent:
//! a client may reach both sides of a partition. Services whose servers find each other through a
//! configuration get ends that reach any server by its name.

use crate::ELECTION_TIMEOUT;
use crate::cluster::{Cluster, Shared};
use crate::group::Group;
use harness::StepKind::{NetworkRestored, OneWayCuts};
use harness::log::step_of_kind;
use labrpc::{ClientEnd, Cut, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::sleep;
use labrt::time::Duration;
use log::debug;
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::Party;

/// The links from one client to every server. Clones are handles on the same links, so another
/// thread can change them while the client is waiting for an answer.
#[derive(Debug, Clone)]
pub struct ClientLinks {
    /// The names of the client's ends, one per server.
    pub(crate) ends: Vec<String>,
}

impl Group {
    /// Lets the client reach these servers.
    pub fn connect_client(&self, links: &ClientLinks, servers: impl IntoIterator<Item = usize>) {
        for server in servers {
            debug!(target: "client", "a client reaches {}", self.server_name(server));
            self.network().enable(&links.ends[server], true);
        }
    }

    /// Disconnects the client from these servers. The client's pending calls fail, but requests
    /// that it has already sent still arrive.
    pub fn disconnect_client(&self, links: &ClientLinks, servers: impl IntoIterator<Item = usize>) {
        for server in servers {
            debug!(target: "client", "a client no longer reaches {}", self.server_name(server));
            self.network().enable(&links.ends[server], false);
        }
    }

    /// Sets the faults for the client's later calls to all servers.
    pub fn set_client_links(&self, links: &ClientLinks, faults: &LinkFaults) {
        links.ends.iter().for_each(|end| self.network().set_link(end, faults.clone()));
    }

    /// Sets the faults for later calls from one server to another. They last until server `from`
    /// restarts, or until [`Group::fix_links`] is called.
    pub fn set_link(&self, from: usize, to: usize, faults: LinkFaults) {
        self.group.set_link(from, to, faults);
    }

    /// Removes the faults of all links between servers.
    pub fn fix_links(&self) {
        self.group.fix_links();
    }

    /// Connects the server and the others in both directions.
    pub fn connect(&self, server: usize, others: impl IntoIterator<Item = usize>) {
        self.group.link(server, others, true);
    }

    /// Disconnects the server and the others in both directions.
    pub fn disconnect(&self, server: usize, others: impl IntoIterator<Item = usize>) {
        self.group.link(server, others, false);
    }

    pub fn connect_all(&self) {
        self.group.connect_all();
    }

    /// Repeatedly cuts random links in one direction until `stop` is set. The links are those
    /// between servers and those from these clients. If only replies are lost, the requests are
    /// still carried out.
    pub fn cut_one_way_at_random(&self, clients: &[ClientLinks], stop: &AtomicBool) {
        let of_servers = self.group.end_names();
        let of_clients = clients.iter().flat_map(|links| &links.ends);
        let ends: Vec<&String> = of_servers.iter().chain(of_clients).collect();
        while !stop.load(Ordering::Relaxed) {
            let mut cuts = Vec::new();
            for end in &ends {
                let cut = match random_range(0..10) {
                    0 => Some(Cut::Requests),
                    1 | 2 => Some(Cut::Replies),
                    _ => None,
                };
                self.network().set_link(end, LinkFaults { cut, ..LinkFaults::default() });
                cuts.push(cut.is_some());
            }
            let is_cut = |from, to| cuts.get(from * self.group.size() + to).copied();
            let about = || self.group.about_links(false, &is_cut);
            step_of_kind(OneWayCuts, &about, format_args!("cut some links in one direction"));
            sleep(Duration::from_millis(random_range(200..1200)));
        }
        let about = || self.group.about_links(false, &|_, _| Some(false));
        step_of_kind(NetworkRestored, &about, format_args!("no link is cut any more"));
        ends.iter().for_each(|end| self.network().set_link(end, LinkFaults::default()));
    }

    /// Partitions the servers into two sides. Each server can reach only the servers on its own
    /// side.
    pub fn partition(&self, one: &[usize], other: &[usize]) {
        self.group.partition(one, other);
    }

    /// Returns a majority without the leader, and a minority whose last server is the leader. If no
    /// server leads, server 0 takes the leader's place.
    pub fn make_partition(&self) -> (Vec<usize>, Vec<usize>) {
        split_majority(self.size(), self.leader().unwrap_or(0))
    }

    /// Repeatedly partitions the servers at random until `stop` is set. A side may be empty.
    pub fn partition_at_random(&self, stop: &AtomicBool) {
        while !stop.load(Ordering::Relaxed) {
            let (one, other): (Vec<_>, Vec<_>) = self.servers().partition(|_| random_bool(0.5));
            self.partition(&one, &other);
            sleep(ELECTION_TIMEOUT + Duration::from_millis(random_range(0..200)));
        }
    }
}

impl Shared {
    /// Creates an end to the server with this name. The server does not have to exist.
    fn make_end_to(&self, from: Party, server: &str) -> ClientEnd {
        let (network, name) = (self.testbed.network(), self.testbed.new_end_name());
        let end = match self.testbed.server_number(server) {
            Some(to) => network.make_end_between(&name, from, to),
            None => network.make_end(&name),
        };
        network.connect(&name, server);
        network.enable(&name, true);
        if let Party::Server(_) = from {
            let mut between_groups = self.between_groups.lock();
            network.set_link(&name, between_groups.faults.clone());
            between_groups.ends.push(name);
        }
        end
    }
}

/// Splits the servers into a majority without `last`, and a minority whose last server is `last`.
fn split_majority(servers: usize, last: usize) -> (Vec<usize>, Vec<usize>) {
    let mut majority: Vec<_> = (0..servers).filter(|it| *it != last).collect();
    let mut minority = majority.split_off(servers / 2 + 1);
    minority.push(last);
    (majority, minority)
}

/// A function that returns an end to the server with the given name. It always returns the same end
/// for the same name.
pub type MakeEnd = Arc<dyn Fn(&str) -> ClientEnd + Send + Sync>;

/// Creates a function that makes ends for this party. The ends stay enabled forever.
pub(crate) fn make_end(shared: &Arc<Shared>, from: Party) -> MakeEnd {
    // This end is for servers that are still running when the test is over.
    let to_nobody = shared.testbed.network().make_end(shared.testbed.new_end_name());
    let made = Mutex::internal(BTreeMap::new());
    // Weak, because servers own the returned function.
    let shared = Arc::downgrade(shared);
    Arc::new(move |server| {
        let Some(shared) = shared.upgrade() else { return to_nobody.clone() };
        let make = || shared.make_end_to(from, server);
        made.lock().entry(server.to_owned()).or_insert_with(make).clone()
    })
}

/// The links between servers of different groups, which find each other by name.
#[derive(Default)]
pub(crate) struct BetweenGroups {
    ends: Vec<String>,
    /// The faults of ends that are created from now on.
    faults: LinkFaults,
}

impl Cluster {
    /// Sets the faults for later calls from each group to the others.
    pub fn set_links_between_groups(&self, faults: &LinkFaults) {
        let mut between_groups = self.shared.between_groups.lock();
        between_groups.faults = faults.clone();
        between_groups.ends.iter().for_each(|end| self.network().set_link(end, faults.clone()));
    }
}

#[cfg(test)]
mod tests;
