//! A connection between two processes: a byte stream over which both sides make and answer calls.
//! All networks except the simulated one use it.
//!
//! One thread reads. Each incoming call is answered on its own thread, so a handler may block. The
//! caller's thread writes the request and waits for the reply. The reading thread never writes, so
//! two sides that both send a lot cannot deadlock.

mod frame;

use crate::transport::{Answer, Transport};
pub use frame::MAX_FRAME_BYTES;
use frame::{Frame, Kind};
use labrt::channel::{Receiver, Sender, bounded};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use log::error;
use std::collections::BTreeMap;
use std::fmt;
use std::io::{self, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
#[cfg(unix)]
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use trace::Fact;

/// A byte stream whose handles can be shared between threads. One thread reads while others write.
pub trait Stream: Read + Write + Send + Sync + Sized + 'static {
    /// Returns another handle to the same stream.
    ///
    /// # Errors
    /// If the OS has no file descriptor left.
    fn share(&self) -> io::Result<Self>;

    /// Ends the stream for all its handles. Blocked reads and writes return immediately.
    fn close(&self);
}

impl Stream for TcpStream {
    fn share(&self) -> io::Result<TcpStream> {
        self.try_clone()
    }

    fn close(&self) {
        // The stream may be closed already.
        let _ = self.shutdown(Shutdown::Both);
    }
}

#[cfg(unix)]
impl Stream for UnixStream {
    fn share(&self) -> io::Result<UnixStream> {
        self.try_clone()
    }

    fn close(&self) {
        let _ = self.shutdown(Shutdown::Both);
    }
}

/// Answers the calls that arrive over a connection.
pub trait RequestHandler: Send + Sync + 'static {
    /// Answers a call, on its own thread. `to` is the number of the receiver; both sides have
    /// agreed on its meaning. `None`, the default, means that there is no answer.
    fn answer(&self, _to: u32, _request: Request) -> Option<Answer> {
        None
    }

    /// Receives a note ([`Connection::note`]). This must not block, because nothing else is read
    /// until it returns. Notes and calls arrive in the order in which they were sent.
    fn take_note(&self, _name: &str, _body: Vec<u8>) {}

    /// Called when the connection has ended. `why` is the reason.
    fn ended(&self, _why: &str) {}
}

/// An encoded request that has arrived.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The name of the RPC.
    pub rpc: String,
    /// The request, encoded by labgob.
    pub bytes: Vec<u8>,
    /// The request's fact, in the terms of the Raft paper, if the sender supplies one.
    pub fact: Option<Fact>,
}

/// A handle to a connection. Dropping the last clone closes it.
#[derive(Clone)]
pub struct Connection {
    shared: Arc<CloseOnDrop>,
}

/// The transport to one receiver on the other side of a connection.
#[derive(Clone)]
pub struct Peer {
    connection: Connection,
    to: u32,
    timeout: Option<Duration>,
}

/// Closes the connection when the last handle is dropped. The reading thread does not keep it open.
struct CloseOnDrop(Arc<Shared>);

struct Shared {
    /// A thread holds this lock while it writes a whole frame.
    writer: Mutex<Box<dyn Write + Send>>,
    calls: Mutex<PendingCalls>,
    close: Box<dyn Fn() + Send + Sync>,
}

/// The calls waiting for their replies.
#[derive(Default)]
struct PendingCalls {
    closed: bool,
    last_number: u64,
    /// The waiting callers, by number of the call. Each channel has room for one answer, so that
    /// sending never blocks.
    waiting: BTreeMap<u64, Sender<Option<Answer>>>,
}

impl Connection {
    /// Starts to read from the stream.
    ///
    /// # Errors
    /// If the OS cannot start a thread, or two threads cannot share the stream.
    pub fn begin(stream: impl Stream, answering: impl RequestHandler) -> io::Result<Connection> {
        let (reader, closer) = (stream.share()?, stream.share()?);
        let shared = Arc::new(Shared {
            writer: Mutex::internal(Box::new(stream)),
            calls: Mutex::internal(Default::default()),
            close: Box::new(move || closer.close()),
        });
        let reads = shared.clone();
        let body = move || reads.read_all(reader, &Arc::new(answering));
        thread::Builder::new().name("connection").spawn(body)?;
        Ok(Connection { shared: Arc::new(CloseOnDrop(shared)) })
    }

    /// Returns a transport that carries calls to the receiver `to` on the other side. A call fails
    /// after `patience`. If that is `None`, it fails only when the connection ends.
    #[must_use]
    pub fn to(&self, to: u32, patience: Option<Duration>) -> Peer {
        Peer { connection: self.clone(), to, timeout: patience }
    }

    /// Sends the other side a message that has no answer ([`RequestHandler::take_note`]). Does
    /// nothing if the connection has ended.
    pub fn note(&self, name: &str, body: &[u8]) {
        self.shared.0.send((Kind::Note, 0), 0, name, None, body);
    }

    /// Whether the connection is open, as far as this side knows.
    #[must_use]
    pub fn is_open(&self) -> bool {
        !self.shared.0.calls.lock().closed
    }

