//! Encrypted connections (TLS 1.3). Each side must have a certificate of the cluster's own
//! authority.

use crate::config::TlsFiles;
use labrpc::tcp::{Encrypted, Encryption};
use labrt::sync::Mutex;
use rustls::ServerConnection;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig};
use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::path::Path;
use std::sync::Arc;

/// The settings for both sides of a connection.
struct MutualTls {
    client_config: Arc<ClientConfig>,
    server_config: Arc<ServerConfig>,
}

/// Reads the files for TLS.
pub(crate) fn load_encryption(files: &TlsFiles) -> Result<Arc<dyn Encryption>, String> {
    let read = |path: &Path| {
        let certificates = CertificateDer::pem_file_iter(path).and_then(Iterator::collect);
        certificates.map_err(|error| format!("no certificate in {}: {error}", path.display()))
    };
    let own: Vec<CertificateDer> = read(&files.certificate)?;
    let key = || {
        PrivateKeyDer::from_pem_file(&files.key)
            .map_err(|error| format!("no key in {}: {error}", files.key.display()))
    };
    let mut roots = RootCertStore::empty();
    let authority: Vec<CertificateDer> = read(&files.authority)?;
    let (added, _) = roots.add_parsable_certificates(authority);
    if added == 0 {
        return Err(format!("no certificate in {}", files.authority.display()));
    }
    let roots = Arc::new(roots);
    let does_not_fit = |error: rustls::Error| {
        let error = error.to_string();
        // OpenSSL 3.0 creates such certificates from requests without extensions.
        let what_to_do = match error.contains("UnsupportedCertVersion") {
            true => {
                "; the certificate has version 1: create it with an extension, such as -addext \
                 subjectAltName=DNS:client"
            }
            false => "",
        };
        let (certificate, key) = (files.certificate.display(), files.key.display());
        format!("{certificate} and {key}: {error}{what_to_do}")
    };
    #[expect(deprecated, reason = "the preferred provider takes minutes to compile")]
    let provider = Arc::new(ring::default_provider());
    let connects = ClientConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| error.to_string())?
        .with_root_certificates(roots.clone())
        .with_client_auth_cert(own.clone(), key()?)
        .map_err(does_not_fit)?;
    let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider.clone())
        .build()
        .map_err(|error| error.to_string())?;
    let accepts = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| error.to_string())?
        .with_client_cert_verifier(verifier)
        .with_single_cert(own, key()?)
        .map_err(does_not_fit)?;
    Ok(Arc::new(MutualTls { client_config: Arc::new(connects), server_config: Arc::new(accepts) }))
}

impl Encryption for MutualTls {
    fn connect(&self, stream: TcpStream, host: &str) -> io::Result<Box<dyn Encrypted>> {
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let connection = ClientConnection::new(self.client_config.clone(), name);
        handshake(stream, Connection::Client(connection.map_err(io::Error::other)?))
    }

    fn accept(&self, stream: TcpStream) -> io::Result<Box<dyn Encrypted>> {
        let connection = ServerConnection::new(self.server_config.clone());
        handshake(stream, Connection::Server(connection.map_err(io::Error::other)?))
    }
}

/// Completes the handshake, in which both sides authenticate.
fn handshake(mut socket: TcpStream, mut tls: Connection) -> io::Result<Box<dyn Encrypted>> {
    while tls.is_handshaking() {
        tls.complete_io(&mut socket)?;
    }
    let session = Session { tls, undecrypted: VecDeque::new() };
    Ok(Box::new(TlsStream { socket, session: Arc::new(Mutex::new(session)) }))
}

/// A stream encrypted by TLS. A thread holds the lock to encrypt or decrypt, but not while it waits
/// for the socket. Otherwise two sides that both write would deadlock. At most one thread reads,
/// and at most one writes.
struct TlsStream {
    socket: TcpStream,
    session: Arc<Mutex<Session>>,
}

struct Session {
    tls: Connection,
    /// The bytes that are not yet decrypted. `tls` accepts more only after its decrypted data has
    /// been read.
    undecrypted: VecDeque<u8>,
}

impl Read for TlsStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut encrypted = [0; 16 << 10];
        loop {
            let mut session = self.session.lock();
            let Session { tls, undecrypted } = &mut *session;
            match tls.reader().read(buffer) {
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                read => return read,
            }
            if !undecrypted.is_empty() {
                tls.read_tls(undecrypted)?;
                tls.process_new_packets().map_err(io::Error::other)?;
                continue;
            }
            drop(session);
            let count = self.socket.read(&mut encrypted)?;
            if count == 0 {
                return Ok(0);
            }
            self.session.lock().undecrypted.extend(&encrypted[..count]);
        }
    }
}

impl Write for TlsStream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let (mut session, mut encrypted) = (self.session.lock(), Vec::new());
        let count = session.tls.writer().write(bytes)?;
        while session.tls.wants_write() {
            session.tls.write_tls(&mut encrypted)?;
        }
        drop(session);
        self.socket.write_all(&encrypted)?;
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Encrypted for TlsStream {
    fn share(&self) -> io::Result<Box<dyn Encrypted>> {
        Ok(Box::new(TlsStream { socket: self.socket.try_clone()?, session: self.session.clone() }))
    }

    fn close(&self) {
        // The socket may be closed already.
        let _ = self.socket.shutdown(Shutdown::Both);
    }
}

#[cfg(test)]
mod tests;
