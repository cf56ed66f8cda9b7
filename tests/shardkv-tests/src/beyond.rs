//! The parts shared by the scenarios beyond the course (beyond-4B).
//!
//! While their faults last, these scenarios require no answers, only that no rule is broken. Once
//! all servers are up and connected again, every clerk must be answered.

use crate::groups::{GIDS, Groups};
use crate::keys::Keys;
use ::hunt::long_scenario;
use ::hunt::scenario::{Bytes, Servers, Step};
use clients::{Group, NetworkMode};
use harness::ScenarioResult;
use labrpc::LinkFaults;
use labrt::rand::{random_bool, random_range};
use labrt::thread::sleep;
use labrt::time::Duration;
use shardctrler_tests::SHARDS;

/// The size of the Raft state, in bytes, at which a snapshot is due.
const MAX_RAFT_STATE: usize = 1000;

/// A client's pause between two appends.
const APPEND_PAUSE: Duration = Duration::from_millis(30);

/// Ten clients append, each to a key in a different shard, while `disturb` causes faults. Then
/// everything is repaired, and each key must have everything that was appended to it.
pub fn disturbed(network_mode: NetworkMode, disturb: impl FnOnce(&mut Groups)) -> ScenarioResult {
    let (mut groups, mut client, keys) =
        Groups::with_keys(network_mode, Some(MAX_RAFT_STATE), SHARDS, 5);
    let crowd = keys.append_all_the_time(&mut groups, 5, APPEND_PAUSE);
    disturb(&mut groups);
    groups.mend();
    groups.set_network_mode(NetworkMode::Reliable);
    Keys::stop_appending(crowd).check(&mut client);
    groups.finish()
}

/// Plays a long scenario of the hunt. Once its faults are over, every clerk must be answered.
pub fn storm() -> ScenarioResult {
    let start =
        Step::StartWithSnapshots { servers: Servers(3), size: Bytes(MAX_RAFT_STATE as u32) };
    let mut groups = crate::hunt::play(&long_scenario("4B", start));
    // Before their logs are measured, all groups that have shards must commit something.
    let mut client = groups.make_client();
    (0..SHARDS).for_each(|key| drop(client.get(&key.to_string())));
    groups.finish()
}

impl Groups {
    /// Lets some groups join or leave, or moves a shard. At least one group stays.
    pub fn change(&mut self) {
        let groups = self.configuration().groups;
        let (present, absent): (Vec<u64>, Vec<u64>) =
            GIDS.into_iter().partition(|gid| groups.keys().any(|it| it.0 == *gid));
        match random_range(0..4) {
            0 => {
                let gid = present[random_range(0..present.len())];
                self.config_client.move_shard(random_range(0..SHARDS), gid);
            }
            1 | 2 if !absent.is_empty() => self.join(&absent[random_range(0..absent.len())..]),
            _ if present.len() > 1 => self.leave(&present[random_range(1..present.len())..]),
            _ => self.join(&absent),
        }
    }

    pub fn any(&self) -> Group {
        self.group(GIDS[random_range(0..GIDS.len())]).clone()
    }

    pub fn with_controllers(&self) -> Vec<Group> {
        let groups = GIDS.iter().map(|gid| self.group(*gid).clone());
        groups.chain([(**self.controllers()).clone()]).collect()
    }

    /// Starts the servers that are down, connects all servers, and removes the faults of their
    /// links.
    pub fn mend(&self) {
        self.set_links_between_groups(&LinkFaults::default());
        for group in self.with_controllers() {
            group.fix_links();
            for server in group.servers() {
                if !group.is_up(server) {
                    group.start(server);
                }
            }
            group.connect_all();
        }
    }
}

/// Usually sleeps for a random time of up to `longest` milliseconds.
pub fn a_while(longest: u64) {
    if random_bool(0.9) {
        sleep(Duration::from_millis(random_range(0..longest)));
    }
}
