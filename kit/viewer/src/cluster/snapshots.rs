//! A server may save a leader's snapshot, and crash before it answers. No reply then shows that its
//! log has changed, but the snapshot from which it restarts does.

use super::{ClusterState, plausible_fact};
use trace::{Entries as _, Event, EventKind, Fact};

impl ClusterState {
    pub(super) fn record_snapshot(&mut self, event: &Event) {
        let Some(server) = event.what.incarnation().and_then(|it| self.of(it)) else { return };
        match &event.what {
            EventKind::Arrived { call, .. } => {
                let fact = plausible_fact(&call.fact);
                if let Some(&Fact::InstallSnapshot { last_index, last_term, .. }) = fact {
                    self.snapshot_terms.insert((server, last_index), last_term);
                }
            }
            EventKind::Restored { index, .. } => self.on_restored(server, *index),
            _ => {}
        }
    }

    fn on_restored(&mut self, server: usize, index: u64) {
        let Some(&term) = self.snapshot_terms.get(&(server, index)) else { return };
        self.change(server, |it| {
            // The entries after the snapshot's last entry stay if that entry is in the log.
            if index >= it.log.first() && it.log.term_at(index) != Some(term) {
                it.observe_term(term);
                it.log.start_at(index, term);
            }
        });
    }
}
