//! Names from earlier releases, for the scenarios that use them.

#![allow(deprecated)]

use crate::beyond::{silent, start_some};
use crate::cluster::Cluster;
use crate::protocol_counts::ProtocolCounts;
use crate::services::Service;
use harness::NetworkMode;
use harness::checks::stop_if_failed;
use labrpc::Faults;
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::Duration;

/// The arguments of [`Cluster::new`]. `Cluster::from(setup)` starts the cluster.
#[deprecated = "use `Cluster::new(servers, network_mode, service)`"]
#[derive(Debug, Clone, Copy)]
pub struct Setup {
    pub servers: usize,
    pub network_mode: NetworkMode,
    pub service: Service,
}

impl From<Setup> for Cluster {
    fn from(setup: Setup) -> Cluster {
        Cluster::new(setup.servers, setup.network_mode, setup.service)
    }
}

/// Counts the leaders that start an election although a majority answers them.
#[deprecated = "use `ProtocolCounts`"]
#[derive(Clone)]
pub struct AnsweredLeaders(ProtocolCounts);

impl AnsweredLeaders {
    /// Returns the number of such elections.
    pub fn candidacies(&self) -> usize {
        self.0.elections_of_answered_leaders()
    }
}

impl Cluster {
    /// Watches the leaders from now on.
    #[deprecated = "use `count_protocol` and `elections_of_answered_leaders`"]
    pub fn watch_leaders(&self) -> AnsweredLeaders {
        AnsweredLeaders(self.count_protocol())
    }
}

/// Messages are delayed, lost, duplicated and reordered, links fail one by one, servers crash at
/// any moment, and all servers are given commands. Calls `also` in each round. In the end, all
/// faults are over.
#[deprecated = "write a scenario file, or let the hunt generate one (docs/hunt.md)"]
pub fn disturb(cluster: &Cluster, also: impl Fn()) {
    let default = Faults::default();
    cluster.network().set_faults(Faults { duplication: 0.2, reordering: 0.3, ..default });
    for _ in 0..60 {
        stop_if_failed();
        match random_range(0..10) {
            0 => cluster.network().set_long_reordering(random_bool(0.5)),
            1 => cluster.fix_links(),
            2 => cluster.cut_link(cluster.random_server(), cluster.random_server()),
            3 => cluster.set_link(cluster.random_server(), cluster.random_server(), silent()),
            4 => cluster.restart(cluster.random_server()),
            5 => cluster.servers().for_each(|server| cluster.restart(server)),
            _ => {}
        }
        cluster.servers().for_each(|server| start_some(cluster, server, 0..4));
        also();
        sleep(Duration::from_millis(random_range(0..200)));
    }
    cluster.network().set_long_reordering(false);
    cluster.network().set_reliable(true);
    cluster.fix_links();
}
