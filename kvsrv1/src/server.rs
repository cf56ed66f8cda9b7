//! The server. Each request runs on its own thread, so a lock guards the store.

use std::sync::Arc;

use labrpc::Server;
use parking_lot::Mutex;

use crate::message::{Get, Put};
use crate::store::Store;

/// The key/value server. A handle: clones are the same server.
#[derive(Clone, Default)]
pub struct KvServer {
    store: Arc<Mutex<Store>>,
}

impl KvServer {
    /// Creates a server without keys.
    #[must_use]
    pub fn new() -> KvServer {
        KvServer::default()
    }

    /// Registers the handlers of our RPCs.
    pub fn serve(&self, server: &mut Server) {
        let store = self.store.clone();
        server.on(move |get: Get| store.lock().get(&get));
        let store = self.store.clone();
        server.on(move |put: Put| store.lock().put(put));
    }
}
