//! The moves for clients, groups and members.

use super::Generator;
use super::message_moves::{fault, release};
use super::moves::crash;
use scenario::Feature::Groups;
use scenario::{Message, Party, Role, Selection, Span, Step};

/// A leader can change the members once it has committed a command.
pub(super) fn change_members(generator: &mut Generator) {
    let server = if generator.chance(0.7) { generator.leader } else { Role::All };
    if generator.chance(0.6) {
        generator.work(server, 1);
        generator.push(Step::Wait { span: Span::Heartbeats(200) });
    }
    generator.change_members(server);
}

/// A client's request or its answer is lost, late or repeated, while the other clients go on.
pub(super) fn disturb_client(generator: &mut Generator) {
    let (client, is_reply) = (generator.client(), generator.chance(0.6));
    let (message, party) = (Message { subject: None, is_reply }, Party::Client(client));
    let (from, to) = if is_reply { (Party::Anyone, party) } else { (party, Party::Anyone) };
    let step = fault(generator, Selection::Every, message, from, to);
    generator.push(step);
    generator.use_client(client, 1);
    generator.push(Step::Wait { span: Span::Heartbeats(200) });
    for _ in 0..generator.below(4) {
        if generator.has(Groups) && generator.chance(0.6) {
            generator.change_configuration();
        } else {
            let (other, count) = (generator.other_client(client), generator.pick(&[1, 2, 8]));
            generator.use_client(other, count);
        }
        generator.pause();
    }
    if generator.chance(0.3) {
        crash(generator);
    }
    if generator.chance(0.6) {
        generator.push(Step::Heal {});
    }
}

pub(super) fn two_groups(generator: &mut Generator) -> [Party; 2] {
    let mut groups = generator.scenario.part.groups();
    groups.rotate_left(generator.below(3) as usize);
    [groups[0], groups[generator.within(1..=2) as usize]].map(Party::Group)
}

/// A shard moves to a group whose calls with the other groups are lost, late or repeated, while
/// clients use it.
pub(super) fn disturb_migration(generator: &mut Generator) {
    let group = generator.pick(&generator.scenario.part.groups());
    let (is_reply, is_caller) = (generator.chance(0.5), generator.chance(0.3));
    let (message, one) = (Message { subject: None, is_reply }, Party::Group(group));
    for other in
        generator.scenario.part.groups().into_iter().filter(|it| *it != group).map(Party::Group)
    {
        let (from, to) = if is_reply == is_caller { (other, one) } else { (one, other) };
        let step = fault(generator, Selection::Every, message, from, to);
        generator.push(step);
    }
    generator.move_to(group);
    generator.push(Step::Wait { span: Span::Heartbeats(300) });
    if generator.chance(0.3) {
        release(generator);
    }
    generator.write_and_read(Role::All, Role::All);
    if generator.chance(0.3) {
        crash(generator);
    }
    if generator.chance(0.8) {
        generator.push(Step::Heal {});
        generator.pause();
    }
}

pub(super) fn reconfigure(generator: &mut Generator) {
    (0..generator.within(1..=3)).for_each(|_| generator.change_configuration());
}

pub(super) fn turn_to_group(generator: &mut Generator) {
    let step = match generator.chance(0.15) {
        true => Step::TurnToControllers {},
        false => Step::TurnToGroup { group: generator.pick(&generator.scenario.part.groups()) },
    };
    generator.push(step);
    generator.forget_leader();
}
