//! A random model of Raft, which checks that the rules never accuse a correct Raft. Any thread may
//! be delayed, so anything may happen between a decision and its record. The model also runs with
//! planted bugs, which the rules must name.

mod kinds;
mod raft;

use crate::testing::{Rng, assert_named, event};
use crate::{BrokenInvariant, Options, Rules};
use course::CauseId;
use kinds::Kind;
use raft::{Members, Server, Up};
use std::sync::Arc;
use trace::{Call, EventKind, Fact, Incarnation, Party};

/// A handler, and its reply once it has decided.
struct Handler {
    call: Arc<Call>,
    arrival: u64,
    at: Incarnation,
    reply: Option<Fact>,
    denies: bool,
}

#[derive(Default)]
struct World {
    dice: Rng,
    rules: Rules,
    events: u64,
    broken: Option<BrokenInvariant>,
    servers: Vec<Server>,
    /// Calls that a server has decided to send, but that are not recorded yet.
    outbox: Vec<Arc<Call>>,
    network: Vec<Arc<Call>>,
    handlers: Vec<Handler>,
    replies: Vec<(Arc<Call>, Fact)>,
    /// Replies that are recorded, but that the caller has not seen yet.
    delivered: Vec<(Arc<Call>, Fact)>,
    numbers: u64,
    /// A server's answer to a request for other members, until it is recorded.
    answer: Option<(Incarnation, Option<(u64, u64)>)>,
}

const STEPS: usize = 6_000;

/// Runs a cluster of such servers until a rule is broken.
fn run(seed: u64, kind: Kind) -> Option<BrokenInvariant> {
    let mut dice = Rng::of(seed);
    let servers = 3 + 2 * dice.below(2);
    let members = Members::default();
    let of_group = |own| {
        let mut server = Server::new(kind, servers);
        (server.own, server.members) = (own, members.clone());
        server
    };
    let mut world = World {
        dice,
        rules: Rules::new(Options { servers, persistence: true }),
        servers: (0..servers).map(of_group).collect(),
        ..World::default()
    };
    for server in 0..servers {
        world.see(EventKind::Started { server: Incarnation { server, number: 1 } });
    }
    for _ in 0..STEPS {
        world.step();
        if world.broken.is_some() {
            break;
        }
    }
    world.broken
}

impl World {
    fn step(&mut self) {
        let server = self.dice.below(self.servers.len());
        let is_asked = self.servers[server].is(Kind::ChangesMembers);
        if is_asked && self.dice.one_in(10) {
            return self.change_members(server);
        }
        match self.dice.below(100) {
            0 if self.dice.one_in(4) => self.crash(server),
            1 if self.dice.one_in(2) => {
                let asks = self.servers[server].stand();
                self.saved(server);
                self.post(server, asks);
            }
            2..10 => {
                self.servers[server].command();
                self.save(server, false);
            }
            10..22 => {
                let leader = self.servers.iter().position(Server::leads);
                let server = leader.filter(|_| self.dice.one_in(2)).unwrap_or(server);
                let peer = self.dice.below(self.servers.len());
                if let Some(fact) = self.servers[server].message_for(peer, &mut self.dice) {
                    self.post(server, vec![(peer, fact)]);
                }
            }
            22..34 => self.send(),
            34..50 => self.arrive(),
            50..66 => self.decide(),
            66..78 => self.answer(),
            78..84 => self.deliver(),
            84..90 => {
                if let Some((call, fact)) = self.dice.take(&mut self.delivered)
                    && let Some(at) = call.sender().filter(|at| self.is_current(*at))
                {
                    self.servers[at.server].learn(&call, &fact);
                }
            }
            90..98 => self.apply(server),
            _ => self.snapshot(server),
        }
    }

