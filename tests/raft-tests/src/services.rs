//! The services on top of the Rafts: what they have applied, how slow each is, and when it takes
//! snapshots.

use crate::SNAPSHOT_INTERVAL;
use crate::value::Value;
use harness::checks::{Commands, Redelivery};
use harness::{Slow, Slowness, step};
use labrt::sync::Mutex;
use raft::Index;

/// The kind of service that applies the commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Service {
    /// Remembers every command and ignores snapshots (2A to 2C).
    Plain,
    /// Takes a snapshot every [`SNAPSHOT_INTERVAL`] commands (2D).
    Snapshotting,
}

/// When a service takes a snapshot: after the command at index `interval - 1 - offset`, and every
/// `interval` commands from then on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Snapshots {
    /// The number of commands from one snapshot to the next.
    pub interval: u64,
    /// Moves each snapshot this many commands earlier.
    pub offset: u64,
}

impl Snapshots {
    pub(crate) fn is_due(self, index: Index) -> bool {
        (index.0 + 1 + self.offset).is_multiple_of(self.interval)
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct ServicePlan {
    pub(crate) slow: Slow,
    pub(crate) snapshots: Snapshots,
}

/// The state that the test's thread shares with the appliers.
pub(crate) struct Services {
    pub(crate) kind: Service,
    pub(crate) plans: Mutex<Vec<ServicePlan>>,
    /// An incarnation changes this record only if, with the lock held, its life is not over. The
    /// next incarnation takes the lock after that life has ended, so it never sees a late change.
    pub(crate) commands: Mutex<Commands<Value>>,
}

fn in_words(Slow { one_in, longest }: Slow) -> String {
    match one_in {
        0 => String::from("fast"),
        _ => format!("slow one time in {one_in}, by up to {} ms", longest.as_millis()),
    }
}

impl Services {
    /// Creates services that are all equally slow, with snapshots at the course's indexes.
    pub(crate) fn new(servers: usize, kind: Service) -> Services {
        let slowness = Slowness::of_world();
        step!("services are {}; disks are {}", in_words(slowness.service), in_words(slowness.disk));
        let snapshots = Snapshots { interval: SNAPSHOT_INTERVAL, offset: 0 };
        let plans =
            Mutex::internal(vec![ServicePlan { slow: slowness.service, snapshots }; servers]);
        let redelivery = match kind {
            Service::Plain => Redelivery::Allowed,
            Service::Snapshotting => Redelivery::Refused,
        };
        Services { kind, plans, commands: Mutex::internal(Commands::new(servers, redelivery)) }
    }

    pub(crate) fn plan(&self, server: usize) -> ServicePlan {
        self.plans.lock()[server]
    }
}
