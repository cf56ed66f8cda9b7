//! The client side of TCP: one connection per server, which reconnects whenever it breaks.

use crate::ClientEnd;
use crate::connection::{Connection, RequestHandler};
use crate::tcp::{
    HANDSHAKE_TIMEOUT, HEARTBEAT_INTERVAL, HEARTBEAT_RPC, Identity, Refusal, SILENCE_LIMIT, hello,
};
use crate::transport::{Answer, Transport};
use labrt::rand::random_range;
use labrt::sync::{Condvar, Mutex};
use labrt::thread;
use labrt::time::Duration;
use log::{info, warn};
use std::io;
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::Arc;
use trace::Fact;

/// A call fails if it has no reply after this time. On the simulated network with long delays, a
/// call to an unreachable server takes up to the same time to fail.
const CALL_TIMEOUT: Duration = Duration::from_secs(7);

/// A call waits this long for a connection before it fails, so a caller that retries in a loop does
/// not spin.
const CONNECTION_LIMIT: Duration = Duration::from_millis(100);

/// The first and the longest pause between two attempts to connect. Each pause is twice as long as
/// the one before.
const RECONNECT_PAUSES: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(1));

/// The longest pause if the machine is up but the server is not running. After the server starts,
/// the leader must reach it before the server's election timeout expires.
const LONGEST_TO_A_STOPPED_SERVER: Duration = Duration::from_millis(150);

/// Returns a client end for `server` at `address` (`host:port`). The server may start later. The
/// end connects by itself, and reconnects when the connection breaks. A call fails after 7 s
/// without a reply.
///
/// # Panics
/// If the OS cannot start a thread.
#[must_use]
pub fn end(address: impl Into<String>, me: &Identity, server: impl Into<String>) -> ClientEnd {
    end_with_timeout(address.into(), me, server.into(), CALL_TIMEOUT)
}

/// Like [`end`], for a server whose handlers may wait longer.
#[must_use]
pub fn end_with_timeout(
    address: String,
    me: &Identity,
    server: String,
    timeout: Duration,
) -> ClientEnd {
    let shared = Arc::new(Shared {
        address,
        identity: me.clone(),
        server,
        link: Mutex::internal(Default::default()),
        changed: Condvar::new(),
    });
    let keeps = shared.clone();
    let thread = thread::Builder::new().name(format!("to {}", shared.server));
    if let Err(error) = thread.spawn(move || keeps.keep_connected()) {
        panic!("cannot start a thread: {error}");
    }
    ClientEnd::over(TcpEnd { shared, timeout })
}

/// Closes the connection when it is dropped.
struct TcpEnd {
    shared: Arc<Shared>,
    timeout: Duration,
}

struct Shared {
    address: String,
    identity: Identity,
    server: String,
    link: Mutex<Link>,
    /// Signals that `link` has changed, to callers waiting for a connection and to the thread that
    /// maintains it.
    changed: Condvar,
}

#[derive(Default)]
struct Link {
    connection: Option<Connection>,
    closed: bool,
}

/// Answers no calls, because the server never calls back over this connection.
struct DisconnectListener(Arc<Shared>);

impl Transport for TcpEnd {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        self.call_within(self.timeout, rpc, request, fact)
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        fact: Option<&Fact>,
    ) -> Option<Answer> {
        let connection = self.shared.connection()?;
        connection.to(0, Some(limit.min(self.timeout))).call(rpc, request, fact)
    }

    fn may_differ(&self) -> bool {
        true
    }
}

impl Drop for TcpEnd {
    fn drop(&mut self) {
        let mut link = self.shared.link.lock();
        link.closed = true;
        let connection = link.connection.take();
        drop(link);
        // Dropping this handle is not enough: the connecting thread may be waiting for an answer,
        // with its own handle.
        if let Some(connection) = connection {
            connection.close();
        }
        self.shared.changed.notify_all();
    }
}

