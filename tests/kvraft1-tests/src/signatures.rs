//! Everything in `kvraft1` that the tests use. If this file compiles, all its tests compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use kvraft1::{Clerk, KvServer, Raft, ServerId};
use kvsrv1::KvClerk;
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use std::sync::Arc;

type New = fn(Vec<ClientEnd>, ServerId, Arc<Persister>, Option<usize>) -> KvServer;

const _: New = KvServer::new; // `KvServer::new(peers, me, persister, max_raft_state)`.
const _: fn(&KvServer, &mut Server) = KvServer::serve; // Registers its handlers and its Raft's.
const _: fn(&KvServer) -> &Raft = KvServer::raft; // The Raft under the server.
const _: fn(&KvServer) = KvServer::kill; // Ends the server and its Raft.
const _: fn(KvServer) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(&Raft) -> (u64, bool) = |it| (it.state().0.0, it.state().1); // `pub use rsm::Raft;`
const _: fn(usize) -> ServerId = ServerId; // `pub use rsm::ServerId;`

const _: fn(Vec<ClientEnd>) -> Clerk = Clerk::new; // A clerk knows an end to every server.
const _: fn(Clerk) -> Box<dyn KvClerk + Send> = |it| Box::new(it); // It is a `KvClerk` and `Send`.
