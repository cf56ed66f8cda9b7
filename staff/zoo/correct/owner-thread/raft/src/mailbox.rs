//! How other threads reach the node: a queue of jobs, and a status that they read without waiting.

use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::mpsc::{self, Receiver, Sender};

use crate::node::Node;

/// Work for the thread that owns the node.
pub type Job = Box<dyn FnOnce(&mut Node) + Send>;

/// The sending side of a node's queue. Clones reach the same node.
#[derive(Clone)]
pub struct Mailbox {
    jobs: Sender<Job>,
    /// Twice the term, plus one if the node leads. One word keeps the two consistent.
    status: Arc<AtomicU64>,
    closed: Arc<AtomicBool>,
}

impl Mailbox {
    /// Returns a mailbox, and the queue that it fills.
    pub fn new() -> (Mailbox, Receiver<Job>) {
        let (jobs, queue) = mpsc::channel();
        (Mailbox { jobs, status: Arc::default(), closed: Arc::default() }, queue)
    }

    /// Queues the job without waiting. A node that has ended never runs it.
    pub fn tell(&self, job: impl FnOnce(&mut Node) + Send + 'static) {
        let _ = self.jobs.send(Box::new(job));
    }

    /// Runs the job on the node, and returns its result once its changes are saved. Returns `None`
    /// if the node ends first.
    pub fn ask<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Node) -> T + Send + 'static,
    ) -> Option<T> {
        if self.is_closed() {
            return None;
        }
        let (sender, receiver) = mpsc::channel();
        self.tell(move |node| {
            let result = job(node);
            node.after_save(move || drop(sender.send(result)));
        });
        receiver.recv().ok()
    }

    /// Sets what [`Mailbox::status`] returns.
    pub fn publish(&self, term: u64, leads: bool) {
        self.status.store(term * 2 + u64::from(leads), SeqCst);
    }

    /// Returns the node's term, and whether it is alive and leads.
    pub fn status(&self) -> (u64, bool) {
        let status = self.status.load(SeqCst);
        (status / 2, status % 2 == 1 && !self.is_closed())
    }

    /// Tells the node to end, and wakes it with an empty job.
    pub fn close(&self) {
        self.closed.store(true, SeqCst);
        self.tell(|_| {});
    }

    pub fn is_closed(&self) -> bool {
        self.closed.load(SeqCst)
    }
}
