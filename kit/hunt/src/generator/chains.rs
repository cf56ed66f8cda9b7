//! The moves that make long chains of events likely.

use super::Generator;
use super::moves::{Move, hold_every};
use labrt::rand::{RngExt, seeded};
use scenario::Feature::Crashes;
use scenario::{Action, Message, Outage, Party, Role, Selection, Span, Step, Subject};

const ENTRIES_REQUEST: Message = Message { subject: Some(Subject::Entries), is_reply: false };
const ENTRIES_REPLY: Message = Message { subject: Some(Subject::Entries), is_reply: true };

/// No round of a motif begins in a scenario with this many steps.
const MAX_STEPS: usize = 250;

/// Makes a few moves again and again, with the same random choices. A race that one election rarely
/// shows gets many chances.
pub(super) fn repeat_motif(generator: &mut Generator, bag: &[Move]) {
    let length = generator.within(1..=3);
    let motif: Vec<Move> = (0..length).map(|_| generator.pick(bag)).collect();
    let rounds = generator.within(3..=10);
    let choices: u64 = generator.random.random();
    let afterwards: u64 = generator.random.random();
    for _ in 0..rounds {
        if generator.scenario.steps.len() >= MAX_STEPS {
            break;
        }
        generator.random = Box::new(seeded(choices));
        motif.iter().for_each(|make_move| make_move(generator));
        generator.pause();
        generator.push(Step::Heal {});
    }
    generator.random = Box::new(seeded(afterwards));
}

/// The leader loses its term to another server, and leads again as soon as it can. Both have work
/// that they cannot finish, so something from the first term is still there in the third.
pub(super) fn lead_again(generator: &mut Generator) {
    if generator.leader == Role::Leader {
        let server = generator.follower();
        generator.elect(server);
    }
    let old = generator.leader;
    let between = generator.follower();
    generator.push(Step::Heal {});
    generator.introduce_clients(old);
    let has_late_replies = generator.chance(0.5);
    if has_late_replies {
        let reached = generator.other_than(between);
        generator.push(hold_every(ENTRIES_REPLY, Party::Anyone, Party::Server(old)));
        reach_only(generator, old, reached, 6);
    }
    generator.push(Step::Isolate { server: old });
    let is_early = generator.chance(0.3);
    if is_early {
        generator.one_request(old, 1);
    }
    generator.elect(between);
    let is_unfinished = generator.chance(0.7);
    if is_unfinished {
        keep_from_committing(generator, between, old);
    }
    generator.one_request(between, 2);
    generator.push(Step::Wait { span: Span::Heartbeats(200) });
    if !is_early {
        generator.one_request(old, 1);
        generator.push(Step::Wait { span: Span::Heartbeats(10) });
    }
    generator.push(Step::Heal {});
    if is_unfinished {
        keep_from_committing(generator, between, old);
    }
    generator.push(Step::Wait { span: Span::Heartbeats(120) });
    generator.push(Step::Isolate { server: between });
    generator.elect(old);
    if has_late_replies {
        let reached = generator.follower();
        reach_only(generator, old, reached, 1);
        generator.push(Step::Release { from: Party::Anyone, to: Party::Server(old) });
    } else {
        generator.one_request(old, 3);
    }
    generator.push(Step::Wait { span: Span::Heartbeats(150) });
}

/// The leader gets work that reaches at most this one server.
fn reach_only(generator: &mut Generator, leader: Role, reached: Role, most: u32) {
    for other in generator.letters().into_iter().filter(|it| ![leader, reached].contains(it)) {
        generator.push(Step::Cut { one: leader, other });
    }
    generator.work(leader, most);
    generator.push(Step::Wait { span: Span::Heartbeats(150) });
}

/// The leader's entries reach only one server, and the leader does not learn of that.
fn keep_from_committing(generator: &mut Generator, leader: Role, reached: Role) {
    for other in generator.letters().into_iter().filter(|it| *it != leader) {
        let (message, from, to) = match other == reached {
            true => (ENTRIES_REPLY, other, leader),
            false => (ENTRIES_REQUEST, leader, other),
        };
        generator.push(Step::Intercept {
            action: Action::Lose,
            selection: Selection::Every,
            message,
            from: Party::Server(from),
            to: Party::Server(to),
        });
    }
}

/// The leader loses its followers one by one, and some of them restart. One client waits for the
/// next leader. As soon as it has its answer, another client asks the old one.
pub(super) fn use_both_leaders(generator: &mut Generator) {
    let old = generator.leader;
    let next = generator.follower();
    generator.push(Step::Heal {});
    generator.introduce_clients(old);
    generator.push(Step::Cut { one: old, other: next });
    let span = Span::Timeouts(generator.within(30..=200));
    generator.write_then_read(next, old, |generator| {
        generator.push(Step::Wait { span });
        let restarts = generator.has(Crashes) && generator.chance(0.5);
        for other in generator.letters().into_iter().filter(|it| ![old, next].contains(it)) {
            if restarts {
                generator.push(Step::Crash { outage: Outage::Restart, server: other });
            }
            generator.push(Step::Cut { one: old, other });
        }
        generator.push(Step::WaitForClients {});
    });
    generator.forget_leader();
}
