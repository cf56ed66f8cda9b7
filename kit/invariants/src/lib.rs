//! The rules of the Raft paper, checked against every message.
//!
//! Every message passes through the kit's network. With its messages, a server makes promises: "you
//! have my vote in term 7", "I have the entries up to 12". [`Rules`] remembers all messages, and
//! notices a broken promise immediately, in any test, whether or not the broken promise has
//! consequences.
//!
//! A rule may assume an order of events only if that order is certain (see [`trace`] for the order
//! in which events are recorded):
//!
//! - A server learns X before it acts on X. The delivery of X is recorded before the server's code
//!   can see X, and the action after the server has decided on it.
//! - If a server's answer was recorded before a request arrived, the server decided on that answer
//!   before it handled the request.
//! - Everything that a server does in one term precedes everything that it does in a later term,
//!   because a server's term never goes back (which is a rule itself).
//!
//! A rule rests only on what a server has claimed, saved or applied. A refusal promises nothing:
//! the server may have taken a part of the request, may keep it for later, and need not have saved
//! anything. In the project's clone, `silence.txt` lists what the rules conclude from a refusal, a
//! silence or a missing fact, and tests the nearest legal behavior for each.
//!
//! A rule does not prescribe how a server learns something. A message may have more fields than its
//! fact, so any message may tell which entries its sender has, and what it knows to be committed.
//!
//! Each rule has its own file, with its claim, its place in the paper, and the argument why it
//! cannot accuse a correct Raft. Messages that a server sends after its crash are not judged. But
//! the server may still learn from messages that reach it after the crash, because its disk is
//! copied later.
//!
//! [`ShardRules`] checks what the groups of a sharded service do with their shards.
//!
//! [`Situations`] checks no rules, and reports which situations a run reached. [`Groups`] combines
//! all of these for a whole test. [`NeedlessElections`] counts elections that break no rule but may
//! explain a failure.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod broken;
mod facts;
mod groups;
mod handlers;
mod liveness;
mod logs;
mod missing_facts;
mod needless;
mod saved;
mod shards;
mod situations;
mod terms;
#[cfg(test)]
mod testing;
mod votes;

pub use broken::BrokenInvariant;
pub use groups::Groups;
pub use liveness::Options;
pub use needless::NeedlessElections;
pub use shards::ShardRules;
pub use situations::Situations;

use course::CauseId;
use liveness::Liveness;
use logs::{Claims, LogRules};
use missing_facts::MissingFacts;
use saved::PersistenceRules;
use terms::TermRules;
use trace::{Event, Fact};
use votes::VoteRules;

/// Watches the events of one cluster.
#[derive(Debug, Default)]
pub struct Rules {
    view: Liveness,
    missing_facts: MissingFacts,
    votes: VoteRules,
    terms: TermRules,
    saved: PersistenceRules,
    logs: LogRules,
    /// Whether a rule was broken. Later events are not judged.
    is_broken: bool,
}

impl Rules {
    /// Creates the rules for a cluster that has not started yet.
    pub fn new(options: Options) -> Rules {
        Rules {
            view: Liveness::new(options.servers),
            missing_facts: MissingFacts::default(),
            votes: VoteRules::new(options),
            terms: TermRules::new(options),
            saved: PersistenceRules::new(options),
            logs: LogRules::new(options),
            is_broken: false,
        }
    }

    /// Handles the next event of the stream. Returns the first violation, and ignores all later
    /// ones.
    ///
    /// Some rules need every entry, commit index, snapshot and vote that passes between servers.
    /// They stop as soon as a message between servers has no fact.
    pub fn see(&mut self, event: &Event) -> Option<BrokenInvariant> {
        self.missing_facts.see(event);
        if self.is_broken {
            return None;
        }
        let (what, now) = (&event.what, self.view.see(event)?);
        self.missing_facts.see_reply(what);
        // Do not judge messages that a server sends to itself, or students' own messages.
        if what.call().is_some_and(|it| it.is_to_itself() || it.fact == Some(Fact::Other)) {
            self.logs.pass_on_knowledge(what, now);
            return None;
        }
        let claims = Claims { denies: what.denies(), term: self.terms.shown(now.by.server) };
        let violation = facts::see(what, now)
            .or_else(|| self.votes.see(what, now, &self.logs))
            .or_else(|| self.terms.see(what, now))
            .or_else(|| self.saved.see(what, now))
            .or_else(|| self.logs.see(what, now, claims))?;
        if violation.invariant == CauseId::SnapshotMovesForward {
            self.missing_facts.see_unexplained_snapshot();
        }
        if needs_all_facts(violation.invariant) && !self.missing_facts.is_complete() {
            return None;
        }
        self.is_broken = true;
        Some(violation.with_event(event))
    }
}

/// Whether an invariant is sound only if every entry, commit index, snapshot and vote that passed
/// between servers is known. This is the safe assumption, so it holds for a new invariant too.
fn needs_all_facts(invariant: CauseId) -> bool {
    !matches!(
        invariant,
        CauseId::OneVotePerTerm
            | CauseId::StaleRequestsRefused
            | CauseId::TermsInMessages
            | CauseId::LeaderLogGrows
            | CauseId::LogMatching
            | CauseId::FactsFitMessage
    )
}

#[cfg(test)]
mod tests;
