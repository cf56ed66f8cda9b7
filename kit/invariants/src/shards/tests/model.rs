//! A random model of a sharded service, which checks that the rules never accuse a correct service.
//! The model also runs with planted bugs, which the rules must name.
//!
//! An entry that a group agrees on is in its log immediately. At any time, a server may apply the
//! next entry, crash and restart from its snapshot, or receive another server's snapshot. A killed
//! server keeps running for a while, and may apply entries that were never agreed on. The servers'
//! reports may be incomplete or late.

mod machine;

use super::super::ShardRules;
use crate::BrokenInvariant;
use crate::testing::{Rng, assert_named, event};
use course::CauseId;
use machine::{Entry, Machine, Mistake};
use trace::file::Group;
use trace::{EventKind, Incarnation};

const SHARDS: usize = 3;
const GIDS: [u64; 3] = [100, 101, 102];
const SERVERS: usize = 3;
const CLIENTS: usize = 4;

const STEPS: usize = 4_000;

/// How the servers report what they do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reporting {
    Complete,
    /// Every other report is missing.
    Partial,
    /// Each server collects several reports, and then makes them in any order.
    Late,
}

struct World {
    dice: Rng,
    reporting: Reporting,
    rules: ShardRules,
    events: u64,
    broken: Option<BrokenInvariant>,
    /// The owners of the shards in each configuration.
    owners: Vec<Vec<u64>>,
    logs: Vec<Vec<Entry>>,
    servers: Vec<Server>,
    /// For each client: the number of its current request, and the shard.
    requests: Vec<(u64, usize)>,
}

struct Server {
    life: Incarnation,
    /// The position of its group.
    group: usize,
    state: Replica,
    saved: Replica,
    /// The reports that the server has not made yet.
    unreported: Vec<EventKind>,
}

/// A state machine, and how much of the log it has applied.
#[derive(Clone)]
struct Replica {
    machine: Machine,
    applied: usize,
}

impl World {
    fn begin(seed: u64, mistake: Mistake, reporting: Reporting) -> World {
        let groups = GIDS.map(|gid| Group { name: gid.to_string(), servers: SERVERS });
        let server = |server| {
            let group = server / SERVERS;
            let state = Replica { machine: Machine::new(GIDS[group], mistake), applied: 0 };
            let life = Incarnation { server, number: 0 };
            Server { life, group, saved: state.clone(), state, unreported: Vec::new() }
        };
        let mut world = World {
            dice: Rng::of(seed),
            reporting,
            rules: ShardRules::new(&groups),
            events: 0,
            broken: None,
            owners: vec![vec![0; SHARDS]],
            logs: vec![Vec::new(); GIDS.len()],
            servers: (0..GIDS.len() * SERVERS).map(server).collect(),
            requests: vec![(1, 0); CLIENTS],
        };
        (0..world.servers.len()).for_each(|server| world.start(server));
        world
    }

    fn step(&mut self) {
        let server = self.dice.below(self.servers.len());
        match self.dice.below(100) {
            0 => self.crash(server),
            1 if self.owners.len() < 40 => self.reconfigure(),
            2..5 => self.servers[server].saved = self.servers[server].state.clone(),
            5 => self.catch_up(server),
            6..30 => self.ask(server),
            30..40 => self.take_configuration(server),
            40..50 => self.fetch(server),
            50..55 => self.finish(server),
            _ => self.apply(server),
        }
    }

    fn see(&mut self, what: EventKind) {
        self.events += 1;
        self.broken = self.broken.take().or(self.rules.see(&event(self.events, what)));
    }

    fn tell(&mut self, server: Incarnation, entry: &Entry, machine: &mut Machine) {
        for did in machine.apply(entry, &self.owners) {
            if self.reporting != Reporting::Partial || self.dice.one_in(2) {
                self.servers[server.server].unreported.push(EventKind::Sharded { server, did });
            }
        }
        if self.reporting != Reporting::Late || self.dice.one_in(10) {
            let mut reports = std::mem::take(&mut self.servers[server.server].unreported);
            if self.reporting == Reporting::Late {
                reports.sort_by_cached_key(|_| self.dice.below(100));
            }
            reports.into_iter().for_each(|report| self.see(report));
        }
    }

    fn start(&mut self, server: usize) {
        let server = &mut self.servers[server];
        server.life.number += 1;
        server.state = server.saved.clone();
        let server = server.life;
        self.see(EventKind::Started { server });
    }

    fn crash(&mut self, server: usize) {
        let life = self.servers[server].life;
        self.see(EventKind::Crashed { server: life });
        for _ in 0..self.dice.below(4) {
            self.apply(server);
        }
        // The server may still save until its disk is copied.
        if self.dice.one_in(2) {
            self.servers[server].saved = self.servers[server].state.clone();
        }
        let client = self.dice.below(CLIENTS);
        let (sequence, shard) = self.requests[client];
        let mut machine = self.servers[server].state.machine.clone();
        self.tell(life, &Entry::Write { client, sequence, shard }, &mut machine);
        self.start(server);
    }

