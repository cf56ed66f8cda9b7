//! Reads the output of a test's process. Keeps only the beginning and the end, because a test may
//! print forever.

use std::collections::VecDeque;
use std::io::{self, Read};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

const KEPT_BYTES_PER_END: usize = 256 * 1024;

#[derive(Debug)]
struct HeadAndTail {
    bytes_per_end: usize,
    head: Vec<u8>,
    tail: VecDeque<u8>,
    dropped: u64,
}

impl HeadAndTail {
    /// Creates an empty buffer that keeps up to `bytes_per_end` bytes at either end.
    fn new(bytes_per_end: usize) -> HeadAndTail {
        HeadAndTail { bytes_per_end, head: Vec::new(), tail: VecDeque::new(), dropped: 0 }
    }

    fn push(&mut self, bytes: &[u8]) {
        let (first, rest) = bytes.split_at(bytes.len().min(self.bytes_per_end - self.head.len()));
        self.head.extend_from_slice(first);
        self.tail.extend(rest);
        let surplus = self.tail.len().saturating_sub(self.bytes_per_end);
        self.tail.drain(..surplus);
        self.dropped += surplus as u64;
    }

    /// The stream as text, with a note about the gap if there is one.
    fn text(&self) -> String {
        let mut bytes = self.head.clone();
        if self.dropped > 0 {
            bytes.extend(format!("\n[... {} bytes left out ...]\n", self.dropped).into_bytes());
        }
        bytes.extend(&self.tail);
        String::from_utf8_lossy(&bytes).into_owned()
    }
}

/// Reads a pipe to its end on a separate thread.
#[derive(Debug)]
pub(super) struct Collector {
    kept: Arc<Mutex<HeadAndTail>>,
    pipe_closed: Receiver<()>,
}

impl Collector {
    pub(super) fn start(mut pipe: impl Read + Send + 'static) -> Collector {
        let kept = Arc::new(Mutex::new(HeadAndTail::new(KEPT_BYTES_PER_END)));
        let (sender, pipe_closed) = channel::<()>();
        let filling = Arc::clone(&kept);
        thread::spawn(move || {
            // Dropping the sender signals the end of the thread, even if the thread panics.
            let _sender = sender;
            let _ = copy(&mut pipe, &filling);
        });
        Collector { kept, pipe_closed }
    }

    /// Waits until the pipe is closed, but for at most `timeout`, and returns what was read. A
    /// process that has left its group could hold the pipe open forever.
    pub(super) fn finish(self, timeout: Duration) -> String {
        let closed = self.pipe_closed.recv_timeout(timeout);
        debug_assert_ne!(closed, Ok(()), "nothing is ever sent");
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if closed == Err(RecvTimeoutError::Timeout) {
            kept.push(b"\n[a process that the test left behind still holds its output open]\n");
        }
        kept.text()
    }
}

fn copy(pipe: &mut impl Read, into: &Mutex<HeadAndTail>) -> io::Result<()> {
    let mut buffer = [0; 16 * 1024];
    loop {
        match pipe.read(&mut buffer) {
            Ok(0) => return Ok(()),
            Ok(count) => {
                into.lock().unwrap_or_else(PoisonError::into_inner).push(&buffer[..count]);
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

/// kit/lab/tests/command_line/cases tests the rest: `real.txt` with a flood of output, and
/// `interrupted.txt` with a process that holds its output open.
#[test]
fn both_ends_are_kept() {
    let kept = |pieces: &[&str]| {
        let mut kept = HeadAndTail::new(4);
        pieces.iter().for_each(|piece| kept.push(piece.as_bytes()));
        kept.text()
    };
    assert_eq!(kept(&["ab", "cde", "fgh"]), "abcdefgh");
    let left_out = "abcd\n[... 8 bytes left out ...]\nmnop";
    assert_eq!(kept(&["abc", "defgh", "ij", "klmnop"]), left_out);
}
