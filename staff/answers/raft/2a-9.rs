//! A request of our own term can only come from that term's leader, so a candidate gives up, too.
//! An old leader that nobody calls learns of a later term from the replies to its heartbeats.

// ---- raft/src/replication.rs, from the reference: State::accept_leader

// ---- raft/src/replication.rs, at the task in State::on_append_reply
self.adopt_later_term(reply.term, now);
