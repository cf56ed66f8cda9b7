//! Calls over encrypted connections, and the clients that are refused.

use super::*;
use labrpc::{Rpc, Server, tcp};
use labrt::thread;
use labrt::time::{Duration, Instant};
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
use serde::{Deserialize, Serialize};
use std::fs;
use tempfile::TempDir;

#[derive(Serialize, Deserialize)]
struct Echo(String);

impl Rpc for Echo {
    const NAME: &'static str = "Test.Echo";
    type Reply = String;
}

/// Creates a certificate for this host, and a new authority that signs it.
fn files(folder: &Path, host: &str) -> TlsFiles {
    let authority_key = KeyPair::generate().unwrap();
    let mut authority = CertificateParams::new(Vec::new()).unwrap();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let certificate = authority.self_signed(&authority_key).unwrap();
    let (key, issuer) = (KeyPair::generate().unwrap(), Issuer::new(authority, authority_key));
    let own = CertificateParams::new(vec![host.to_owned()]).unwrap();
    let own = own.signed_by(&key, &issuer).unwrap();
    let write = |name: &str, text: String| {
        let path = folder.join(name);
        fs::write(&path, text).unwrap();
        path
    };
    TlsFiles {
        certificate: write("own.pem", own.pem()),
        key: write("own.key", key.serialize_pem()),
        authority: write("authority.pem", certificate.pem()),
    }
}

fn identity(name: &str, files: &TlsFiles) -> tcp::Identity {
    tcp::Identity::new("test", name).encrypted(load_encryption(files).unwrap())
}

fn listen(files: &TlsFiles) -> tcp::TcpServer {
    let mut server = Server::new();
    server.on(|Echo(text)| text);
    tcp::TcpServer::listen("127.0.0.1:0", identity("S0", files), server).unwrap()
}

/// Calls the server for about a second. Returns whether it has answered none of the calls.
fn is_refused(server: &tcp::TcpServer, me: &tcp::Identity) -> bool {
    ask(server, me, "x", Duration::from_secs(1)).is_none()
}

/// Calls the server until it answers. Returns `None` if it does not answer within `limit`.
fn ask(server: &tcp::TcpServer, me: &tcp::Identity, text: &str, limit: Duration) -> Option<String> {
    let end = tcp::end(server.address().to_string(), me, "S0");
    let began = Instant::now();
    while began.elapsed() < limit {
        if let Some(answer) = end.call(&Echo(text.to_owned())) {
            return Some(answer);
        }
    }
    None
}

#[test]
fn only_who_has_a_certificate_of_the_authority_is_answered() {
    let (ours, others) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let known = files(ours.path(), "127.0.0.1");
    let server = listen(&known);
    let long = "a".repeat(1 << 20);
    let answer = ask(&server, &identity("S1", &known), &long, Duration::from_secs(60));
    assert_eq!(answer, Some(long));
    assert!(is_refused(&server, &identity("S2", &files(others.path(), "127.0.0.1"))));
    assert!(is_refused(&server, &tcp::Identity::new("test", "S3")));
}

#[test]
fn a_server_must_be_the_host_that_its_certificate_names() {
    let folder = TempDir::new().unwrap();
    let other = files(folder.path(), "10.0.0.1");
    assert!(is_refused(&listen(&other), &identity("S1", &other)));
}

#[test]
fn a_file_that_is_no_certificate_is_named() {
    let folder = TempDir::new().unwrap();
    let known = files(folder.path(), "127.0.0.1");
    fs::write(&known.authority, "nothing").unwrap();
    let problem = load_encryption(&known).err().unwrap();
    assert!(problem.starts_with("no certificate in ") && problem.contains("authority.pem"));
}

#[test]
fn both_sides_may_have_much_to_say_at_a_time() {
    let folder = TempDir::new().unwrap();
    let known = files(folder.path(), "127.0.0.1");
    let server = listen(&known);
    let end = tcp::end(server.address().to_string(), &identity("S1", &known), "S0");
    while end.call(&Echo(String::new())).is_none() {}
    let long = "a".repeat(8 << 20);
    let ask = |_| {
        let (end, long) = (end.clone(), long.clone());
        thread::spawn(move || (0..3).all(|_| end.call(&Echo(long.clone())).as_ref() == Some(&long)))
    };
    let asking: Vec<_> = (0..4).map(ask).collect();
    assert!(asking.into_iter().all(|asks| asks.join().unwrap()));
}
