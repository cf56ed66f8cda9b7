//! A random simulation of three groups. Each group has a log and two servers, which apply it at
//! their own pace, and restart from a snapshot. Any server may believe that it is the leader: it
//! sends shards, and puts commands into the log, based on what it has applied so far. Messages
//! arrive late, and more than once, and some refer to configurations that never existed. In
//! between, configurations change, and clerks write to any group.
//!
//! Checked after every step: no two groups serve the same shard, configurations increase one by
//! one, and every write is executed once. At the end, everything settles: each shard is in one
//! place, with all writes.

use super::*;
use crate::message::PutAppend;
use crate::shard::shard_of;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const GROUPS: [Gid; 3] = [Gid(100), Gid(101), Gid(102)];
const CLERKS: usize = 3;

/// One event. The numbers choose what it affects, whatever exists at the time.
#[derive(Clone, Debug)]
enum Step {
    /// The controllers give each of the first two shards to a group, or to none.
    Change([usize; 2]),
    /// A server applies some of its group's log.
    Apply { server: (usize, usize), commands: usize },
    /// A server does what a leader does by itself: sends shards, or goes on to the next
    /// configuration.
    Lead { server: (usize, usize) },
    /// A message arrives at a server of its group; the number counts back from the newest message.
    /// It may arrive again. A server that does not lead puts nothing into the log.
    Arrive { sent_last: usize, server: usize, leads: bool },
    /// A shard from a configuration that does not exist yet, or its deletion, gets into a group's
    /// log.
    Invent { group: usize, ahead: u64, shard: usize },
    /// A clerk sends its request to a group, for the first time or again.
    Write { clerk: usize, group: usize },
    /// A server restarts: the first from its snapshot, the second from the beginning of the log.
    Restart { server: (usize, usize) },
}

fn step() -> impl Strategy<Value = Step> {
    let server = || (0..GROUPS.len(), 0..2usize);
    let sent_last = || prop_oneof![3 => 0..4usize, 1 => 0..50usize];
    prop_oneof![
        2 => prop::array::uniform2(0..=GROUPS.len()).prop_map(Step::Change),
        // The second server is behind.
        10 => (0..GROUPS.len()).prop_map(|group| Step::Apply { server: (group, 0), commands: 10 }),
        1 => (0..GROUPS.len(), 0..30usize)
            .prop_map(|(group, commands)| Step::Apply { server: (group, 1), commands }),
        10 => server().prop_map(|server| Step::Lead { server }),
        10 => (sent_last(), 0..2usize, prop::bool::weighted(0.8))
            .prop_map(|(sent_last, server, leads)| Step::Arrive { sent_last, server, leads }),
        1 => (0..GROUPS.len(), 0..3u64, 0..=SHARDS)
            .prop_map(|(group, ahead, shard)| Step::Invent { group, ahead, shard }),
        8 => (0..CLERKS, 0..GROUPS.len()).prop_map(|(clerk, group)| Step::Write { clerk, group }),
        1 => server().prop_map(|server| Step::Restart { server }),
    ]
}

/// The whole simulated system.
struct World {
    configs: Vec<Config>,
    groups: Vec<Replicas>,
    /// All messages sent so far, each with the group that sent it.
    messages: Vec<(usize, Install)>,
    /// The number of each clerk's current request.
    requests: [u64; CLERKS],
    /// What was written to each shard.
    written: [String; SHARDS],
}

struct Replicas {
    log: Vec<Command>,
    /// Two servers, and how much of the log each has applied.
    servers: [(Group, usize); 2],
    /// How much of the log any server has applied.
    applied: usize,
}

impl World {
    fn new() -> World {
        let replicas = |gid: &Gid| {
            let server = || (Group::after(*gid, &[]), 0);
            Replicas { log: Vec::new(), servers: [server(), server()], applied: 0 }
        };
        World {
            configs: vec![Config::default()],
            groups: GROUPS.iter().map(replicas).collect(),
            messages: Vec::new(),
            requests: [1; CLERKS],
            written: Default::default(),
        }
    }

    fn play(&mut self, step: Step) {
        match step {
            Step::Change(owners) => {
                let [first, second] =
                    owners.map(|owner| GROUPS.get(owner).copied().unwrap_or(Gid::NONE));
                let owners = [first, second, GROUPS[0]];
                self.configs.push(config(self.configs.len() as u64, &owners));
            }
            Step::Apply { server, commands } => {
                for _ in 0..commands {
                    self.apply_next(server);
                }
            }
            Step::Lead { server: (group, server) } => self.lead(group, server),
            Step::Arrive { sent_last, server, leads } => {
                if let Some(message) = self.messages.len().checked_sub(sent_last + 1) {
                    self.arrive(message, server, leads);
                }
            }
            Step::Invent { group, ahead, shard } => {
                let configuration = self.configs.len() as u64 + ahead;
                let is_known = |state: &Group| {
                    state.awaits(configuration, shard) || state.has_received(configuration, shard)
                };
                let Replicas { log, servers, .. } = &mut self.groups[group];
                assert!(!servers.iter().any(|(state, _)| is_known(state)));
                let contents = Shard::default();
                log.push(Command::Install(Install { configuration, shard, contents }));
                log.push(Command::Delete { configuration, shard });
            }
            Step::Write { clerk, group } => {
                let request = append(clerk as u64, self.requests[clerk], self.shard(clerk), "");
                let value = format!("{clerk}.{} ", self.requests[clerk]);
                self.groups[group].log.push(Command::PutAppend(PutAppend { value, ..request }));
            }
            Step::Restart { server: (group, server) } => {
                let (state, applied) = &mut self.groups[group].servers[server];
                if server == 0 {
                    *state = state.restarted();
                } else {
                    (*state, *applied) = (Group::after(GROUPS[group], &[]), 0);
                }
            }
        }
        self.check();
    }

