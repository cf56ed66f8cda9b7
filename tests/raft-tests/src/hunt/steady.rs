//! The demand of a scenario that ends with `settle`: a leader keeps its term, without commands and
//! while they keep coming.
//!
//! # Why no correct solution fails
//!
//! All faults have ended, and all servers follow one leader. A late thread or an old message may
//! still cost a leader its term, so only the loss of several leaders in a row is a failure. Under
//! load, every server has applied the whole log when the commands begin. Only the first few of them
//! must be committed, so a leader may send one entry per heartbeat.

use super::Commands;
use ::hunt::{Stage, Workload, scenario::Span};
use harness::{failure, step};
use labrt::time::{Duration, Instant};
use labrt::world;
use raft::{ServerId, Term};

/// So many leaders in a row must lose their terms for the check to fail.
const LEADERS: u32 = 5;

/// How long a leader must last without commands.
const IDLE_SPAN: Span = Span::Timeouts(250);

const HEARTBEAT: Span = Span::Heartbeats(100);

/// The times between two commands. The short one finds a leader that waits for a lull before it
/// sends. With the long one, the commands go on for longer than an election timeout.
const GAPS: [Span; 2] = [Span::Heartbeats(5), Span::Heartbeats(50)];

/// A leader must last for this many commands.
const GIVEN: usize = 30;

/// It must commit this many of them before they stop coming.
const COMMITTED: usize = 3;

/// The time for that, besides the gaps and the heartbeats that the leader may wait for. The graded
/// tests allow 2 s for each attempt at an agreement.
const COMMIT_LIMIT: Duration = Duration::from_secs(5);

impl Commands<'_> {
    /// Returns false if the scenario's time or traffic ran out before all was checked.
    pub(super) fn require_steady_leader(&mut self, stage: &mut Stage) -> bool {
        step!("a healthy group must keep its leader");
        self.require_lasting_term(None, stage);
        if self.has_log {
            GAPS.into_iter().for_each(|gap| self.require_lasting_term(Some(gap), stage));
        }
        !stage.are_steps_over()
    }

    /// Fails the test unless a leader keeps its term. With a `gap`, it gets commands at that
    /// interval, and must commit some.
    fn require_lasting_term(&mut self, gap: Option<Span>, stage: &mut Stage) {
        let since = world::elapsed();
        let mut lost = 0;
        while lost < LEADERS {
            if stage.are_steps_over() {
                return;
            }
            match gap {
                Some(_) => self.check_progress(stage),
                None => self.await_leader(stage),
            }
            let Some((term, server)) = stage.latest_leader() else {
                stage.wait_until(stage.duration(HEARTBEAT), |_| false);
                continue;
            };
            let leader = (ServerId(server), Term(term));
            let has_lasted = match gap {
                Some(gap) => self.lasts_under_load(leader, gap, stage),
                None => self.lasts(leader, stage.duration(IDLE_SPAN), stage),
            };
            if stage.are_steps_over() {
                return;
            }
            if has_lasted {
                return step!(CheckHeld, "{} has kept its term", leader.0);
            }
            lost += 1;
        }
        let when = match gap {
            Some(_) => "while commands kept coming",
            None => "while the group was idle",
        };
        let failure = failure!(
            SteadyLeader,
            "{LEADERS} leaders in a row lost their terms {when}, although there was no fault"
        );
        self.cluster.fail_since(since, failure);
    }

    /// Waits for this time. Returns whether the server still leads the term.
    fn lasts(&self, (server, term): (ServerId, Term), time: Duration, stage: &mut Stage) -> bool {
        !stage.wait_until(time, |_| self.cluster.led_by(server) != Some(term))
    }

    fn lasts_under_load(&mut self, leader: (ServerId, Term), gap: Span, stage: &mut Stage) -> bool {
        let (server, term) = leader;
        let heartbeat = stage.duration(HEARTBEAT);
        let gap = stage.duration(gap);
        let limit = COMMIT_LIMIT + (gap + 2 * heartbeat) * COMMITTED as u32;
        let began = Instant::now();
        let since = world::elapsed();
        let mut indexes = Vec::new();
        while !stage.are_steps_over() {
            let command = self.next_command();
            let accepted = self.cluster.start_command(server, &command);
            stage.count_entries(1);
            let Some((index, _)) = accepted.filter(|(_, of)| *of == term) else { return false };
            indexes.push(index);
            if !self.lasts(leader, gap, stage) {
                return false;
            }
            let required = indexes.get(COMMITTED - 1);
            let has_committed = required.is_some_and(|it| self.cluster.applied_at(*it).0 > 0);
            if has_committed && indexes.len() >= GIVEN {
                break;
            }
            if !has_committed && began.elapsed() > limit {
                let failure = failure!(
                    SteadyLeader,
                    "{server} got a command every {gap:.0?} for {limit:.0?}, and there was no \
                     fault, but no server applied the first {COMMITTED} of them"
                );
                self.cluster.fail_since(since, failure);
            }
        }
        true
    }
}
