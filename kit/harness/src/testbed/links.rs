//! The links between the servers of a group, and their faults.
//!
//! A test either isolates single servers and lets them rejoin, as in the course's Lab 2, or changes
//! the links between pairs of servers, as in its Lab 3. After such a change, a server counts as
//! connected if it reaches a majority.

use super::group::{GroupState, Roster};
use super::{ServerGroup, Testbed};
use crate::StepKind::{FaultyLinks, NetworkRestored, Partition};
use crate::log::step_of_kind;
use crate::{ServerLife, step};
use labrpc::{ClientEnd, Cut, LinkFaults};
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::mem;
use trace::{About, EventKind, Party};

/// The maximum time between the arrivals of messages that have piled up.
const PILE_SPREAD: Duration = Duration::from_millis(2);

impl ServerGroup {
    pub fn is_connected(&self, server: usize) -> bool {
        self.lock().slots[server].is_connected
    }

    /// Disconnects the server from all others. It keeps running.
    pub fn isolate(&self, server: usize) {
        let name = self.server_name(server);
        step!(Disconnect(name), "disconnect {name}");
        self.mark_connected(server, false);
        let ends = self.lock().link(server, self.servers(), false);
        self.enable(&ends, false);
    }

    /// Connects the server with all others that are connected, in both directions.
    pub fn rejoin(&self, server: usize) {
        let name = self.server_name(server);
        step!(Connect(name), "connect {name}");
        self.mark_connected(server, true);
        let others: Vec<usize> = self.servers().filter(|it| self.is_connected(*it)).collect();
        let ends = self.lock().link(server, others, true);
        self.enable(&ends, true);
    }

    /// Enables or disables the links between the server and the others, in both directions.
    pub fn link(&self, server: usize, others: impl IntoIterator<Item = usize>, enabled: bool) {
        let others: Vec<usize> = others.into_iter().collect();
        let ends = self.lock().link(server, others.iter().copied(), enabled);
        for changed in others.into_iter().chain([server]) {
            let reaches_majority = self.lock().slots[changed].reachable.len() > self.size() / 2;
            if reaches_majority != self.is_connected(changed) {
                self.mark_connected(changed, reaches_majority);
            }
        }
        self.enable(&ends, enabled);
    }

    pub fn connect_all(&self) {
        let about = || self.about_links(true, &|_, _| Some(false));
        step_of_kind(NetworkRestored, &about, format_args!("connect {}", self.all_servers()));
        self.servers().for_each(|server| self.link(server, self.servers(), true));
    }

    /// Partitions the servers into two sides. Each server can reach only the servers on its own
    /// side.
    pub fn partition(&self, one: &[usize], other: &[usize]) {
        let side = |server| [one, other].iter().position(|side| side.contains(&server));
        let about = || self.about_links(true, &|from, to| Some(side(from)? != side(to)?));
        let sides = [one, other].map(|side| self.names(side)).join(" | ");
        step_of_kind(Partition, &about, format_args!("partition: {sides}"));
        for (side, rest) in [(one, other), (other, one)] {
            for server in side {
                self.link(*server, rest.iter().copied(), false);
                self.link(*server, side.iter().copied(), true);
            }
        }
    }

    /// Sets the faults for later calls from one server to another. They stay when either server
    /// crashes, until [`ServerGroup::fix_links`] is called.
    pub fn set_link(&self, from: usize, to: usize, faults: LinkFaults) {
        let (caller, receiver) = (self.server_name(from), self.server_name(to));
        let is_cut = |one, other| ((one, other) == (from, to)).then_some(faults.cut.is_some());
        let about = || self.about_links(false, &is_cut);
        step_of_kind(
            FaultyLinks,
            &about,
            format_args!("link from {caller} to {receiver}: {faults}"),
        );
        self.lock().link_faults.insert((from, to), faults.clone());
        self.set_faults(from, to, faults);
    }

    /// Cuts the link between two servers in both directions. Messages in flight still arrive.
    pub fn cut_link(&self, one: usize, other: usize) {
        self.set_link(one, other, LinkFaults::cut(Cut::Requests));
        self.set_link(other, one, LinkFaults::cut(Cut::Requests));
    }

    /// Removes the faults of all links between the servers.
    pub fn fix_links(&self) {
        let about = || self.about_links(false, &|_, _| Some(false));
        let servers = self.all_servers();
        step_of_kind(NetworkRestored, &about, format_args!("fix all links between {servers}"));
        self.lock().link_faults.clear();
        for end in self.end_names() {
            self.testbed.network.set_link(&end, LinkFaults::default());
        }
    }

    /// Describes a step for the picture. `is_cut` returns `None` for a link that does not change.
    pub fn about_links(
        &self,
        is_partition: bool,
        is_cut: &dyn Fn(usize, usize) -> Option<bool>,
    ) -> Option<About> {
        let first = self.numbers_in_events().start;
        let mut cuts = Vec::new();
        for from in self.servers() {
            for to in self.others(from) {
                cuts.extend(is_cut(from, to).map(|is_cut| (first + from, first + to, is_cut)));
            }
        }
        Some(About::Links { is_partition, cuts })
    }

    /// Lets the server's next incarnation begin without faults on its links to others.
    pub fn forget_link_faults(&self, server: usize) {
        self.lock().link_faults.retain(|(from, _), _| *from != server);
    }

