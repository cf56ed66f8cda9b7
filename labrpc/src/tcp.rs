//! The network between machines: direct TCP connections between servers.
//!
//! The caller connects. A [`tcp::end`](end) keeps one connection to its server, and reconnects when
//! that breaks. The called server [listens](TcpServer::listen). Before any call both sides identify
//! themselves, so servers of different clusters or versions never talk to each other.
//!
//! ```
//! use labrpc::{Rpc, Server, tcp};
//! # use serde::{Deserialize, Serialize};
//! # #[derive(Serialize, Deserialize)]
//! # struct Double(u64);
//! # impl Rpc for Double {
//! #     const NAME: &'static str = "Arithmetic.Double";
//! #     type Reply = u64;
//! # }
//! let mut server = Server::new();
//! server.on(|Double(number)| number * 2);
//! let calculator = tcp::Identity::new("example", "calculator");
//! let listening = tcp::TcpServer::listen("127.0.0.1:0", calculator, server)?;
//!
//! let student = tcp::Identity::new("example", "student");
//! let end = tcp::end(listening.address().to_string(), &student, "calculator");
//! // A call fails if the end has not connected yet.
//! let reply = (0..300).find_map(|_| end.call(&Double(21)));
//! assert_eq!(reply, Some(42));
//! # Ok::<(), std::io::Error>(())
//! ```

mod encryption;
mod end;
mod hello;
mod listen;

pub use encryption::{Encrypted, Encryption};
pub use end::end;
#[doc(hidden)]
pub use end::end_with_timeout;
pub use hello::Refusal;
pub use listen::TcpServer;

use labrt::time::Duration;
use std::fmt;
use std::io;
use std::net::TcpStream;
use std::sync::Arc;

/// How long the other side may take to accept a connection or to send its greeting.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

/// The caller asks at this interval whether the server is alive. This also shows the server that
/// the caller is alive. TCP alone may take 15 minutes to notice that a machine is gone.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);

/// The name of the heartbeat call.
const HEARTBEAT_RPC: &str = "alive";

/// A peer that is silent for this long counts as dead.
const SILENCE_LIMIT: Duration = HEARTBEAT_INTERVAL.saturating_mul(5);

/// Compares what two servers know about their cluster, whenever one of them connects to the other.
/// The user of this crate decides what they compare.
pub trait Membership: Send + Sync + 'static {
    /// Returns what this server tells the server `to`, in at most 2000 bytes. The text must not be
    /// empty, because an empty text marks a client.
    fn tell(&self, to: &str) -> String;

    /// Returns the reason to refuse the server `caller`, which sent `told`. `None` means that both
    /// agree, and calls may follow.
    fn doubt(&self, caller: &str, told: &str) -> Option<String>;
}

/// A participant of a cluster: a server or a client.
#[derive(Clone)]
pub struct Identity {
    cluster: String,
    /// Both sides of a connection must have the same text.
    settings: String,
    name: String,
    /// Distinguishes two processes that use the same name.
    process: String,
    encryption: Option<Arc<dyn Encryption>>,
    /// The check that servers of a cluster run when they connect. `None` for a client.
    membership: Option<Arc<dyn Membership>>,
}

impl Identity {
    /// Creates the identity `name` in `cluster`. No two running processes may share a name.
    ///
    /// # Panics
    /// If a name is longer than 200 bytes.
    #[must_use]
    pub fn new(cluster: impl Into<String>, name: impl Into<String>) -> Identity {
        let (cluster, name) = (cluster.into(), name.into());
        for text in [&cluster, &name] {
            let length = text.len();
            assert!(length <= 200, "name too long: {length} bytes (limit 200): {text:?}");
        }
        let process = format!("{:016x}", labrt::rand::entropy());
        let settings = String::new();
        Identity { cluster, settings, name, process, encryption: None, membership: None }
    }

    /// Refuses every peer that describes its settings with another text, of at most 200 bytes.
    #[must_use]
    pub fn with_settings(self, settings: String) -> Identity {
        Identity { settings, ..self }
    }

    /// Encrypts all connections of this identity, incoming and outgoing.
    #[must_use]
    pub fn encrypted(self, by: Arc<dyn Encryption>) -> Identity {
        Identity { encryption: Some(by), ..self }
    }

    /// Makes this identity a server of its cluster. Servers compare `membership` when they connect.
    #[must_use]
    pub fn member(self, membership: Arc<dyn Membership>) -> Identity {
        Identity { membership: Some(membership), ..self }
    }

    fn connect(&self, stream: TcpStream, address: &str) -> io::Result<Box<dyn Encrypted>> {
        let host = address.rsplit_once(':').map_or(address, |(host, _port)| host);
        let host = host.trim_start_matches('[').trim_end_matches(']');
        match &self.encryption {
            None => Ok(Box::new(stream)),
            Some(encryption) => encryption.connect(stream, host).map_err(explain_tls_error),
        }
    }

    fn accept(&self, stream: TcpStream) -> io::Result<Box<dyn Encrypted>> {
        match &self.encryption {
            None => Ok(Box::new(stream)),
            Some(encryption) => encryption.accept(stream).map_err(explain_tls_error),
        }
    }
}

/// Adds an explanation to an error. Keeps the error's kind, which shows whether the peer was
/// silent.
fn explain_tls_error(error: io::Error) -> io::Error {
    let text = format!(
        "no encrypted connection ({error}): both sides need [tls] in their configuration files, \
         with certificates from the same authority"
    );
    io::Error::new(error.kind(), text)
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Identity({} of cluster {:?})", self.name, self.cluster)
    }
}

#[cfg(test)]
mod tests;
