//! The rules for what a server leaves undone although no step of it is due: an election, and the
//! use of a snapshot. Each allows many times what a correct design needs.

use crate::ground_truth::GroundTruth;
use crate::server::{Found, Server};
use crate::{Blame, Fault};
use trace::states::Variable;
use trace::{Append, Entries as _, Event, EventKind, Fact, Role};

/// The tests need a leader within five seconds, which may take several elections.
const SECONDS_FOR_AN_ELECTION: f64 = 3.0;

/// A server has ignored a snapshot if this many later events, over this time, show that.
const SIGNS_OF_A_SNAPSHOT: (usize, f64) = (4, 0.3);

#[derive(Debug, Default)]
pub(crate) struct Waits {
    /// When the server last sent anything, or got a request.
    active_at: Option<f64>,
    /// The oldest snapshot of its service that its log does not reflect.
    untaken: Option<Ignored>,
    /// A leader's snapshot after which it keeps refusing the entries.
    uninstalled: Option<Ignored>,
}

#[derive(Debug, Clone, Copy)]
struct Ignored {
    index: u64,
    since: f64,
    signs: usize,
}

/// Counts a sign that a snapshot is ignored, and returns whether there are enough.
fn is_ignored(ignored: &mut Option<Ignored>, index: u64, now: f64, truth: &GroundTruth) -> bool {
    let (signs, seconds) = SIGNS_OF_A_SNAPSHOT;
    let ignored = ignored.get_or_insert(Ignored { index, since: now, signs: 0 });
    ignored.signs += 1;
    ignored.signs >= signs
        && now >= ignored.since + seconds
        && !truth.was_stalled(ignored.since, now)
}

pub(crate) fn on_event<'r>(
    server: &mut Server<'r>,
    truth: &GroundTruth,
    event: &Event,
) -> Option<Found<'r>> {
    let now = event.at.as_secs_f64();
    let covered = server.state.log.snapshot_index;
    let waits = &mut server.waits;
    waits.untaken.take_if(|ignored| ignored.index <= covered);
    if matches!(event.what, EventKind::Sent { .. } | EventKind::Arrived { .. }) {
        waits.active_at = Some(now);
    }
    match &event.what {
        EventKind::TookSnapshot { index, .. } if *index > covered => {
            let is_ignored = is_ignored(&mut waits.untaken, *index, now, truth);
            let fault = Fault::new("snapshot-not-taken", Blame::Call("snapshot"));
            let fault = fault.number("index", waits.untaken?.index).number("covered", covered);
            is_ignored.then(|| fault.in_step(None))
        }
        EventKind::Answered { call, fact: Some(Fact::Appended { matched, .. }), .. } => {
            let append = Append::of_call(call).filter(|append| append.term == server.state.term)?;
            let index = append.previous_index;
            let has_previous = server.state.log.term_at(index) == Some(append.previous_term);
            let is_refused_as_missing = !matched && !has_previous && index > covered;
            // A server that has confirmed a snapshot should have the snapshot's last entry.
            let confirmed = server.snapshots_confirmed.get(&(index, append.previous_term));
            let arrived = confirmed.filter(|_| is_refused_as_missing);
            let Some(&arrived) = arrived else {
                waits.uninstalled = None;
                return None;
            };
            let is_ignored = is_ignored(&mut waits.uninstalled, index, now, truth);
            let fault =
                Fault::new("snapshot-not-installed", Blame::Missing(Variable::SnapshotIndex));
            let step = server.history.step_handling(arrived, event.number)?;
            is_ignored.then(|| fault.number("index", index).in_step(step))
        }
        _ => None,
    }
}

/// A server that is not a member starts no elections.
pub(crate) fn overdue<'r>(server: &Server<'r>, truth: &GroundTruth, now: f64) -> Option<Found<'r>> {
    let since = server.waits.active_at?;
    let is_silent = now > since + SECONDS_FOR_AN_ELECTION
        && server.state.role != Role::Leader
        && truth.servers > 1
        && !truth.members.may_change()
        && !truth.was_stalled(since, now);
    let fault = || {
        Fault::new("no-election", Blame::Missing(Variable::Term)).number("term", server.state.term)
    };
    is_silent.then(|| fault().in_step(None))
}
