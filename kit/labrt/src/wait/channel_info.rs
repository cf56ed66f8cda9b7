//! What reports know about a channel: where it was created, and which thread receives from it.

use std::any::type_name;
use std::sync::atomic::{AtomicU64, Ordering};

use super::Site;
use crate::thread_info::{ThreadInfo, ThreadNumber};

/// Information for reports that both sides of a channel share.
pub(crate) struct ChannelInfo {
    pub(crate) created_at: Site,
    pub(super) message_type: &'static str,
    /// Do the channel's messages come from a timer?
    pub(crate) is_timer: bool,
    /// The only thread that has received from the channel. Relaxed: this guards no data.
    receiver: AtomicU64,
}

/// No thread has received yet.
const NO_RECEIVER: ThreadNumber = 0;
/// More than one thread has received.
const SEVERAL_RECEIVERS: ThreadNumber = ThreadNumber::MAX;

impl ChannelInfo {
    pub(crate) fn new<T>(made: Site, timed: bool) -> ChannelInfo {
        ChannelInfo {
            created_at: made,
            message_type: type_name::<T>(),
            is_timer: timed,
            receiver: AtomicU64::new(NO_RECEIVER),
        }
    }

    /// Called when the calling thread receives from the channel, or tries to.
    #[inline]
    pub(crate) fn record_receive(&self) {
        let (me, known) = (ThreadInfo::current_number(), self.receiver.load(Ordering::Relaxed));
        if known != me && known != SEVERAL_RECEIVERS {
            self.note_receiver(me);
        }
    }

    #[cold]
    fn note_receiver(&self, me: ThreadNumber) {
        let first = self
            .receiver
            .compare_exchange(NO_RECEIVER, me, Ordering::Relaxed, Ordering::Relaxed)
            .is_ok();
        if !first {
            self.receiver.store(SEVERAL_RECEIVERS, Ordering::Relaxed);
        }
    }

    /// The thread that receives from the channel, if no other thread ever has.
    pub(super) fn only_receiver(&self) -> Option<ThreadNumber> {
        let receiver = self.receiver.load(Ordering::Relaxed);
        (receiver != NO_RECEIVER && receiver != SEVERAL_RECEIVERS).then_some(receiver)
    }
}
