//! What reports know about a channel: where it was created, and which thread receives from it.

use std::sync::atomic::{AtomicU64, Ordering};

use super::Site;
use crate::thread_info::{ThreadInfo, ThreadNumber};

/// Information for reports that both sides of a channel share.
pub(crate) struct ChannelInfo {
    pub(crate) made: Site,
    /// Do the channel's messages come from a timer?
    pub(crate) timed: bool,
    /// The only thread that has received from the channel. Relaxed: this guards no data.
    receiver: AtomicU64,
}

/// No thread has received yet.
const NONE: ThreadNumber = 0;
/// More than one thread has received.
const SEVERAL: ThreadNumber = ThreadNumber::MAX;

impl ChannelInfo {
    pub(crate) fn new(made: Site, timed: bool) -> ChannelInfo {
        ChannelInfo { made, timed, receiver: AtomicU64::new(NONE) }
    }

    /// Called when the calling thread receives from the channel, or tries to.
    #[inline]
    pub(crate) fn received_from(&self) {
        let (me, known) = (ThreadInfo::current_number(), self.receiver.load(Ordering::Relaxed));
        if known != me && known != SEVERAL {
            self.note_receiver(me);
        }
    }

    #[cold]
    fn note_receiver(&self, me: ThreadNumber) {
        let first =
            self.receiver.compare_exchange(NONE, me, Ordering::Relaxed, Ordering::Relaxed).is_ok();
        if !first {
            self.receiver.store(SEVERAL, Ordering::Relaxed);
        }
    }

    /// The thread that receives from the channel, if no other thread ever has.
    pub(super) fn receiver(&self) -> Option<ThreadNumber> {
        let receiver = self.receiver.load(Ordering::Relaxed);
        (receiver != NONE && receiver != SEVERAL).then_some(receiver)
    }
}
