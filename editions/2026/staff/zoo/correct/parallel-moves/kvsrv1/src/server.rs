//! The server. One thread owns the table, and ends with the last handle.

use std::sync::mpsc::{self, Sender};
use std::thread;

use labrpc::Server;

use crate::{Get, Put, Table};

type Job = Box<dyn FnOnce(&mut Table) + Send>;

/// A handle on the server. Clones are the same server.
#[derive(Clone)]
pub struct KvServer {
    jobs: Sender<Job>,
}

impl KvServer {
    /// Creates a server without keys.
    pub fn new() -> KvServer {
        let (jobs, inbox) = mpsc::channel::<Job>();
        thread::spawn(move || {
            let mut table = Table::default();
            for job in inbox {
                job(&mut table);
            }
        });
        KvServer { jobs }
    }

    /// Registers the handlers of the RPCs.
    pub fn serve(&self, server: &mut Server) {
        let this = self.clone();
        server.on(move |get: Get| this.run(move |table| table.get(&get.key)));
        let this = self.clone();
        server.on(move |put: Put| this.run(move |table| table.put(put)));
    }

    fn run<T: Send + 'static>(&self, work: impl FnOnce(&mut Table) -> T + Send + 'static) -> T {
        let (reply, result) = mpsc::channel();
        let job: Job = Box::new(move |table| {
            let _ = reply.send(work(table));
        });
        self.jobs.send(job).expect("the owner outlives every handle");
        result.recv().expect("the owner runs every job")
    }
}

impl Default for KvServer {
    fn default() -> KvServer {
        KvServer::new()
    }
}
