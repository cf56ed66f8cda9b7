//! Describes an entry that a majority has, but that does not reach a service.

use super::exchange::Exchange;
use super::history::History;
use super::waits::{Spell, is_present};
use crate::{Finding, Kind, sentence};
use trace::{Append, Entries as _, Event, EventKind};

pub(super) fn not_committed(history: &History<'_>, spell: &Spell<'_>) -> Finding {
    let leader = &history.servers[spell.leader];
    let is_member = |it: &usize| leader.members.is_empty() || leader.members.contains(it);
    let members = history.group.clone().filter(is_member);
    let has_entry = |it: &usize| *it == spell.leader || leader.matched[*it] >= spell.index;
    let seen = sentence!(
        "not-committed",
        leader = history.name(spell.leader),
        index = spell.index,
        term = leader.term,
        since = spell.from.at,
        count = members.clone().filter(has_entry).count(),
        servers = members.clone().count(),
        commit = leader.commit,
    );
    let mut finding = Finding::new(Kind::Stuck, "commit-index-stuck", seen);
    if let Some(follower) = members.filter(has_entry).find(|it| *it != spell.leader) {
        let mut requests = history.requests(spell.leader, follower, leader.term);
        requests.retain(|it| it.acknowledged() >= Some(spell.index));
        let ends: Vec<&Exchange> =
            requests.first().into_iter().chain(requests.last()).copied().collect();
        history.add_rows(&[], &ends, &mut finding);
        if let count @ 2.. = requests.iter().filter(|it| it.carries(spell.index)).count() {
            let follower = history.name(follower);
            let text = sentence!("accepted-again", follower, index = spell.index, count);
            finding.add_detail(sentence!("label-since"), text, None);
        }
        history.add_logs([spell.leader, follower], &mut finding);
    }
    finding
}

pub(super) fn not_applied(history: &History<'_>, spell: &Spell<'_>) -> Finding {
    let Spell { server, index, .. } = *spell;
    let seen = sentence!(
        "not-applied",
        server = history.name(server),
        applied = history.servers[server].applied,
        commit = history.servers[server].commit,
    );
    let mut finding = Finding::new(Kind::Stuck, "entry-not-applied", seen);
    let received = history.last_of(server, is_received);
    let restart = history.restart_after(server, received);
    let own_snapshot = history.last_of(server, |it| matches!(it, EventKind::TookSnapshot { .. }));
    let own_snapshot = own_snapshot.filter(|it| received.is_none_or(|last| last.at <= it.at));
    let events: Vec<&Event> = [received, restart, own_snapshot].into_iter().flatten().collect();

    let started = history.restart_after(server, None).map_or(0, |event| event.number);
    let exchanges = history.exchanges.iter().filter(|it| it.sent.number > started);
    let reaches = |it: &Exchange| it.to == server && it.acknowledged() >= Some(index);
    let commits = |it: &Exchange| Append::of(it.request).is_some_and(|it| it.commit >= index);
    let snapshot = exchanges.clone().find(|it| it.is_snapshot() && reaches(it));
    let notice = exchanges.clone().find(|it| commits(it) && (it.from == server || reaches(it)));
    let exchanges: Vec<&Exchange> = [snapshot, notice].into_iter().flatten().collect();
    history.add_rows(&events, &exchanges, &mut finding);
    finding
}

/// No entry is on its way, so the test waits for something else, such as a call of `start`.
pub(super) fn nothing_pending(history: &History<'_>) -> Finding {
    let last = |is_wanted: fn(&EventKind) -> bool| {
        history.events.iter().rfind(|event| is_wanted(&event.what))
    };
    let received = last(is_received);
    let started = last(|what| matches!(what, EventKind::Took { .. }));
    let elected = last(|what| matches!(what, EventKind::Said { leads: true, .. }));
    let seen = sentence!("nothing-applied", since = received.unwrap_or(&history.events[0]).at);
    let mut finding = Finding::new(Kind::Stuck, "nothing-applied", seen);
    // The last delivery to a service that is behind says more than that to any other.
    let present = history.group.clone().filter(|it| is_present(&history.servers[*it]));
    let slowest = present.min_by_key(|it| history.servers[*it].applied);
    let received = slowest.and_then(|it| history.last_of(it, is_received)).or(received);
    let events: Vec<&Event> = [received, started, elected].into_iter().flatten().collect();
    history.add_rows(&events, &[], &mut finding);
    if let Some(number) = elected.and_then(|event| event.what.server())
        && let Some(leader) = history.servers.get(number)
        && leader.role == trace::Role::Leader
        && leader.log.last() > leader.commit
        && leader.log.last_term() < leader.term
    {
        let text = sentence!("no-entry-of-term", leader = history.name(number), term = leader.term);
        finding.add_detail(sentence!("label-since"), text, None);
    }
    finding
}

fn is_received(what: &EventKind) -> bool {
    matches!(
        what,
        EventKind::Applied { .. } | EventKind::AppliedSnapshot { .. } | EventKind::Restored { .. }
    )
}