    fn apply(&mut self, server: usize) {
        let Server { life, group, ref state, .. } = self.servers[server];
        let Some(entry) = self.logs[group].get(state.applied).cloned() else { return };
        let mut machine = state.machine.clone();
        self.tell(life, &entry, &mut machine);
        let applied = self.servers[server].state.applied + 1;
        self.servers[server].state = Replica { machine, applied };
    }

    /// A server receives the snapshot of another server in its group.
    fn catch_up(&mut self, server: usize) {
        let group = self.servers[server].group;
        let from = group * SERVERS + self.dice.below(SERVERS);
        let saved = self.servers[from].saved.clone();
        if saved.applied > self.servers[server].state.applied {
            self.servers[server].state = saved;
        }
    }

    fn reconfigure(&mut self) {
        let mut owners = self.owners[self.owners.len() - 1].clone();
        let gid = if self.dice.one_in(6) { 0 } else { GIDS[self.dice.below(GIDS.len())] };
        let shard = self.dice.below(SHARDS);
        owners[shard] = gid;
        if self.dice.one_in(4) {
            owners = vec![gid; SHARDS];
        }
        self.owners.push(owners);
    }

    /// A client asks a server, or learns that its request was answered and moves on to the next
    /// one.
    fn ask(&mut self, server: usize) {
        let client = self.dice.below(CLIENTS);
        let (sequence, shard) = self.requests[client];
        let Server { group, ref state, .. } = self.servers[server];
        if state.machine.has_done(client, sequence, shard) {
            self.requests[client] = (sequence + 1, self.dice.below(SHARDS));
        } else if state.machine.serves(shard, &self.owners) {
            self.logs[group].push(Entry::Write { client, sequence, shard });
        }
    }

    fn take_configuration(&mut self, server: usize) {
        let Server { group, ref state, .. } = self.servers[server];
        let newest = self.owners.len() as u64 - 1;
        if let Some(next) = state.machine.next_configuration(newest) {
            self.logs[group].push(Entry::Configure(next));
        }
    }

    /// A server asks a server of the shard's previous group for the contents that it waits for.
    fn fetch(&mut self, server: usize) {
        let Server { group, ref state, .. } = self.servers[server];
        let Some((shard, configuration)) = state.machine.waits_for() else { return };
        let before = self.owners[configuration as usize - 1][shard];
        let from = GIDS.iter().position(|gid| *gid == before).expect("an earlier owner");
        let from = from * SERVERS + self.dice.below(SERVERS);
        if let Some(contents) = self.servers[from].state.machine.give(shard, configuration) {
            self.logs[group].push(Entry::Install { shard, configuration, contents });
        }
    }

    /// A server tells the shard's previous group that it may delete the contents.
    fn finish(&mut self, server: usize) {
        let (shard, machine) = (self.dice.below(SHARDS), &self.servers[server].state.machine);
        let Some(configuration) = machine.has_installed(shard) else { return };
        let before = self.owners[configuration as usize - 1][shard];
        if let Some(group) = GIDS.iter().position(|gid| *gid == before) {
            self.logs[group].push(Entry::Delete { shard, configuration });
        }
    }
}

fn run(seed: u64, mistake: Mistake, reporting: Reporting) -> World {
    let mut world = World::begin(seed, mistake, reporting);
    for _ in 0..STEPS {
        world.step();
        if world.broken.is_some() {
            break;
        }
    }
    world
}

#[test]
fn a_correct_service_is_never_accused_or_suspected() {
    for seed in 1..=300 {
        let world = run(seed, Mistake::None, Reporting::Complete);
        assert_eq!(world.broken, None, "seed {seed}");
        assert_eq!(world.rules.suspicion(), None, "seed {seed}");
    }
}

#[test]
fn reports_that_are_missing_or_late_break_no_rule() {
    for reporting in [Reporting::Partial, Reporting::Late] {
        let mut noticed = 0;
        for seed in 1..=100 {
            let world = run(seed, Mistake::None, reporting);
            assert_eq!(world.broken, None, "{reporting:?}, seed {seed}");
            noticed += usize::from(world.rules.missing_facts().is_some());
        }
        assert!(noticed > 0, "{reporting:?}");
    }
}

#[test]
fn a_mistake_is_named() {
    let mistakes = [
        (Mistake::ChecksOnArrival, CauseId::OneShardWriter, 50),
        (Mistake::LeavesRequests, CauseId::WriteAcceptedOnce, 50),
        (Mistake::InstallsAgain, CauseId::ShardReplacesNothingNewer, 50),
        (Mistake::LosesWrite, CauseId::SameShardContents, 50),
    ];
    assert_named(&mistakes, |seed, mistake| run(seed, mistake, Reporting::Complete).broken);
}

#[test]
fn a_mistake_that_looks_like_a_missing_report_is_suspected() {
    let mistakes = [
        // Usually this bug breaks a rule first: both groups accept the same request, or the
        // contents differ.
        (Mistake::GivesTooEarly, CauseId::OneShardWriter, 500),
        (Mistake::DeletesAtOnce, CauseId::ShardDeletedLast, 50),
    ];
    assert_named(&mistakes, |seed, mistake| {
        run(seed, mistake, Reporting::Complete).rules.suspicion().cloned()
    });
}