impl Shared {
    /// Returns the connection, waiting up to [`CONNECTION_LIMIT`] for it.
    fn connection(&self) -> Option<Connection> {
        let mut link = self.link.lock();
        let is_missing = |link: &mut Link| link.connection.is_none();
        self.changed.wait_while_for(&mut link, is_missing, CONNECTION_LIMIT);
        link.connection.clone()
    }

    /// Connects and reconnects until the end is dropped.
    fn keep_connected(self: Arc<Shared>) {
        let shortest = RECONNECT_PAUSES.0;
        let (mut pause, mut told) = (shortest, String::new());
        loop {
            let mut longest = RECONNECT_PAUSES.1;
            match self.connect() {
                Ok(connection) => {
                    info!("connected to {} at {}", self.server, self.address);
                    (pause, told) = (shortest, String::new());
                    self.keep(&connection);
                }
                Err(refusal) => {
                    if refusal.is_stopped_server() {
                        longest = LONGEST_TO_A_STOPPED_SERVER;
                    }
                    let refusal = refusal.to_string();
                    // Log each refusal once, however often it is repeated.
                    if refusal != told {
                        warn!("{} at {} {refusal}", self.server, self.address);
                        told = refusal;
                    }
                }
            }
            let mut link = self.link.lock();
            // A random pause, so that servers that lost each other do not all reconnect at the same
            // time.
            let pause_now = pause.mul_f64(random_range(0.5..1.0));
            self.changed.wait_while_for(&mut link, |link| !link.closed, pause_now);
            if link.closed {
                return;
            }
            pause = (2 * pause).min(longest);
        }
    }

    fn connect(self: &Arc<Shared>) -> Result<Connection, Refusal> {
        let socket = connect_to(&self.address)?;
        socket.set_nodelay(true)?;
        socket.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
        // A peer that accepts no bytes for this long has stopped, so the connection is closed.
        socket.set_write_timeout(Some(HANDSHAKE_TIMEOUT))?;
        let mut stream = self.identity.connect(socket.try_clone()?, &self.address)?;
        let Identity { cluster, settings, name, process, membership, .. } = &self.identity;
        let told = membership.as_ref().map(|members| members.tell(&self.server));
        let told = told.unwrap_or_default();
        let words = [hello::KIT_VERSION, cluster, settings, &self.server, name, process, &told];
        hello::write(&mut stream, &words)?;
        let [refused] = hello::read(&mut stream)?;
        if !refused.is_empty() {
            return Err(Refusal::Refused(refused));
        }
        socket.set_read_timeout(None)?;
        Ok(Connection::begin(stream, DisconnectListener(self.clone()))?)
    }

    /// Lends the connection to callers until it breaks.
    fn keep(&self, connection: &Connection) {
        let other_side = connection.to(0, Some(SILENCE_LIMIT));
        let mut link = self.link.lock();
        if link.closed {
            return;
        }
        link.connection = Some(connection.clone());
        self.changed.notify_all();
        while !link.closed && connection.is_open() {
            self.changed.wait_for(&mut link, HEARTBEAT_INTERVAL);
            drop(link);
            if other_side.call(HEARTBEAT_RPC, &[], None).is_none() {
                connection.close();
            }
            link = self.link.lock();
        }
        link.connection = None;
    }
}

/// Tries each address of the host name in turn.
fn connect_to(address: &str) -> io::Result<TcpStream> {
    let mut last = io::Error::other("the host name has no address");
    for address in address.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, HANDSHAKE_TIMEOUT) {
            Ok(stream) => return Ok(stream),
            Err(error) => last = error,
        }
    }
    Err(last)
}

impl RequestHandler for DisconnectListener {
    fn ended(&self, _why: &str) {
        // Take the lock before notifying. Otherwise the connecting thread could miss the signal
        // between its check and its wait.
        drop(self.0.link.lock());
        self.0.changed.notify_all();
    }
}
