//! The greeting at the start of a TCP connection. Before any call, both sides send their protocol,
//! and the caller sends its cluster, its settings and its name. A refusal says why.
//!
//! ```text
//! "raftlab\n" | protocol u16 | count u8 of texts | each text: length u16, UTF-8
//! ```

use crate::tcp::HANDSHAKE_TIMEOUT;
use std::fmt;
use std::io::{self, ErrorKind, Read, Write};

/// Every connection begins with this line. It is text, so that a person who connects by hand can
/// read it.
const MAGIC: &[u8; 8] = b"raftlab\n";

/// The version of the protocol, which covers the greeting and the frames that follow.
const PROTOCOL: u16 = 3;

/// The kit's version. Servers of different versions send each other different messages.
pub(super) const KIT_VERSION: &str = env!("CARGO_PKG_VERSION");

/// The maximum length of a string, in bytes.
pub(super) const MAX_TEXT_BYTES: usize = 4000;

/// Why a connection was not established.
#[derive(Debug)]
pub enum Refusal {
    /// The other side speaks another protocol. Contains the first bytes that it sent.
    NotRaftlab(Vec<u8>),
    /// The other side speaks this version of our protocol.
    Version(u16),
    /// The other side sent something that is not a greeting of our protocol.
    Malformed,
    /// The other side refused us for this reason.
    Refused(String),
    /// The other side did not answer in time.
    Silent,
    /// The other side cannot be reached, or the connection broke.
    Unreachable(io::Error),
}

/// Writes the greeting. Each string is at most [`MAX_TEXT_BYTES`] bytes long.
pub(super) fn write(stream: &mut impl Write, texts: &[&str]) -> io::Result<()> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(PROTOCOL.to_le_bytes());
    bytes.push(texts.len() as u8);
    for text in texts {
        bytes.extend((text.len() as u16).to_le_bytes());
        bytes.extend(text.as_bytes());
    }
    stream.write_all(&bytes)
}

/// Reads the greeting of the other side, which must consist of `N` strings.
pub(super) fn read<const N: usize>(stream: &mut impl Read) -> Result<[String; N], Refusal> {
    let mut magic = Vec::new();
    stream.take(MAGIC.len() as u64).read_to_end(&mut magic)?;
    if magic != MAGIC {
        return Err(Refusal::NotRaftlab(magic));
    }
    let protocol = u16::from_le_bytes(bytes(stream)?);
    if protocol != PROTOCOL {
        return Err(Refusal::Version(protocol));
    }
    let [count] = bytes(stream)?;
    if usize::from(count) != N {
        return Err(Refusal::Malformed);
    }
    let mut texts = [const { String::new() }; N];
    for text in &mut texts {
        let length = u16::from_le_bytes(bytes(stream)?);
        if usize::from(length) > MAX_TEXT_BYTES {
            return Err(Refusal::Malformed);
        }
        let mut read = vec![0; length.into()];
        stream.read_exact(&mut read)?;
        *text = String::from_utf8(read).map_err(|_| Refusal::Malformed)?;
    }
    Ok(texts)
}

fn bytes<const N: usize>(stream: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}

impl Refusal {
    /// Whether the machine is up but nothing listens on the port.
    pub(super) fn is_stopped_server(&self) -> bool {
        matches!(self, Refusal::Unreachable(error) if error.kind() == ErrorKind::ConnectionRefused)
    }
}

impl From<io::Error> for Refusal {
    fn from(error: io::Error) -> Refusal {
        match error.kind() {
            // The OS reports a connect timeout as the first kind, and a read timeout as the second.
            ErrorKind::TimedOut | ErrorKind::WouldBlock => Refusal::Silent,
            _ => Refusal::Unreachable(error),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refusal::NotRaftlab(began) if began.is_empty() => {
                f.write_str("closed the connection without answering")
            }
            // TLS replies to bytes that it cannot read with an alert, which begins with 21 and 3.
            Refusal::NotRaftlab(began) if began.starts_with(&[21, 3]) => f.write_str(
                "wants an encrypted connection: set [tls] in the cluster's configuration \
                 file, with a certificate from the cluster's authority",
            ),
            Refusal::NotRaftlab(began) if began.starts_with(&[22, 3]) => f.write_str(
                "wants an encrypted connection, but this server's file has no [tls]: add it to \
                 every configuration file in the cluster, or to none",
            ),
            Refusal::NotRaftlab(began) => {
                write!(f, "speaks another protocol: it began with \"{}\"", began.escape_ascii())
            }
            Refusal::Version(theirs) => {
                write!(
                    f,
                    "speaks version {theirs} of the protocol, but this program speaks version \
                     {PROTOCOL}"
                )
            }
            Refusal::Malformed => f.write_str("sent a greeting that cannot be read"),
            Refusal::Refused(why) => write!(f, "refused the connection: {why}"),
            Refusal::Silent => {
                write!(f, "has not answered within {} s", HANDSHAKE_TIMEOUT.as_secs())
            }
            Refusal::Unreachable(error) => write!(f, "cannot be reached: {error}"),
        }
    }
}

impl std::error::Error for Refusal {}

#[cfg(test)]
mod tests;