    /// The test asks a server for one member more or less. Anything may happen before the answer is
    /// recorded.
    fn change_members(&mut self, server: usize) {
        if let Some((server, entry)) = self.answer.take() {
            if let Some((index, term)) = entry {
                self.see(EventKind::Took { server, index, term });
            }
            return self.see(EventKind::AnsweredMembers { server, entry });
        }
        let server = self.servers.iter().position(Server::leads).unwrap_or(server);
        let at = Incarnation { server, number: self.servers[server].number };
        let changed = self.dice.below(self.servers.len());
        let (mut members, _) = self.servers[server].configuration();
        match members.iter().position(|member| *member == changed) {
            Some(place) => drop(members.remove(place)),
            None => members.push(changed),
        }
        self.see(EventKind::AskedMembers { server: at, members: members.clone() });
        self.answer = Some((at, self.servers[server].change(members)));
        self.save(server, false);
    }

    fn see(&mut self, what: EventKind) {
        self.events += 1;
        self.broken = self.broken.take().or(self.rules.see(&event(self.events, what)));
    }

    fn save(&mut self, server: usize, it_sends: bool) {
        if self.servers[server].saves(it_sends) {
            self.saved(server);
        }
    }

    fn saved(&mut self, server: usize) {
        let server = Incarnation { server, number: self.servers[server].number };
        self.see(EventKind::Saved { server, state_bytes: 1, snapshot_bytes: 0 });
    }

    fn post(&mut self, from: usize, messages: Vec<(usize, Fact)>) {
        self.save(from, true);
        let number = self.servers[from].number;
        for (to, fact) in messages.into_iter().filter(|(to, _)| *to != from) {
            self.numbers += 1;
            self.outbox.push(Arc::new(Call {
                number: self.numbers,
                from: Some(Party::Server(Incarnation { server: from, number })),
                to: Some(to),
                rpc: "Raft.Any".into(),
                fact: Some(fact),
            }));
        }
    }

    fn is_current(&self, at: Incarnation) -> bool {
        self.servers[at.server].number == at.number
    }

    fn send(&mut self) {
        if let Some(call) = self.dice.take(&mut self.outbox) {
            self.see(EventKind::Sent { call: call.clone(), contents: None });
            self.network.push(call);
        }
    }

    fn arrive(&mut self) {
        let Some(call) = self.dice.take(&mut self.network) else { return };
        if self.dice.one_in(8) {
            self.network.push(call.clone());
        } else if self.dice.one_in(8) {
            return;
        }
        self.numbers += 1;
        let (arrival, server) = (self.numbers, call.to.unwrap_or(0));
        let at = Incarnation { server, number: self.servers[server].number };
        self.see(EventKind::Arrived { call: call.clone(), arrival, at_server: at });
        self.tell(call.sender().map_or(0, |it| it.server), server);
        self.handlers.push(Handler { call, arrival, at, reply: None, denies: false });
    }

    fn tell(&mut self, from: usize, to: usize) {
        let [sender, receiver] = self.servers.get_disjoint_mut([from, to]).expect("two servers");
        if sender.is(Kind::TellsAll) {
            receiver.hear_from(sender);
        }
    }

    fn decide(&mut self) {
        if self.handlers.is_empty() {
            return;
        }
        let place = self.dice.below(self.handlers.len());
        let handler = &mut self.handlers[place];
        let server = &mut self.servers[handler.at.server];
        if handler.reply.is_none()
            && server.number == handler.at.number
            && let Some(fact) = &handler.call.fact
        {
            let mut taken = fact.clone();
            if let Fact::AppendEntries { entry_terms, .. } = &mut taken
                && server.is(Kind::TakesAPart)
            {
                *entry_terms = entry_terms.runs().map(|(term, _)| term).take(1).collect();
            }
            let mut reply = server.handle(&taken, &mut self.dice);
            if let Fact::Appended { matched, .. } = &mut reply {
                handler.denies = !*matched && !server.is(Kind::DeniesNothing);
                *matched &= taken == *fact;
            }
            handler.reply = Some(reply);
        }
    }

    fn answer(&mut self) {
        let decided = |handler: &Handler| handler.reply.is_some();
        let Some(place) = self.handlers.iter().position(decided) else { return };
        let Handler { call, arrival, at: by, reply, denies } = self.handlers.remove(place);
        let fact = reply.clone();
        // A leader saves nothing before it answers, because it keeps its term and its vote.
        if !self.servers[by.server].leads() {
            self.saved(by.server);
        }
        self.see(EventKind::Answered {
            call: call.clone(),
            arrival,
            by,
            fact,
            contents: None,
            denies,
        });
        self.replies.extend(reply.map(|reply| (call, reply)));
    }