    /// The shard that the clerk's current request writes to.
    fn shard(&self, clerk: usize) -> usize {
        (clerk + self.requests[clerk] as usize) % 3
    }

    fn lead(&mut self, group: usize, server: usize) {
        let Replicas { log, servers, .. } = &mut self.groups[group];
        let state = &servers[server].0;
        let next = state.next_configuration().and_then(|next| usize::try_from(next).ok());
        log.extend(next.and_then(|next| self.configs.get(next)).cloned().map(Command::Configure));
        for Transfer { configuration, shard, .. } in state.transfers() {
            let install = state.install_message(configuration, shard).expect("a shard to send");
            self.messages.push((group, install));
        }
    }

    /// What the handler of Install does, and what the sender then does with the reply.
    fn arrive(&mut self, message: usize, server: usize, leads: bool) {
        let (from, install) = self.messages[message].clone();
        let (configuration, shard) = (install.configuration, install.shard);
        let owner = self.configs[usize::try_from(configuration).unwrap()].shards[shard];
        let to = GROUPS.iter().position(|gid| *gid == owner).expect("the shard goes to a group");
        let Replicas { log, servers, .. } = &mut self.groups[to];
        let receiver = &servers[server].0;
        if receiver.awaits(configuration, shard) && leads {
            log.push(Command::Install(install));
        }
        if receiver.has_received(configuration, shard) {
            self.groups[from].log.push(Command::Delete { configuration, shard });
        }
    }

    /// Makes a server apply its next command. Returns whether there was one.
    fn apply_next(&mut self, (group, server): (usize, usize)) -> bool {
        let Replicas { log, servers, applied: by_any } = &mut self.groups[group];
        let (state, applied) = &mut servers[server];
        let Some(command) = log.get(*applied).cloned() else { return false };
        *applied += 1;
        let is_first = *applied > *by_any;
        *by_any = (*by_any).max(*applied);
        let before = state.config.number;
        let answer = state.apply(command.clone());
        assert!([before, before + 1].contains(&state.config.number));
        if let Command::PutAppend(write) = command
            && answer.is_ok()
            && is_first
        {
            assert_eq!(state.config.shards[shard_of(&write.key)], state.gid, "{write:?}");
            let read = state.read(&write.key);
            self.wrote(&write, read.expect("the group has the shard").as_deref());
        }
        true
    }

    /// A write was applied for the first time at its place in a log. It is new if it is its clerk's
    /// current write; the clerk then makes the next one.
    fn wrote(&mut self, write: &PutAppend, now: Option<&str>) {
        let clerk = usize::try_from(write.request.client.0).unwrap();
        let written = &mut self.written[shard_of(&write.key)];
        if write.request.sequence.0 == self.requests[clerk] {
            written.push_str(&write.value);
            self.requests[clerk] += 1;
        }
        assert_eq!(now, Some(written.as_str()), "after {write:?}");
    }

    /// A server of the group that has applied as much as any other, unless it has restarted since.
    fn newest(&self, group: usize) -> Option<&Group> {
        let Replicas { servers, applied, .. } = &self.groups[group];
        servers.iter().find(|server| server.1 == *applied).map(|(state, _)| state)
    }

    fn check(&self) {
        for shard in 0..SHARDS {
            let newest = (0..GROUPS.len()).filter_map(|group| self.newest(group));
            let serving = newest.filter(|state| state.duty(shard) == Duty::Serve);
            assert!(serving.count() <= 1, "two groups serve shard {shard}");
        }
    }

    /// Runs every event that can happen, until nothing more happens.
    fn come_to_rest(&mut self) {
        let servers = || (0..GROUPS.len()).flat_map(|group| [(group, 0), (group, 1)]);
        for _ in 0..4 * self.configs.len() {
            self.messages.clear();
            for server in servers() {
                while self.apply_next(server) {}
                self.play(Step::Lead { server });
            }
            for sent_last in 0..self.messages.len() {
                self.play(Step::Arrive { sent_last, server: 0, leads: true });
            }
        }
        servers().for_each(|server| while self.apply_next(server) {});
    }

    /// All servers are in the last configuration, and each shard is with the group that should have
    /// it, with all writes, and nowhere else.
    fn check_at_rest(&self) {
        for (gid, Replicas { servers, .. }) in GROUPS.iter().zip(&self.groups) {
            for (state, _) in servers {
                assert_eq!(Some(&state.config), self.configs.last());
                for (shard, contents) in state.shards.iter().enumerate() {
                    let mut owners = self.configs.iter().map(|config| config.shards[shard]);
                    let last = owners.rfind(|owner| *owner != Gid::NONE);
                    let value = match contents {
                        Contents::Here(contents) => Some(contents.get(&key(shard))),
                        _ => None,
                    };
                    let written = Some(&self.written[shard]).filter(|written| !written.is_empty());
                    assert_eq!(value, (last == Some(*gid)).then_some(written), "{gid}: {shard}");
                }
            }
        }
    }
}

proptest! {
    // Generating the steps takes proptest longer than running them.
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(ProptestConfig::default().cases / 4)
    })]

    #[test]
    fn whatever_happens_nothing_is_lost_or_done_twice(steps in vec(step(), 0..500)) {
        let mut world = World::new();
        steps.into_iter().for_each(|step| world.play(step));
        world.come_to_rest();
        world.check_at_rest();
    }
}
