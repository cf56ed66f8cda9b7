//! Counts the calls in flight in this process, over all networks. The report of a test that runs
//! out of memory shows them, so they are plain numbers that can be read without a lock.

use std::fmt;
// Off the record: only a report reads the numbers.
use std::sync::atomic::{AtomicUsize, Ordering};

pub(crate) static UNREACHABLE_CALLS: AtomicUsize = AtomicUsize::new(0);
pub(crate) static OTHER_CALLS: AtomicUsize = AtomicUsize::new(0);
static REQUEST_BYTES: AtomicUsize = AtomicUsize::new(0);

/// The numbers of calls in flight in this process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallsInFlight {
    /// Calls to unreachable servers that have not failed yet.
    pub unreachable: usize,
    /// All other calls.
    pub others: usize,
    /// The total size in bytes of the encoded requests that no handler has received yet.
    pub bytes: usize,
}

impl CallsInFlight {
    /// Returns the current numbers.
    #[must_use]
    pub fn now() -> CallsInFlight {
        let [unreachable, others, bytes] = [&UNREACHABLE_CALLS, &OTHER_CALLS, &REQUEST_BYTES]
            .map(|number| number.load(Ordering::Relaxed));
        CallsInFlight { unreachable, others, bytes }
    }
}

impl fmt::Display for CallsInFlight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CallsInFlight { unreachable, others, bytes } = self;
        write!(
            f,
            "calls in flight: {unreachable} to unreachable servers, {others} others; \
             their requests total {bytes} bytes"
        )
    }
}

/// Counts a call until this is dropped, which also happens if its thread panics.
pub(crate) struct CounterGuard {
    number: &'static AtomicUsize,
    amount: usize,
}

impl CounterGuard {
    pub(crate) fn new(number: &'static AtomicUsize, by: usize) -> CounterGuard {
        number.fetch_add(by, Ordering::Relaxed);
        CounterGuard { number, amount: by }
    }
}

impl Drop for CounterGuard {
    fn drop(&mut self) {
        self.number.fetch_sub(self.amount, Ordering::Relaxed);
    }
}

/// An encoded request on its way. A message and its duplicate share it.
pub(crate) struct EncodedRequest {
    bytes: Vec<u8>,
    _counted: CounterGuard,
}

impl EncodedRequest {
    pub(crate) fn new(bytes: Vec<u8>) -> EncodedRequest {
        let _counted = CounterGuard::new(&REQUEST_BYTES, bytes.len());
        EncodedRequest { bytes, _counted }
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}
