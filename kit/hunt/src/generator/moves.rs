//! The moves of the generator. A move is a kind of fault, never a recipe for one bug.

use super::Generator;
use super::chains::{lead_again, use_both_leaders};
use super::message_moves::{fault, intercept_all, intercept_one, release, scatter};
use super::service_moves::{
    change_members, disturb_client, disturb_migration, reconfigure, turn_to_group,
};
use scenario::Feature::{
    Configurations, Crashes, Groups, Keys, Members, RawCommands, TestSnapshots,
};
use scenario::{
    Action, Commands, CrashPoint, Feature, Message, Outage, Party, Role, Selection, Span, Step,
    Subject,
};

const ANY_REPLY: Message = Message { subject: None, is_reply: true };

pub(super) type Move = fn(&mut Generator);

/// Each move, the percentage of scenarios that use it, and the feature that it needs.
pub(super) const MOVES: &[(Move, u8, Option<Feature>)] = &[
    (|it| it.work(it.leader, 3), 100, None),
    (|it| it.push(Step::Heal {}), 100, None),
    (|it| it.work(it.leader, 15), 30, None),
    (|it| it.work(Role::All, 3), 30, None),
    (change_leader, 50, None),
    (depose_leader, 40, None),
    (lead_briefly, 40, None),
    (lead_again, 30, None),
    (pile_up, 20, None),
    (replicate_to_few, 40, None),
    (leave_behind, 40, None),
    (isolate, 25, None),
    (cut, 20, None),
    (intercept_one, 50, None),
    (intercept_all, 30, None),
    (scatter, 30, None),
    (release, 60, None),
    (contest_election, 25, None),
    (|it| it.push(Step::MakeUnreliable {}), 10, None),
    (pause_server, 15, None),
    (stall_threads, 30, None),
    (settle, 25, None),
    (leave_far_behind, 4, Some(RawCommands)),
    (crash, 40, Some(Crashes)),
    (crash_at, 30, Some(Crashes)),
    (change_service, 40, Some(TestSnapshots)),
    (change_members, 100, Some(Members)),
    (change_members, 50, Some(Members)),
    (disturb_client, 70, Some(Keys)),
    (disturb_client, 70, Some(Configurations)),
    (use_both_leaders, 30, Some(Keys)),
    (use_both_leaders, 20, Some(Configurations)),
    (reconfigure, 100, Some(Groups)),
    (disturb_migration, 70, Some(Groups)),
    (Generator::replace_groups, 10, Some(Groups)),
    (turn_to_group, 70, Some(Groups)),
];

/// Elects another server, often one that has led before.
fn change_leader(generator: &mut Generator) {
    if generator.chance(0.5) {
        generator.push(Step::Heal {});
    }
    let server = generator.successor();
    generator.elect(server);
}

/// Several servers lead for a moment each, so that the logs differ. Their entries reach few of the
/// others, and the replies may be held until their next turn.
fn lead_briefly(generator: &mut Generator) {
    let is_reply = generator.pick(&[None, None, Some(true), Some(true), Some(false)]);
    let mut reached = Vec::new();
    for _ in 0..generator.within(1..=4) {
        generator.push(Step::Heal {});
        // A server that has the last leader's entries would only spread them.
        let candidates = [generator.successor(), generator.successor(), generator.successor()];
        let server =
            candidates.into_iter().find(|it| !reached.contains(it)).unwrap_or(candidates[0]);
        generator.elect(server);
        if generator.chance(0.15) {
            generator.work(server, 1);
            generator.push(Step::Wait { span: Span::Heartbeats(250) });
        }
        reached = (0..generator.pick(&[0, 1, 1, 1, 1, 2])).map(|_| generator.successor()).collect();
        for other in generator.letters() {
            if other != server && !reached.contains(&other) {
                generator.push(Step::Cut { one: server, other });
            }
        }
        let (leader, anyone) = (Party::Server(server), Party::Anyone);
        let most = generator.pick(&[0, 1, 1, 3, 6, 6]);
        let is_held = generator.chance(0.6);
        if let Some(is_reply) = is_reply.filter(|_| is_held) {
            let (from, to) = if is_reply { (anyone, leader) } else { (leader, anyone) };
            generator.push(hold_every(Message { subject: None, is_reply }, from, to));
        }
        generator.work(server, most);
        generator.push(Step::Wait { span: Span::Heartbeats(150) });
        if is_reply.is_some() && !is_held {
            generator.push(Step::Release { from: anyone, to: leader });
            generator.push(Step::Wait { span: Span::Heartbeats(150) });
        }
    }
}

/// The requests to one server pile up while the leader changes, and then arrive together.
pub(super) fn pile_up(generator: &mut Generator) {
    let server = generator.target();
    let (from, to) = (Party::Anyone, Party::Server(server));
    generator.push(hold_every(Message { subject: None, is_reply: false }, from, to));
    generator.work(generator.leader, 3);
    depose_leader(generator);
    generator.push(Step::Release { from, to });
    if generator.chance(0.5) {
        generator.work(server, 3);
    }
}

