//! The moves that lose, delay and duplicate chosen messages.

use super::Generator;
use super::service_moves::{reconfigure, two_groups};
use scenario::Feature::{Commands, Groups};
use scenario::{Action, Message, Party, Selection, Step, Subject};

/// A kind of message, with its sender and its receiver.
fn pick_messages(generator: &mut Generator) -> (Message, Party, Party) {
    let mut subjects = vec![None, None, Some(Subject::Vote)];
    if generator.has(Commands) || generator.scenario.part.has_clients() {
        subjects.extend([Some(Subject::Entries); 3]);
    }
    if generator.takes_snapshots() {
        subjects.extend([Some(Subject::Snapshot); 2]);
    }
    let mut subject = generator.pick(&subjects);
    let server = match subject {
        Some(Subject::Vote) => generator.follower(),
        _ => generator.leader,
    };
    let mut caller = Party::Server(server);
    let mut receiver = match generator.chance(0.4) {
        true => Party::Anyone,
        false => Party::Server(generator.other_than(server)),
    };
    if generator.has(Groups) && generator.chance(0.4) {
        subject = None;
        [caller, receiver] = two_groups(generator);
    } else if generator.scenario.part.has_clients() && generator.chance(0.5) {
        (subject, caller, receiver) = (None, Party::Client(generator.client()), Party::Anyone);
    }
    match generator.chance(0.5) {
        true => (Message { subject, is_reply: true }, receiver, caller),
        false => (Message { subject, is_reply: false }, caller, receiver),
    }
}

/// Any fault for these messages.
pub(super) fn fault(
    generator: &mut Generator,
    selection: Selection,
    message: Message,
    from: Party,
    to: Party,
) -> Step {
    let with = |action| Step::Intercept { action, selection, message, from, to };
    match generator.below(8) {
        0 => with(Action::Lose),
        1 | 2 => Step::Delay { selection, message, from, to, span: generator.delay() },
        3 | 4 if !message.is_reply => with(Action::Duplicate),
        _ => with(Action::Hold),
    }
}

/// Causes a fault for messages of one kind, and then something that sends such a message.
fn intercept(generator: &mut Generator, selection: Selection) {
    let (message, from, to) = pick_messages(generator);
    let step = fault(generator, selection, message, from, to);
    generator.push(step);
    match (message.subject, if message.is_reply { to } else { from }) {
        (Some(Subject::Vote), Party::Server(candidate)) => generator.elect(candidate),
        (Some(Subject::Snapshot), _) => generator.work(generator.leader, 6),
        (_, Party::Client(client)) => generator.use_client(client, 1),
        (_, Party::Group(_)) => reconfigure(generator),
        _ => generator.work(generator.leader, 3),
    }
}

pub(super) fn intercept_one(generator: &mut Generator) {
    intercept(generator, Selection::Next);
    if generator.chance(0.8) {
        generator.push(Step::WaitForMessage {});
    }
}

pub(super) fn intercept_all(generator: &mut Generator) {
    intercept(generator, Selection::Every);
    generator.pause();
}

pub(super) fn scatter(generator: &mut Generator) {
    let ((message, from, to), span) = (pick_messages(generator), generator.delay());
    generator.push(Step::Scatter { message: Message { subject: None, ..message }, from, to, span });
    for _ in 0..generator.below(4) {
        generator.work(generator.leader, 3);
        generator.pause();
    }
}

pub(super) fn release(generator: &mut Generator) {
    let from =
        if generator.chance(0.7) { Party::Anyone } else { Party::Server(generator.target()) };
    generator.push(Step::Release { from, to: Party::Anyone });
}
