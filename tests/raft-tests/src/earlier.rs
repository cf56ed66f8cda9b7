//! Names from earlier releases, for the scenarios that use them.

#![allow(deprecated)]

use crate::cluster::Cluster;
use crate::protocol_counts::ProtocolCounts;
use crate::services::Service;
use harness::NetworkMode;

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
