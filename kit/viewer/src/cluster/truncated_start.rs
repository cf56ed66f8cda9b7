//! Servers whose start is not in the file, because a run on real threads keeps only its last
//! events. A server that does something must be up, and a server at which a request arrives must be
//! connected.

use super::ClusterState;
use trace::{Event, EventKind, Incarnation};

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
            EventKind::Arrived { call, at_server, .. } => {
                for server in call.sender().into_iter().chain([*at_server]) {
                    self.mark_up(server);
                    self.mark_connected(server);
                }
            }
            EventKind::Started { server } | EventKind::Crashed { server } => {
                self.since[server.server].known_status.is_up_known = true;
            }
            EventKind::Connected { server } | EventKind::Disconnected { server } => {
                self.since[*server].known_status.is_link_known = true;
            }
            EventKind::Sent { .. }
            | EventKind::Answered { .. }
            | EventKind::Saved { .. }
            | EventKind::Took { .. }
            | EventKind::Applied { .. }
            | EventKind::Said { .. } => {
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
