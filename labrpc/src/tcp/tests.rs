//! Calls between a server and a client in one process, reconnecting after a restart, and the
//! connections that a server refuses.

use super::*;
use crate::connection::{Connection, RequestHandler};
use crate::{Answer, ClientEnd, Rpc, Server, Transport};
use labrt::thread;
use labrt::time::Instant;
use serde::{Deserialize, Serialize};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Barrier;
use trace::Fact;

#[derive(Serialize, Deserialize)]
struct Double(u64);

impl Rpc for Double {
    const NAME: &'static str = "Arithmetic.Double";
    type Reply = u64;
}

fn listen(address: &str) -> TcpServer {
    let mut server = Server::new();
    server.on(|Double(number)| number * 2);
    TcpServer::listen(address, Identity::new("test", "S1"), server).unwrap()
}

/// Returns an address at which nobody listens, and both sides of a connection to its port. While
/// that is open, the OS gives the port only to a server that asks for it by number.
fn reserve_address() -> (SocketAddr, [TcpStream; 2]) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    (address, [TcpStream::connect(address).unwrap(), listener.accept().unwrap().0])
}

/// The end over which S2 reaches S1.
fn end_to(address: SocketAddr) -> ClientEnd {
    end(address.to_string(), &Identity::new("test", "S2"), "S1")
}

/// Answers any request with the bytes that this function returns.
struct Elsewhere(fn(&[u8]) -> Vec<u8>);

impl Transport for Elsewhere {
    fn call(&self, _rpc: &'static str, bytes: &[u8], _fact: Option<&Fact>) -> Option<Answer> {
        Some(Answer { reply: (self.0)(bytes), fact: None })
    }
}

/// Starts an S1 that answers with `answers`, and connects S2 to it.
fn connected(answers: Elsewhere) -> (TcpServer, ClientEnd) {
    let me = Identity::new("test", "S1");
    let server = TcpServer::listen("127.0.0.1:0", me, Server::elsewhere(answers)).unwrap();
    let end = end_to(server.address());
    soon(|| Transport::call(&end, Double::NAME, &[], None));
    (server, end)
}

fn soon<T>(what: impl Fn() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = what() {
            return found;
        }
        assert!(began.elapsed() < Duration::from_secs(20), "nothing happened within 20 s");
        thread::sleep(Duration::from_millis(5));
    }
}

#[test]
fn calls_go_on_when_a_server_is_back() {
    let (address, _reserved) = reserve_address();
    let address = address.to_string();
    let server = listen(&address);
    let end = end_to(server.address());
    assert_eq!(soon(|| end.call(&Double(4))), 8);
    drop(server);
    soon(|| end.call(&Double(4)).is_none().then_some(()));
    let _server = listen(&address);
    assert_eq!(soon(|| end.call(&Double(5))), 10);
}

#[test]
fn a_call_to_nobody_fails_soon_but_not_at_once() {
    let (address, _reserved) = reserve_address();
    let end = end_to(address);
    let began = Instant::now();
    assert_eq!(end.call(&Double(1)), None);
    assert!(began.elapsed() >= Duration::from_millis(100));
}

/// Without this limit, each attempt by a caller that retries would occupy a thread for seconds.
#[test]
fn a_call_ends_with_the_patience_of_its_caller() {
    let (_server, end) = connected(Elsewhere(|bytes| {
        if !bytes.is_empty() {
            thread::sleep(Duration::from_secs(60));
        }
        vec![]
    }));
    let (limit, began) = (Duration::from_millis(50), Instant::now());
    assert_eq!(Transport::call_within(&end, limit, Double::NAME, &[1], None), None);
    // Without the limit, the call takes 7 s to fail.
    assert!((limit..Duration::from_secs(6)).contains(&began.elapsed()));
    assert_eq!(end.call_within(&Double(1), limit), None);
}

/// Sends `words` as the greeting of a connection, and returns the reason why the server refuses.
fn refusal(server: &TcpServer, words: &[&str]) -> String {
    let mut stream = TcpStream::connect(server.address()).unwrap();
    hello::write(&mut stream, words).unwrap();
    let [refusal] = hello::read(&mut stream).unwrap();
    refusal
}

#[test]
fn whoever_does_not_fit_is_refused_and_told_why() {
    let server = listen("127.0.0.1:0");
    let version = hello::KIT_VERSION;
    let refusal = |[version, cluster, to, name]: [&str; 4]| {
        refusal(&server, &[version, cluster, "", to, name, "a", ""])
    };
    assert_eq!(
        refusal(["2020.1", "test", "S1", "S2"]),
        format!(
            "this is version {version} of the kit, and you have 2020.1: all servers and clients \
             need the same version"
        )
    );
    assert_eq!(refusal([version, "other", "S1", "S2"]), "this is not cluster \"other\"");
    assert_eq!(refusal([version, "test", "S3", "S2"]), "this is S1, not S3: check the addresses");
    let two = "another process is already connected as S1: give each process its own name";
    assert_eq!(refusal([version, "test", "S1", "S1"]), two);
    assert_eq!(refusal([version, "test", "S1", "S2"]), "");
}

