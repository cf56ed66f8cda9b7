//! Servers whose start is not in the file, because a run on real threads keeps only its last
//! events. A server that does something must be up, and a server at which a request arrives must be
//! connected.

use super::ClusterState;
use trace::{Event, Incarnation, What};

/// What is known about a server. At first, nothing is known.
#[derive(Debug, Clone, Default)]
pub(super) struct KnownStatus {
    /// Whether it is known if the server is up.
    is_up_known: bool,
    /// Whether it is known if the server is connected.
    is_link_known: bool,
}

impl ClusterState {
    /// Infers from an event what the missing events would have shown.
    pub(super) fn infer_from(&mut self, event: &Event) {
        if !*self.lacks_beginning.get_or_insert(event.number > 1) {
            return;
        }
        match &event.what {
            What::Arrived { call, at_server, .. } => {
                for server in call.sender().into_iter().chain([*at_server]) {
                    self.mark_up(server);
                    self.mark_connected(server);
                }
            }
            What::Started { server } | What::Crashed { server } => {
                self.since[server.server].known_status.is_up_known = true;
            }
            What::Connected { server } | What::Disconnected { server } => {
                self.since[*server].known_status.is_link_known = true;
            }
            What::Sent { .. }
            | What::Answered { .. }
            | What::Saved { .. }
            | What::Took { .. }
            | What::Applied { .. }
            | What::Said { .. } => {
                event.what.incarnation().into_iter().for_each(|server| self.mark_up(server));
            }
            _ => {}
        }
    }

    fn mark_up(&mut self, it: Incarnation) {
        let Some(since) = self.since.get_mut(it.server) else { return };
        if !std::mem::replace(&mut since.known_status.is_up_known, true) {
            self.change(it.server, |server| (server.is_up, server.life) = (true, it.number));
        }
    }

    fn mark_connected(&mut self, it: Incarnation) {
        let Some(since) = self.since.get_mut(it.server) else { return };
        let is_present = self.servers[it.server].life == it.number;
        if is_present && !std::mem::replace(&mut since.known_status.is_link_known, true) {
            self.change(it.server, |server| server.is_connected = true);
        }
    }
}