pub(super) fn hold_every(message: Message, from: Party, to: Party) -> Step {
    Step::Intercept { action: Action::Hold, selection: Selection::Every, message, from, to }
}

/// The leader gets work that reaches nobody, and then another server leads. The old leader may get
/// more work, and late replies, before it hears of that.
pub(super) fn depose_leader(generator: &mut Generator) {
    let (old, anyone) = (generator.leader, Party::Anyone);
    if generator.chance(0.6) {
        generator.push(Step::Heal {});
    }
    let has_late_replies = old != Role::Leader && generator.chance(0.3);
    if has_late_replies {
        generator.push(hold_every(ANY_REPLY, anyone, Party::Server(old)));
        generator.push(Step::Wait { span: Span::Heartbeats(110) });
        let others = generator.letters().into_iter().filter(|it| *it != old);
        others.for_each(|other| generator.push(Step::Cut { one: old, other }));
    } else {
        generator.push(Step::Isolate { server: old });
    }
    let most = generator.pick(&[0, 2, 2, 8]);
    generator.work(
        old,
        if generator.scenario.part.has_clients() && has_late_replies { 0 } else { most },
    );
    if generator.chance(0.6) {
        let server = generator.follower();
        generator.elect(server);
    } else {
        generator.push(Step::WaitForNewLeader {});
        generator.forget_leader();
    }
    if generator.scenario.part.has_clients() && (has_late_replies || generator.chance(0.3)) {
        generator.write_and_read(generator.leader, old);
    } else {
        let most = generator.pick(&[0, 2, 2, 8]);
        generator.work(generator.leader, most);
    }
    if has_late_replies {
        generator.push(Step::Release { from: anyone, to: Party::Server(old) });
    }
    if old != Role::Leader && generator.chance(0.4) {
        generator.pause();
        catch_up(generator, old);
    }
}

/// The leader's new entries reach only some of its followers.
fn replicate_to_few(generator: &mut Generator) {
    let (one, reached) = (generator.leader, generator.follower());
    for other in generator.letters().into_iter().filter(|it| ![one, reached].contains(it)) {
        if generator.chance(0.85) {
            generator.push(Step::Cut { one, other });
        }
    }
    generator.work(one, 3);
    generator.push(Step::Wait { span: Span::Heartbeats(150) });
}

/// A follower misses entries, or the leader misses its replies. Then it has to catch up.
fn leave_behind(generator: &mut Generator) {
    let (leader, server) = (generator.leader, generator.follower());
    let (from, to) = (Party::Server(server), Party::Server(leader));
    let step = match generator.chance(0.65) {
        true => Step::Isolate { server },
        false => fault(generator, Selection::Every, ANY_REPLY, from, to),
    };
    generator.push(step);
    let most = generator.pick(&[3, 3, 12, 12, 12, 12, 100]);
    generator.work(leader, most);
    generator.pause();
    if generator.chance(0.3) {
        stand_for_election(generator, server)
    } else {
        catch_up(generator, server)
    }
}

/// A candidate shows what its log contains, before any leader can repair it.
fn stand_for_election(generator: &mut Generator, server: Role) {
    generator.push(Step::Elect { server });
    generator.forget_leader();
}

/// The faults end for a server that is behind, and something goes wrong while it catches up.
fn catch_up(generator: &mut Generator, server: Role) {
    generator.push(Step::Heal {});
    if generator.has(Crashes) && generator.chance(0.5) {
        let (outage, point) = (Outage::Restart, generator.pick(CrashPoint::ALL));
        let is_now = point == CrashPoint::Vote;
        generator.push(match is_now {
            true => Step::Crash { outage, server },
            false => Step::CrashAt { outage, server, point },
        });
        return generator.pause();
    }
    if generator.has(TestSnapshots) && generator.chance(0.3) {
        generator.push(Step::SlowService { server, span: Span::Heartbeats(500) });
    }
    if generator.chance(0.2) {
        return;
    }
    let is_snapshot = generator.takes_snapshots() && generator.chance(0.7);
    let subject = Some(if is_snapshot { Subject::Snapshot } else { Subject::Entries });
    let message = Message { subject, is_reply: generator.chance(0.5) };
    let (leader, follower) = (Party::Server(generator.leader), Party::Server(server));
    let (from, to) = if message.is_reply { (follower, leader) } else { (leader, follower) };
    let step = fault(generator, Selection::Next, message, from, to);
    generator.push(step);
    generator.push(Step::WaitForMessage {});
    if generator.chance(0.4) {
        // This message is the last that passes between them for a while.
        generator.push(Step::Wait { span: Span::Heartbeats(10) });
        generator.push(Step::Cut { one: generator.leader, other: server });
    }
    generator.work(generator.leader, 8);
    generator.pause();
    if generator.chance(0.5) {
        generator.push(Step::Release { from, to });
        if generator.chance(0.5) {
            generator.push(Step::Settle {});
        }
    }
}

