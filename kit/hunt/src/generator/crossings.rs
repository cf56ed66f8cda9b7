//! Scenarios in which a message crosses an event: it is sent before it, and arrives after it. Or
//! the message is lost again and again, so that only a retry after the event arrives.
//!
//! Independent moves rarely do that, because most kinds of message need a situation of their own,
//! and the next fault stops the group before the event has happened. A crossing draws the
//! situation, the message and the events independently, and gives each the time that it needs.

use super::Generator;
use super::events::{self, cause_events, heal, pass_heartbeats};
use super::moves::Move;
use super::service_moves::two_groups;
use scenario::Feature::{Groups, Members};
use scenario::{Action, Client, Message, Party, Role, Selection, Step, Subject};

pub(super) const EVERYTHING: Step = Step::Release { from: Party::Anyone, to: Party::Anyone };

/// What may happen to a call, and whether it happens to the reply.
const DISTURBANCES: [(Action, bool); 5] = [
    (Action::Hold, false),
    (Action::Hold, true),
    (Action::Duplicate, false),
    (Action::Lose, false),
    (Action::Lose, true),
];

/// What the events must know about the calls that cross them.
#[derive(Default)]
pub(super) struct Crossing {
    /// The steps that renew a loss of messages after each `heal` among the events.
    pub(super) lasting_loss: Vec<Step>,
    /// Whether a server waits for a call that is held.
    pub(super) server_waits: bool,
    /// The client that makes the call. It has no time for other work.
    pub(super) waiting_client: Option<Client>,
}

pub(super) fn cross(generator: &mut Generator) {
    let mut kinds: Vec<Move> = vec![between_peers];
    if generator.scenario.part.has_clients() {
        kinds.extend([of_client as Move; 3]);
    }
    if generator.has(Groups) {
        kinds.extend([between_groups as Move; 4]);
        kinds.extend([to_controllers as Move; 2]);
    }
    generator.push(Step::Heal {});
    generator.pick(&kinds)(generator);
    if !std::mem::take(&mut generator.crossing).lasting_loss.is_empty() {
        generator.push(Step::Heal {});
    }
    if generator.chance(0.3) {
        events::leave_work_unfinished(generator);
    }
    generator.push(EVERYTHING);
    pass_heartbeats(generator, 2);
    reveal(generator);
}

/// What a message has done to one server often shows only when the others depend on that server.
fn reveal(generator: &mut Generator) {
    let server = generator.leader;
    match generator.below(4) {
        0 => generator.push(Step::Settle {}),
        1 => generator.push(Step::SettleWithout { server }),
        2 => events::replace_leader(generator),
        _ if generator.scenario.part.has_clients() => events::read_at_each_server(generator),
        _ => {}
    }
}

/// The messages with which a leader repairs a follower's log, or those of an election.
fn between_peers(generator: &mut Generator) {
    events::establish_leader(generator);
    let follower = match generator.below(5) {
        0 => generator.follower(),
        1 | 2 => events::let_follower_lag(generator),
        _ => events::let_leader_diverge(generator),
    };
    if generator.chance(0.15) {
        return;
    }
    heal(generator);
    let mut subjects = vec![None, Some(Subject::Entries), Some(Subject::Vote)];
    subjects.extend(generator.takes_snapshots().then_some(Some(Subject::Snapshot)));
    let subject = generator.pick(&subjects);
    let (caller, receiver) = match subject {
        Some(Subject::Vote) => (Party::Server(follower), Party::Anyone),
        _ => (Party::Server(generator.leader), Party::Server(follower)),
    };
    let is_stuck = generator.chance(0.5);
    if is_stuck {
        events::stop_entries(generator);
    }
    disturb(generator, subject, caller, receiver);
    if subject == Some(Subject::Vote) {
        generator.push(Step::Isolate { server: generator.leader });
        generator.push(Step::WaitForElection {});
    } else if generator.has(Members) && generator.chance(0.5) {
        generator.change_members(generator.leader);
    } else {
        generator.work(generator.leader, 3);
    }
    pass_heartbeats(generator, 3);
    if !is_stuck && generator.chance(0.7) {
        heal(generator);
    }
    cause_events(generator, 0..=3);
}

fn of_client(generator: &mut Generator) {
    events::establish_leader(generator);
    let client = generator.client();
    generator.crossing.waiting_client = Some(client);
    let lags = generator.takes_snapshots() && generator.chance(0.4);
    let lagging = lags.then(|| {
        generator.use_client(client, 1);
        events::let_follower_lag(generator)
    });
    disturb(generator, None, Party::Client(client), Party::Anyone);
    generator.use_client(client, 1);
    pass_heartbeats(generator, 2);
    heal(generator);
    if let Some(server) = lagging {
        generator.push(Step::Isolate { server });
        events::fill_log(generator);
        heal(generator);
        pass_heartbeats(generator, 3);
    }
    cause_events(generator, 1..=3);
}

/// The calls with which a shard moves. They may be repeated for a later move of the same shard.
fn between_groups(generator: &mut Generator) {
    let [caller, receiver] = two_groups(generator);
    let (Party::Group(one), Party::Group(other)) = (caller, receiver) else { return };
    // A solution may send its shards, or fetch them.
    let (old, new) = if generator.chance(0.7) { (one, other) } else { (other, one) };
    generator.push(Step::TurnToGroup { group: one });
    events::establish_leader(generator);
    events::move_and_use(generator, old);
    disturb(generator, None, caller, receiver);
    generator.move_to(new);
    pass_heartbeats(generator, 4);
    heal(generator);
    cause_events(generator, 0..=2);
    if generator.chance(0.8) {
        events::move_and_use(generator, old);
        generator.push(lose_requests(caller, receiver));
        generator.move_to(new);
        pass_heartbeats(generator, 4);
    }
}

/// The queries with which a group learns of the next configuration.
fn to_controllers(generator: &mut Generator) {
    let group = generator.pick(&generator.scenario.part.groups());
    generator.push(Step::TurnToGroup { group });
    events::establish_leader(generator);
    generator.push(Step::TurnToControllers {});
    disturb(generator, None, Party::Group(group), Party::Server(Role::All));
    // The loss names the controllers only while the roles mean them.
    if let Some(loss) = generator.crossing.lasting_loss.pop() {
        let renewal = [Step::TurnToControllers {}, loss, Step::TurnToGroup { group }];
        generator.crossing.lasting_loss.extend(renewal);
    }
    generator.push(Step::TurnToGroup { group });
    generator.move_to(group);
    pass_heartbeats(generator, 3);
    heal(generator);
    cause_events(generator, 1..=3);
}

/// Holds the requests of these calls, their replies, or a copy of each request. Or it loses them
/// until the crossing ends, so that the caller's retries cross the events.
fn disturb(generator: &mut Generator, subject: Option<Subject>, caller: Party, receiver: Party) {
    let (action, is_reply) = generator.pick(&DISTURBANCES);
    let message = Message { subject, is_reply };
    let (from, to) = if is_reply { (receiver, caller) } else { (caller, receiver) };
    let step = every(action, message, from, to);
    let is_of_client = matches!(caller, Party::Client(_));
    generator.crossing.server_waits = action == Action::Hold && !is_of_client;
    generator.crossing.lasting_loss =
        Vec::from_iter((action == Action::Lose).then(|| step.clone()));
    generator.push(step);
}

fn lose_requests(from: Party, to: Party) -> Step {
    every(Action::Lose, Message { subject: None, is_reply: false }, from, to)
}

pub(super) fn every(action: Action, message: Message, from: Party, to: Party) -> Step {
    Step::Intercept { action, selection: Selection::Every, message, from, to }
}
