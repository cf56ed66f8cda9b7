//! Names from earlier releases, for the scenarios that use them.

#![allow(deprecated)]

use crate::beyond::{RetryRounds, old_leader_in_rounds};
use crate::cluster::Cluster;
use harness::{NetworkMode, ScenarioResult};
use std::ops::Range;

/// The arguments of [`Cluster::new`]. `Cluster::from(setup)` starts the cluster.
#[deprecated = "use `Cluster::new(servers, network_mode, max_raft_state)`"]
#[derive(Debug, Clone, Copy)]
pub struct Setup {
    pub servers: usize,
    pub network_mode: NetworkMode,
    pub max_raft_state: Option<usize>,
}

impl From<Setup> for Cluster {
    fn from(setup: Setup) -> Cluster {
        Cluster::new(setup.servers, setup.network_mode, setup.max_raft_state)
    }
}

impl Cluster {
    /// Starts servers that take no snapshots, on an unreliable network.
    #[deprecated = "use `Cluster::new(servers, NetworkMode::Unreliable, None)`"]
    pub fn unreliable(servers: usize) -> Cluster {
        Cluster::new(servers, NetworkMode::Unreliable, None)
    }
}

/// An argument of [`retries`](crate::beyond::retries).
#[deprecated = "use `retries(max_raft_state)`"]
#[derive(Debug, Clone, Copy)]
pub struct Retries {
    pub rounds: usize,
    pub max_raft_state: Option<usize>,
}

impl RetryRounds for Retries {
    fn rounds_and_limit(self) -> (usize, Option<usize>) {
        (self.rounds, self.max_raft_state)
    }
}

/// The arguments of [`old_leader`](crate::beyond::old_leader).
#[deprecated = "use `old_leader(others, max_raft_state)`"]
#[derive(Debug, Clone)]
pub struct OldLeader {
    pub rounds: usize,
    pub others: Range<usize>,
    pub max_raft_state: Option<usize>,
}

impl OldLeader {
    /// Plays the scenario.
    pub fn play(self) -> ScenarioResult {
        old_leader_in_rounds(self.rounds, self.others, self.max_raft_state)
    }
}