    /// Ends the connection. All calls over it fail immediately.
    pub fn close(&self) {
        self.shared.0.end();
    }
}

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        self.0.end();
    }
}

impl Transport for Peer {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        let shared = &self.connection.shared.0;
        let (number, answer) = shared.calls.lock().begin()?;
        if !shared.send((Kind::Call, number), self.to, rpc, fact, request) {
            shared.finish(number, None);
            // Take as long as a lost request would, so that a caller that retries does not spin.
            thread::sleep(self.timeout.unwrap_or_default());
            return None;
        }
        match self.timeout {
            None => answer.recv().ok().flatten(),
            Some(patience) => answer.recv_timeout(patience).unwrap_or_else(|_| {
                shared.finish(number, None);
                None
            }),
        }
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        fact: Option<&Fact>,
    ) -> Option<Answer> {
        let patience = self.timeout.map_or(limit, |patience| patience.min(limit));
        self.connection.to(self.to, Some(patience)).call(rpc, request, fact)
    }
}

impl Shared {
    /// Writes a frame. Returns `false` if the message is too long for a frame. If the write fails,
    /// closes the stream, because the other side would take the next frame for the rest of this
    /// one.
    fn send(
        &self,
        call: (Kind, u64),
        to: u32,
        name: &str,
        fact: Option<&Fact>,
        body: &[u8],
    ) -> bool {
        let frame = match frame::encode(call, to, name, fact, body) {
            Ok(frame) => frame,
            // Do not panic: the message may answer or forward a client's request, and a client must
            // not be able to crash a server.
            Err(length) => {
                let kind = call.0;
                error!("{kind:?} {name} not sent: {length} bytes (limit {MAX_FRAME_BYTES})");
                return false;
            }
        };
        let written = self.writer.lock().write_all(&frame);
        if written.is_err() {
            self.end();
        }
        true
    }

    /// Reads until the stream ends.
    fn read_all<A: RequestHandler>(self: Arc<Shared>, stream: impl Stream, answering: &Arc<A>) {
        let mut stream = BufReader::with_capacity(64 << 10, stream);
        let why = loop {
            match frame::read(&mut stream) {
                Ok(frame) => self.handle_frame(frame, answering),
                Err(why) => break why,
            }
        };
        self.end();
        answering.ended(&why);
    }

    fn handle_frame<A: RequestHandler>(self: &Arc<Shared>, frame: Frame, answering: &Arc<A>) {
        let Frame { kind, number, to, name, fact, body } = frame;
        match kind {
            Kind::Reply => self.finish(number, Some(Answer { reply: body, fact })),
            Kind::NoReply => self.finish(number, None),
            Kind::Note => answering.take_note(&name, body),
            Kind::Call => {
                let reply = ReplyOnDrop { shared: self.clone(), number, answer: None };
                let thread = thread::Builder::new().pooled().name(name.clone());
                let (answering, request) =
                    (answering.clone(), Request { rpc: name, bytes: body, fact });
                // If the OS cannot start a thread, the reply is dropped, which tells the caller
                // that it will not get an answer.
                let _ = thread.spawn(move || {
                    let mut reply = reply;
                    reply.answer = answering.answer(to, request);
                });
            }
        }
    }

    /// Wakes the caller with its answer, or with `None` if there is none.
    fn finish(&self, number: u64, answer: Option<Answer>) {
        let caller = self.calls.lock().waiting.remove(&number);
        if let Some(caller) = caller {
            let _ = caller.try_send(answer);
        }
    }

    fn end(&self) {
        (self.close)();
        let mut calls = self.calls.lock();
        calls.closed = true;
        let waiting = std::mem::take(&mut calls.waiting);
        drop(calls);
        // Dropping the senders wakes the callers.
        drop(waiting);
    }
}

impl PendingCalls {
    /// Registers a call and returns its number. Its answer arrives at the returned receiver.
    /// Returns `None` if the connection is closed.
    fn begin(&mut self) -> Option<(u64, Receiver<Option<Answer>>)> {
        if self.closed {
            return None;
        }
        self.last_number += 1;
        let (caller, answer) = bounded(1);
        self.waiting.insert(self.last_number, caller);
        Some((self.last_number, answer))
    }
}

/// Sends the answer when dropped, so that the caller does not wait forever if the handler panics.
struct ReplyOnDrop {
    shared: Arc<Shared>,
    number: u64,
    answer: Option<Answer>,
}

impl Drop for ReplyOnDrop {
    fn drop(&mut self) {
        let is_sent = self.answer.take().is_some_and(|Answer { reply, fact }| {
            self.shared.send((Kind::Reply, self.number), 0, "", fact.as_ref(), &reply)
        });
        if !is_sent {
            self.shared.send((Kind::NoReply, self.number), 0, "", None, &[]);
        }
    }
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Connection({})", if self.is_open() { "open" } else { "closed" })
    }
}

impl fmt::Debug for Peer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Peer({} over {:?})", self.to, self.connection)
    }
}

#[cfg(test)]
mod tests;
