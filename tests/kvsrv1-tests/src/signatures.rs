//! Everything in `kvsrv1` that the tests use. If this file compiles, all its tests compile.
//!
//! If it does not, the comment at the end of the marked line says what the tests expect. You may
//! change everything else: fields, files, messages, threads.

use kvsrv1::{Clerk, KvClerk, KvServer, Lock, PutError};
use labrpc::{ClientEnd, Server};

const _: fn() -> KvServer = KvServer::new; // A server without keys.
const _: fn(&KvServer) -> KvServer = KvServer::clone; // A `KvServer` is a handle on one server.
const _: fn(&KvServer, &mut Server) = KvServer::serve; // Registers its handlers.
const _: fn(KvServer) -> Box<dyn Send + Sync> = |it| Box::new(it); // Threads share it.

const _: fn(ClientEnd) -> Clerk = Clerk::new; // A clerk knows an end to the server.
const _: fn(Clerk) -> Box<dyn KvClerk + Send> = |it| Box::new(it); // It is a `KvClerk` and `Send`.

// The tests implement `KvClerk` too, so it must have these two methods, and need no others.
struct OtherClerk;

impl KvClerk for OtherClerk {
    fn get(&mut self, _key: &str) -> Option<(String, u64)> {
        None
    }

    fn put(&mut self, _key: &str, _value: &str, _version: u64) -> Result<(), PutError> {
        Ok(())
    }
}

const _: fn(PutError) = |(PutError::NoKey | PutError::Version | PutError::Maybe)| (); // No others.
const _: fn(&PutError, &PutError) -> bool = PutError::eq; // It is `PartialEq`.
const _: fn(&PutError) -> Box<dyn std::fmt::Debug> = |it| Box::new(*it); // `Copy` and `Debug`.

const _: fn(&str) -> Lock = Lock::new; // A handle on the lock with this name.
const _: fn(&mut Lock, &mut dyn KvClerk) = Lock::acquire; // Waits until it holds the lock.
const _: fn(&mut Lock, &mut dyn KvClerk) = Lock::release; // Gives the lock back.
const _: fn(Lock) -> Box<dyn Send> = |it| Box::new(it); // A `Lock` is `Send`.