    fn deliver(&mut self) {
        if let Some((call, fact)) = self.dice.take(&mut self.replies)
            && !self.dice.one_in(8)
        {
            self.see(EventKind::Delivered {
                call: call.clone(),
                fact: Some(fact.clone()),
                contents: None,
            });
            if let Some(caller) = call.sender().filter(|it| self.is_current(*it)) {
                self.tell(call.to.unwrap_or(0), caller.server);
            }
            self.delivered.push((call, fact));
        }
    }

    /// Handlers still run between the crash and the copy of the disk.
    fn crash(&mut self, server: usize) {
        let at = Incarnation { server, number: self.servers[server].number };
        self.see(EventKind::Crashed { server: at });
        for _ in 0..self.dice.below(8) {
            self.arrive();
            self.decide();
            self.answer();
        }
        self.servers[server].restart();
        self.handlers.retain(|handler| handler.at != at || handler.reply.is_some());
        let at = Incarnation { server, number: at.number + 1 };
        self.see(EventKind::Started { server: at });
    }

    /// The service receives the next command or snapshot.
    fn apply(&mut self, server: usize) {
        let slot = &mut self.servers[server];
        let at = Incarnation { server, number: slot.number };
        let (index, what) = match slot.channel.pop_front() {
            Some(Up::Command(index)) => (index, EventKind::Applied { server: at, index }),
            Some(Up::Snapshot(index)) => (index, EventKind::AppliedSnapshot { server: at, index }),
            None => return slot.install_late(),
        };
        slot.received = index;
        if !slot.is(Kind::UnseenService) {
            self.see(what);
        }
    }

    fn snapshot(&mut self, server: usize) {
        let slot = &self.servers[server];
        let (index, at) = (slot.received, Incarnation { server, number: slot.number });
        if index > slot.base {
            if !slot.is(Kind::UnseenService) {
                self.see(EventKind::TookSnapshot { server: at, index });
            }
            self.servers[server].compact(index);
        }
    }
}

#[test]
fn a_correct_raft_is_never_accused() {
    for kind in [
        Kind::Plain,
        Kind::KeepsCommit,
        Kind::InstallsLate,
        Kind::UnseenService,
        Kind::RefusesWithTermZero,
        Kind::SavesToSend,
        Kind::ChangesMembers,
        Kind::CommitsOnAll,
        Kind::SavesAfterAsking,
        Kind::TellsAll,
        Kind::TellsAllUnseen,
        Kind::TakesAPart,
        Kind::DeniesNothing,
    ] {
        for seed in 1..=200 {
            let violation = run(seed, kind).map(|it| it.to_string());
            assert_eq!(violation, None, "{kind:?}, seed {seed}");
        }
    }
}

#[test]
fn a_mistake_is_named() {
    let mistakes = [
        (Kind::CutsAlways, CauseId::AckedEntriesKept, 40),
        (Kind::KeepsConflicts, CauseId::AckedEntriesKept, 400),
        (Kind::LosesLog, CauseId::AckedEntriesKept, 40),
        (Kind::VotesForAll, CauseId::VoteUpToDate, 40),
        (Kind::MatchesAll, CauseId::AckMatchesLog, 40),
        (Kind::CommitsOld, CauseId::CommitsOwnTerm, 40),
        (Kind::CommitsAlone, CauseId::CommitsMajority, 40),
        (Kind::CommitsAll, CauseId::CommitsMatched, 400),
        (Kind::OldSnapshot, CauseId::SnapshotMovesForward, 40),
        (Kind::ChangesLog, CauseId::LeaderLogGrows, 40),
        (Kind::OldTerms, CauseId::LogMatching, 40),
        (Kind::SavesNothing, CauseId::SavedBeforeReply, 40),
    ];
    assert_named(&mistakes, run);
}