    /// Delays all messages to the server, requests and replies, for `duration`. They arrive
    /// together at the end, as if the server had been asleep. Links with their own faults do not
    /// change.
    pub fn pile_up(&self, server: usize, duration: Duration) {
        let name = self.server_name(server);
        step!(LateMessages, "messages to {name} pile up for {duration:?}");
        let end = Instant::now() + duration;
        let is_sound = |link: &(usize, usize)| !self.lock().link_faults.contains_key(link);
        let others = || self.others(server);
        let requests: Vec<_> = others().map(|other| (other, server)).filter(is_sound).collect();
        let replies: Vec<_> = others().map(|other| (server, other)).filter(is_sound).collect();
        loop {
            let left = end.saturating_duration_since(Instant::now());
            for (from, to) in &requests {
                self.set_faults(*from, *to, LinkFaults::late_requests(left));
            }
            for (from, to) in &replies {
                self.set_faults(*from, *to, LinkFaults::late_replies(left));
            }
            if left.is_zero() {
                break;
            }
            thread::sleep(PILE_SPREAD.min(left));
        }
    }

    /// The names of the current ends of all servers to each other.
    pub fn end_names(&self) -> Vec<String> {
        self.lock().slots.iter().flat_map(|slot| slot.ends.clone()).collect()
    }

    /// Creates disabled ends from client `number` to all servers. Returns their names and the ends.
    pub fn make_client_ends(&self, number: usize) -> (Vec<String>, Vec<ClientEnd>) {
        let network = &self.testbed.network;
        let make = |name: &str, to| network.make_end_between(name, Party::Client(number), to);
        self.testbed.make_ends(self.state(), make)
    }

    /// Creates ends from the server to each server of another group. They stay enabled until this
    /// server crashes.
    ///
    /// # Panics
    /// If no group has this name.
    #[track_caller]
    pub fn make_ends_to_group(&self, server: usize, group: &str) -> Vec<ClientEnd> {
        let (testbed, life) = (&self.testbed, self.life(server));
        let make = |name: &str, to| testbed.network.make_end_of(name, life.on_network(), to);
        let (names, ends) = testbed.make_ends(&testbed.groups[testbed.group_index(group)], make);
        self.enable(&names, true);
        self.lock().slots[server].ends_to_other_groups.extend(names);
        ends
    }

    /// Gives the server new ends, so that those of its last incarnation stay disabled forever. The
    /// faults of its links stay.
    pub(super) fn make_peer_ends(&self, server: usize, life: &ServerLife) -> Vec<ClientEnd> {
        let network = &self.testbed.network;
        let make = |name: &str, to| network.make_end_of(name, life.on_network(), to);
        let (names, ends) = self.testbed.make_ends(self.state(), make);
        self.lock().slots[server].ends = names;
        for peer in self.servers() {
            let faults = self.lock().link_faults.get(&(server, peer)).cloned();
            faults.into_iter().for_each(|faults| self.set_faults(server, peer, faults));
        }
        ends
    }

    /// Disables the ends of a server that has crashed. If requests outlive their receiver, the
    /// other servers' ends to it stay enabled.
    pub(super) fn unlink_crashed(&self, server: usize, requests_outlive: bool) {
        if self.is_connected(server) {
            self.mark_connected(server, false);
        }
        let mut roster = self.lock();
        let both_ways = roster.link(server, self.servers(), false);
        let slot = &mut roster.slots[server];
        let mut ends = if requests_outlive { slot.ends.clone() } else { both_ways };
        ends.extend(mem::take(&mut slot.ends_to_other_groups));
        drop(roster);
        self.enable(&ends, false);
    }

    fn mark_connected(&self, server: usize, is_connected: bool) {
        self.lock().slots[server].is_connected = is_connected;
        let server = self.state().number_in_events(server);
        self.testbed.events.record(match is_connected {
            true => EventKind::Connected { server },
            false => EventKind::Disconnected { server },
        });
    }

    fn enable(&self, ends: &[String], enabled: bool) {
        ends.iter().for_each(|end| self.testbed.network.enable(end, enabled));
    }

    fn set_faults(&self, from: usize, to: usize, faults: LinkFaults) {
        let end = self.lock().slots[from].ends[to].clone();
        self.testbed.network.set_link(&end, faults);
    }

    fn all_servers(&self) -> String {
        match self.testbed.groups.len() {
            1 => String::from("all servers"),
            _ => format!("all servers of group {}", self.state().group.name),
        }
    }

    fn names(&self, servers: &[usize]) -> String {
        servers.iter().map(|server| self.server_name(*server)).collect::<Vec<_>>().join(" ")
    }
}

impl Testbed {
    /// Creates a disabled end to each server of a group. `make` gets a new name and the server's
    /// number in the events. Returns the names and the ends.
    fn make_ends(
        &self,
        to: &GroupState,
        make: impl Fn(&str, usize) -> ClientEnd,
    ) -> (Vec<String>, Vec<ClientEnd>) {
        let make_one = |server| {
            let name = self.new_end_name();
            let end = make(&name, to.number_in_events(server));
            self.network.connect(&name, &to.server_name(server));
            (name, end)
        };
        to.servers().map(make_one).unzip()
    }
}

impl Roster {
    /// Records whether the server and the others can reach each other. Returns the names of the
    /// ends between them, in both directions. A server that has not started yet has no ends.
    ///
    /// A fix: when the course disconnects the opposite direction, it mistakes the other server's
    /// position in the list for its number, and so checks whether the wrong server has started.
    fn link(
        &mut self,
        server: usize,
        others: impl IntoIterator<Item = usize>,
        enabled: bool,
    ) -> Vec<String> {
        let mut ends = Vec::new();
        for (from, to) in others.into_iter().flat_map(|other| [(server, other), (other, server)]) {
            let slot = &mut self.slots[from];
            match enabled {
                true => slot.reachable.insert(to),
                false => slot.reachable.remove(&to),
            };
            ends.extend(slot.ends.get(to).cloned());
        }
        ends
    }
}