fn isolate(generator: &mut Generator) {
    let server = generator.target();
    generator.push(Step::Isolate { server });
}

fn cut(generator: &mut Generator) {
    let one = generator.target();
    let other = generator.other_than(one);
    generator.push(Step::Cut { one, other });
}

/// Several servers stand for election while their requests or the votes are held. These then arrive
/// sender by sender, with other faults in between.
pub(super) fn contest_election(generator: &mut Generator) {
    let message = Message { subject: Some(Subject::Vote), is_reply: generator.chance(0.4) };
    let anyone = Party::Anyone;
    generator.push(hold_every(message, anyone, anyone));
    let server = generator.leader;
    let deposes = match generator.has(Crashes) && generator.chance(0.7) {
        true => Step::Crash { outage: Outage::Restart, server },
        false => Step::Isolate { server },
    };
    generator.push(deposes);
    generator.forget_leader();
    (0..generator.within(1..=3)).for_each(|_| generator.push(Step::WaitForElection {}));
    if generator.chance(0.5) {
        // The messages may arrive just as the next timer elapses.
        let span = Span::Timeouts(generator.within(30..=120));
        generator.push(Step::Wait { span });
    }
    let mut senders = generator.letters();
    senders.rotate_left(generator.below(generator.scenario.servers() as u32) as usize);
    for sender in senders {
        generator.push(Step::Release { from: Party::Server(sender), to: anyone });
        if generator.has(Crashes) && generator.chance(0.3) {
            let server = generator.other_than(sender);
            generator.push(Step::Crash { outage: Outage::Restart, server });
        }
    }
    generator.push(Step::Release { from: anyone, to: anyone });
}

fn settle(generator: &mut Generator) {
    let step = match generator.chance(0.6) {
        true => Step::Settle {},
        false => Step::SettleWithout { server: generator.target() },
    };
    generator.push(step);
    generator.forget_leader();
}

pub(super) fn crash(generator: &mut Generator) {
    let server = if generator.chance(0.2) { Role::All } else { generator.target() };
    let step = match generator.below(10) {
        0 => Step::SlowDisk { server },
        1 | 2 => Step::Crash { outage: Outage::Crash, server },
        _ => Step::Crash { outage: Outage::Restart, server },
    };
    generator.push(step);
    if [Role::All, generator.leader].contains(&server) {
        let server = generator.other_than(Role::All);
        if generator.chance(0.7) { generator.elect(server) } else { generator.forget_leader() }
    }
}

fn crash_at(generator: &mut Generator) {
    let (outage, point) = (generator.pick(Outage::ALL), generator.pick(CrashPoint::ALL));
    let server = if generator.chance(0.2) { Role::All } else { generator.target() };
    generator.push(Step::CrashAt { outage, server, point });
    if point == CrashPoint::Vote {
        change_leader(generator)
    } else {
        generator.work(generator.leader, 3)
    }
}

fn change_service(generator: &mut Generator) {
    let server = if generator.chance(0.3) { Role::All } else { generator.target() };
    let step = match generator.chance(0.5) {
        true => Step::Snapshot { server, interval: Commands(generator.log_uniform(1.0..30.0)) },
        false => Step::SlowService {
            server,
            span: Span::Heartbeats(generator.log_uniform(10.0..1000.0)),
        },
    };
    generator.push(step);
}

fn pause_server(generator: &mut Generator) {
    let (server, span) = (generator.target(), generator.delay());
    generator.push(Step::Pause { server, span });
    generator.work(generator.leader, 3);
}

/// Single threads of a server are late by up to a few terms, while the leader changes.
fn stall_threads(generator: &mut Generator) {
    let server = if generator.chance(0.3) { Role::All } else { generator.target() };
    let span = Span::Timeouts(generator.log_uniform(20.0..400.0));
    generator.push(Step::Stall { server, span });
    let (commands, leader) = (Commands(3), generator.leader);
    match generator.has(Feature::Commands) && generator.chance(0.5) && generator.spend(3) == 3 {
        true => generator.push(Step::GiveAtOnce { server: leader, commands }),
        false => generator.work(leader, 3),
    }
    if generator.chance(0.7) {
        generator.push(Step::Wait { span: Span::Heartbeats(120) });
        generator.push(Step::Isolate { server: leader });
        generator.push(Step::WaitForNewLeader {});
        generator.forget_leader();
        generator.work(generator.leader, 3);
    }
}

/// A server misses more than one message can carry.
fn leave_far_behind(generator: &mut Generator) {
    let server = generator.follower();
    generator.push(Step::Isolate { server });
    generator.give_large(generator.leader);
    generator.pause();
    catch_up(generator, server);
    generator.push(Step::Settle {});
}
