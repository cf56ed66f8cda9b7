//! Part 5A: the members of a group, and their changes. The functions of `raft` that the part adds
//! are arguments here, so that this package compiles without them.

use crate::cluster::Cluster;
use crate::node::raft_of;
use crate::services::Service;
use crate::value::Value;
use harness::{CheckFailure, NetworkMode, Running, proved_wrong};
use labdisk::Persister;
use labrt::thread::for_server;
use raft::{Index, Raft, ServerId, Term};
use std::collections::BTreeSet;
use trace::{EventKind, Incarnation};

pub type Members = BTreeSet<ServerId>;

impl Cluster {
    /// Starts a group of the first `founders` servers, and `spares` more servers that may join it.
    /// `bootstrap` writes the first members to a disk. If there are no spare servers, it is not
    /// called, because all servers are members then.
    pub fn founded(
        (founders, spares): (usize, usize),
        network_mode: NetworkMode,
        service: Service,
        bootstrap: fn(&Persister, Members),
    ) -> Cluster {
        Cluster::with_prepared_disks(founders + spares, network_mode, service, |cluster| {
            let server = Incarnation { server: 0, number: 0 };
            let members = (0..founders).collect();
            cluster.record(EventKind::AskedMembers { server, members });
            let entry = Some((0, 0));
            cluster.record(EventKind::AnsweredMembers { server, entry });
            for server in cluster.servers().filter(|_| spares > 0) {
                let disk = cluster.group.disk(server.0);
                let begins = if server.0 < founders { founders } else { 0 };
                let members = (0..begins).map(ServerId).collect();
                for_server(server.to_string(), || bootstrap(&disk, members));
            }
        })
    }

    /// The members according to this server, if it is up. `members` asks its Raft.
    pub fn members_of(
        &self,
        server: ServerId,
        members: impl FnOnce(&Raft) -> Members,
    ) -> Option<Members> {
        match self.group.running(server.0)? {
            Running::Here(node) => Some(for_server(server.to_string(), || members(raft_of(&node)))),
            Running::Hosted(_) => None,
        }
    }

    /// Asks the server for these members, by calling `change`. Returns the index and the term of
    /// the change if the server begins it. The same checks apply as for a command.
    #[track_caller]
    pub fn change_members(
        &self,
        server: ServerId,
        members: &Members,
        change: impl FnOnce(&Raft, Members) -> Option<(Index, Term)>,
    ) -> Option<(Index, Term)> {
        // The rules keep only one unanswered request of an incarnation, so one that has crashed at
        // a save is not asked again.
        let (_, life) = self.group.running_with_life(server.0).filter(|(_, it)| !it.is_over())?;
        let incarnation = life.on_network().incarnation();
        let numbers = members.iter().map(|member| member.0).collect();
        self.record(EventKind::AskedMembers { server: incarnation, members: numbers });
        let begun = self.submit_with(server, &Value::Members, |raft| match raft {
            Running::Here(node) => change(raft_of(node), members.clone()),
            Running::Hosted(_) => None,
        });
        // A server that has crashed in the meantime may have saved the change.
        if !life.is_over() {
            begun.iter().for_each(|(_, term)| self.check_change_is_due(server, *term));
            let entry = begun.map(|(index, term)| (index.0, term.0));
            self.record(EventKind::AnsweredMembers { server: incarnation, entry });
        }
        begun
    }

    /// Fails the test if a leader that has begun a change has not committed what it must first.
    #[track_caller]
    fn check_change_is_due(&self, leader: ServerId, term: Term) {
        let unmet = self.testbed().events().unmet_condition_for_change(leader.0, term.0);
        if let Some((cause, index)) = unmet {
            let what = format!(
                "{leader}, leader of term {term}, began a change, although no majority has \
                 acknowledged its entry {index}"
            );
            proved_wrong();
            self.fail(CheckFailure::new(cause, what).at_index(index));
        }
    }
}