#[test]
fn of_two_processes_with_one_name_the_second_is_refused() {
    let server = listen("127.0.0.1:0");
    let first = end_to(server.address());
    soon(|| first.call(&Double(1)));
    let words = [hello::KIT_VERSION, "test", "", "S1", "S2", "another", ""];
    let refused = refusal(&server, &words);
    assert_eq!(
        refused,
        "another process is already connected as S2: give each process its own name"
    );
    drop(first);
    soon(|| refusal(&server, &words).is_empty().then_some(()));
}

#[test]
fn a_browser_harms_nobody() {
    let server = listen("127.0.0.1:0");
    let mut stream = TcpStream::connect(server.address()).unwrap();
    stream.write_all(b"GET / HTTP/1.1\r\n\r\n").unwrap();
    let mut answer = Vec::new();
    let _ = stream.read_to_end(&mut answer);
    assert!(answer.is_empty(), "{answer:?}");
    let end = end_to(server.address());
    assert_eq!(soon(|| end.call(&Double(1))), 2);
}

/// Sends a request that only a client built from different sources would send.
#[test]
fn a_request_that_cannot_be_decoded_harms_nobody() {
    let server = listen("127.0.0.1:0");
    let mut stream = TcpStream::connect(server.address()).unwrap();
    hello::write(&mut stream, &[hello::KIT_VERSION, "test", "", "S1", "S2", "a", ""]).unwrap();
    assert_eq!(hello::read(&mut stream).unwrap(), [""]);
    let caller = Connection::begin(stream, Mute).unwrap().to(0, Some(Duration::from_secs(20)));
    assert_eq!(caller.call("Arithmetic.Double", b"nonsense", None), None);
    assert_eq!(caller.call("Arithmetic.Halve", b"", None), None);
    assert!(caller.call("Arithmetic.Double", &labgob::encode(&Double(1)), None).is_some());
}

/// Returns a reply that only a server built from different sources would return.
#[test]
fn a_reply_that_cannot_be_decoded_is_lost_and_ends_nobody() {
    let (_server, end) = connected(Elsewhere(|_| b"nonsense".to_vec()));
    assert_eq!(end.call(&Double(1)), None);
}

/// Admits only S2, and only if S2 sends this string.
struct Only(&'static str);

impl Membership for Only {
    fn tell(&self, to: &str) -> String {
        format!("{} to {to}", self.0)
    }

    fn doubt(&self, caller: &str, told: &str) -> Option<String> {
        (caller != "S2" || told != format!("{} to S1", self.0)).then(|| "who are you?".into())
    }
}

#[test]
fn members_compare_what_they_know_and_clients_need_not() {
    let mut server = Server::new();
    server.on(|Double(number)| number * 2);
    let me = Identity::new("test", "S1").member(Arc::new(Only("three")));
    let server = TcpServer::listen("127.0.0.1:0", me, server).unwrap();
    let words = |told| [hello::KIT_VERSION, "test", "", "S1", "S2", "a", told];
    assert_eq!(refusal(&server, &words("four to S1")), "who are you?");
    let member = Identity::new("test", "S2").member(Arc::new(Only("three")));
    for caller in [member, Identity::new("test", "client")] {
        let end = end(server.address().to_string(), &caller, "S1");
        assert_eq!(soon(|| end.call(&Double(4))), 8);
    }
}

/// Admits each caller, after meeting the test twice at this barrier.
struct Slow(Arc<Barrier>);

impl Membership for Slow {
    fn tell(&self, _to: &str) -> String {
        String::new()
    }

    fn doubt(&self, _caller: &str, _told: &str) -> Option<String> {
        self.0.wait();
        self.0.wait();
        None
    }
}

#[test]
fn a_server_that_is_dropped_during_a_greeting_does_not_serve_that_caller() {
    let barrier = Arc::new(Barrier::new(2));
    let me = Identity::new("test", "S1").member(Arc::new(Slow(barrier.clone())));
    let server = TcpServer::listen("127.0.0.1:0", me, Server::new()).unwrap();
    let mut stream = TcpStream::connect(server.address()).unwrap();
    hello::write(&mut stream, &[hello::KIT_VERSION, "test", "", "S1", "S2", "a", "told"]).unwrap();
    barrier.wait();
    drop(server);
    barrier.wait();
    let _: [String; 1] = hello::read(&mut stream).unwrap();
    let connection = Connection::begin(stream, Mute).unwrap();
    assert!(connection.to(0, None).call(HEARTBEAT_RPC, &[], None).is_none());
}

/// A machine that crashes leaves its connections open.
#[test]
fn who_does_not_answer_any_more_is_given_up() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let _end = end_to(listener.local_addr().unwrap());
    let accept = || {
        let (mut stream, _) = listener.accept().unwrap();
        let _: [String; 7] = hello::read(&mut stream).unwrap();
        hello::write(&mut stream, &[""]).unwrap();
        stream
    };
    let began = Instant::now();
    let _silent = accept();
    accept();
    assert!(began.elapsed() >= SILENCE_LIMIT);
}

struct Mute;

impl RequestHandler for Mute {}
