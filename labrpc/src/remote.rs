//! Shares servers with another process on this machine over a Unix socket.
//!
//! Each side offers [`Server`]s by number, and the other side reaches them through [`ClientEnd`]s.
//! A remote server can also join the simulated network ([`Server::elsewhere`]). Then a student's
//! server runs in its own process, while the network with all its faults stays in the test's
//! process.
//!
//! ```
//! # #[cfg(unix)] {
//! use labrpc::{Remote, Rpc, Server};
//! use std::os::unix::net::UnixStream;
//! # use serde::{Deserialize, Serialize};
//! # #[derive(Serialize, Deserialize)]
//! # struct Double(u64);
//! # impl Rpc for Double {
//! #     const NAME: &'static str = "Arithmetic.Double";
//! #     type Reply = u64;
//! # }
//! let (here, there) = UnixStream::pair()?;
//! let mut calculator = Server::new();
//! calculator.on(|Double(number)| number * 2);
//! let there = Remote::begin(there, vec![calculator], ())?;
//! let here = Remote::begin(here, vec![], ())?;
//! assert_eq!(here.end(0).call(&Double(21)), Some(42));
//! # }
//! # Ok::<(), std::io::Error>(())
//! ```

use crate::ClientEnd;
use crate::connection::{Connection, Peer, Request, RequestHandler, Stream};
use crate::server::{Handled, Server};
use crate::transport::{Answer, Transport};
use labrt::sync::Mutex;
use labrt::time::Duration;
use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::mem;
use std::sync::Arc;
use trace::Fact;

/// A handle to the other process. Dropping the last clone closes the connection.
#[derive(Clone)]
pub struct Remote {
    connection: Connection,
    offers: Arc<OfferedServers>,
}

/// Receives notes from the other process, in order. Neither function may block, because nothing
/// else is read until it returns.
pub trait NoteListener: Send + Sync + 'static {
    /// Called when the other process has sent a note ([`Remote::note`]).
    fn note(&self, _name: &str, _body: Vec<u8>) {}

    /// Called when the other process or the connection has ended.
    fn ended(&self) {}
}

/// Ignores everything.
impl NoteListener for () {}

/// The servers that this side offers, by number.
type OfferedServers = Mutex<BTreeMap<u32, Arc<Server>>>;

struct RemoteHandler<H> {
    offers: Arc<OfferedServers>,
    listener: H,
}

/// A server on the other side.
struct RemoteServer(Peer);

impl Remote {
    /// Starts sharing, and offers these servers, numbered from 0.
    ///
    /// # Errors
    /// If the OS cannot start a thread, or cannot duplicate the stream's handle.
    pub fn begin(
        stream: impl Stream,
        servers: Vec<Server>,
        hears: impl NoteListener,
    ) -> io::Result<Remote> {
        let offers: BTreeMap<u32, Arc<Server>> =
            (0..).zip(servers.into_iter().map(Arc::new)).collect();
        let offers = Arc::new(Mutex::internal(offers));
        let connection =
            Connection::begin(stream, RemoteHandler { offers: offers.clone(), listener: hears })?;
        Ok(Remote { connection, offers })
    }

    /// Offers `server` under this number, in place of any server that had it.
    pub fn offer(&self, number: u32, server: Server) {
        let previous = self.offers.lock().insert(number, Arc::new(server));
        // Drop it without holding the lock: it may own the last handle to a student's server.
        drop(previous);
    }

    /// Returns a client end for the server with this number on the other side. Its calls fail when
    /// the other process ends.
    #[must_use]
    pub fn end(&self, number: u32) -> ClientEnd {
        ClientEnd::over(RemoteServer(self.connection.to(number, None)))
    }

    /// Returns the remote server with this number as a [`Server`], which can join another network.
    #[must_use]
    pub fn server(&self, number: u32) -> Server {
        let peer = self.connection.to(number, None);
        Server::forwarding(Box::new(move |rpc, request, fact| {
            unpack(peer.call(rpc, request, fact)?)
        }))
    }

    /// Sends the other side a message that has no answer ([`NoteListener::note`]).
    pub fn note(&self, name: &str, body: &[u8]) {
        self.connection.note(name, body);
    }

    /// Ends the connection. All calls over it fail immediately, and the servers that this side
    /// offers are dropped.
    pub fn close(&self) {
        self.connection.close();
        let offers = mem::take(&mut *self.offers.lock());
        // Drop them without holding the lock: a handler may own the last handle to this connection.
        drop(offers);
    }
}

/// An [`Answer`] has no field for a denial, so that crosses the connection as a byte after the
/// reply.
fn pack(Handled { mut answer, denies }: Handled) -> Answer {
    answer.reply.push(u8::from(denies));
    answer
}

fn unpack(mut answer: Answer) -> Option<Handled> {
    let denies = answer.reply.pop()? == 1;
    Some(Handled { answer, denies })
}

impl Transport for RemoteServer {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        Some(unpack(self.0.call(rpc, request, fact)?)?.answer)
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        fact: Option<&Fact>,
    ) -> Option<Answer> {
        Some(unpack(self.0.call_within(limit, rpc, request, fact)?)?.answer)
    }
}

impl<H: NoteListener> RequestHandler for RemoteHandler<H> {
    fn answer(&self, to: u32, request: Request) -> Option<Answer> {
        let server = self.offers.lock().get(&to).cloned()?;
        // Both processes run the same program, so an unknown request is a bug.
        server.handle_request(request).unwrap_or_else(|problem| panic!("{problem}")).map(pack)
    }

    fn take_note(&self, name: &str, body: Vec<u8>) {
        self.listener.note(name, body);
    }

    fn ended(&self, _why: &str) {
        self.listener.ended();
    }
}

impl fmt::Debug for Remote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Remote({:?})", self.connection)
    }
}

#[cfg(test)]
mod tests;
