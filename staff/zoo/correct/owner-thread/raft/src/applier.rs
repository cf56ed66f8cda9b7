//! The thread that waits for the service, so that the node never has to.

use std::sync::mpsc::Receiver;
use std::time::Duration;

use crossbeam_channel::{SendTimeoutError, Sender};

use crate::mailbox::Mailbox;
use crate::types::ApplyMsg;

/// How often a blocked send checks whether the server was killed.
const KILL_CHECK: Duration = Duration::from_millis(50);

pub struct Applier {
    /// What the node has committed and the service has not yet taken, in order.
    pub backlog: Receiver<ApplyMsg>,
    pub service: Sender<ApplyMsg>,
    pub mailbox: Mailbox,
}

impl Applier {
    /// Forwards messages until the node or the service ends.
    pub fn run(self) {
        for message in &self.backlog {
            if !self.forward(message) {
                return;
            }
        }
    }

    /// Returns whether the service took the message.
    fn forward(&self, mut message: ApplyMsg) -> bool {
        while !self.mailbox.is_closed() {
            match self.service.send_timeout(message, KILL_CHECK) {
                Ok(()) => return true,
                Err(SendTimeoutError::Timeout(unsent)) => message = unsent,
                Err(SendTimeoutError::Disconnected(_)) => break,
            }
        }
        false
    }
}
