//! The way to the thread that owns the state.

use crossbeam_channel::{Receiver, Sender, bounded, unbounded};

use crate::node::Node;

pub type Event = Box<dyn FnOnce(&mut Node) + Send>;

#[derive(Clone)]
pub struct Mailbox(Sender<Event>);

impl Mailbox {
    pub fn new() -> (Mailbox, Receiver<Event>) {
        let (sender, receiver) = unbounded();
        (Mailbox(sender), receiver)
    }

    /// Queues an event. A killed server drops it.
    pub fn tell(&self, event: impl FnOnce(&mut Node) + Send + 'static) {
        let _ = self.0.send(Box::new(event));
    }

    /// Runs an event, and returns its result once its changes are saved. `None` after a kill.
    pub fn ask<T: Send + 'static>(
        &self,
        event: impl FnOnce(&mut Node) -> T + Send + 'static,
    ) -> Option<T> {
        let (reply, result) = bounded(1);
        self.tell(move |node| {
            let answer = event(node);
            node.save();
            let _ = reply.send(answer);
        });
        result.recv().ok()
    }
}
