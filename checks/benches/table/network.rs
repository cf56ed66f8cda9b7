//! Calls, and the encoding of messages.

use crate::table::{nanoseconds, row};
use bytes::Bytes;
use course::Result;
use labrpc::{ClientEnd, Network, Rpc, Server, tcp};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::env;
use std::hint::black_box;
use std::mem;
use std::path::PathBuf;
use std::process::Command;
use std::thread;
use std::time::Duration;

#[derive(Serialize, Deserialize)]
struct Echo(String);

impl Rpc for Echo {
    const NAME: &'static str = "Bench.Echo";
    type Reply = String;
}

#[derive(Serialize, Deserialize)]
struct AppendEntries {
    term: u64,
    previous_index: u64,
    commit_index: u64,
    entries: Vec<(u64, Bytes)>,
}

pub fn measure() {
    let network = Network::with_seed(1);
    network.add_server("server", echoes());
    let ends: Vec<_> = (0..64).map(|number| end(&network, number)).collect();
    row(
        "a call with 20 bytes, one at a time",
        "µs",
        || microseconds(&ends[..1]),
        &mut [("the course's", &mut of_the_course)],
    );
    row("the same, after a pause of 1 ms", "µs", || microseconds_after_pause(&ends[0]), &mut []);
    row("64 calls at a time, per call", "µs", || microseconds(&ends), &mut []);
    network.cleanup();
    let over_tcp = over_tcp();
    row("the same over TCP", "µs", || microseconds(&vec![over_tcp.clone(); 64]), &mut []);
    let entries = vec![(3, Bytes::from(vec![7; 20])); 3];
    let append = AppendEntries { term: 3, previous_index: 1000, commit_index: 998, entries };
    encode_and_decode("encode and decode three entries", &append);
    encode_and_decode("encode and decode 5,000 bytes", &Bytes::from(vec![7; 5000]));
}

fn echoes() -> Server {
    let mut server = Server::new();
    server.on(|Echo(text)| text);
    server
}

fn end(network: &Network, number: usize) -> ClientEnd {
    let name = number.to_string();
    let end = network.make_end(&name);
    network.connect(&name, "server");
    network.enable(&name, true);
    end
}

fn over_tcp() -> ClientEnd {
    let identity = |name| tcp::Identity::new("bench", name);
    let server = tcp::TcpServer::listen("127.0.0.1:0", identity("server"), echoes());
    let server = server.expect("cannot listen on a port");
    let end = tcp::end(server.address().to_string(), &identity("client"), "server");
    // The server answers as long as it exists, so it is never dropped.
    mem::forget(server);
    while end.call(&Echo(String::new())).is_none() {}
    end
}

/// Returns the microseconds per call, with one caller for each end.
fn microseconds(ends: &[ClientEnd]) -> f64 {
    const CALLS: u32 = 25_600;
    let of_each = CALLS / ends.len() as u32;
    let call = |end: &ClientEnd| {
        let request = Echo("twenty bytes of text".into());
        (0..of_each).for_each(|_| assert!(end.call(&request).is_some()));
    };
    let together =
        || thread::scope(|scope| ends.iter().for_each(|end| drop(scope.spawn(|| call(end)))));
    nanoseconds(CALLS, together) / 1e3
}

/// Returns the microseconds per call if the threads that serve it have gone to sleep.
fn microseconds_after_pause(end: &ClientEnd) -> f64 {
    const CALLS: u32 = 200;
    let request = Echo("twenty bytes of text".into());
    let call = |_| {
        thread::sleep(Duration::from_millis(1));
        nanoseconds(CALLS, || assert!(end.call(&request).is_some()))
    };
    (0..CALLS).map(call).sum::<f64>() / 1e3
}

/// Runs the benchmark of the course's `labrpc`: one caller, 100,000 calls with a number.
fn of_the_course() -> Result<f64> {
    let course = PathBuf::from(env::var_os("COURSE").ok_or("COURSE=folder is not set")?);
    let folder = [course.join("src"), course].into_iter().find(|it| it.join("labrpc").is_dir());
    let folder = folder.ok_or("COURSE has no folder src/labrpc")?;
    let mut go = Command::new("go");
    go.args(["test", "-v", "-count=1", "-run", "^TestBenchmark$", "./labrpc"]).current_dir(folder);
    let output = go.output().map_err(|_| "Go is not installed")?;
    let text = String::from_utf8_lossy(&output.stdout);
    let seconds = text.split_once("--- PASS: TestBenchmark (").and_then(|(_, rest)| {
        rest.split_once("s)").and_then(|(seconds, _)| seconds.parse::<f64>().ok())
    });
    seconds.map(|seconds| seconds * 10.0).ok_or("its benchmark failed".into())
}

fn encode_and_decode<T: Serialize + DeserializeOwned>(what: &str, value: &T) {
    const TIMES: u32 = 20_000;
    let ours = || {
        let bytes = labgob::encode(black_box(value));
        black_box(labgob::decode::<T>(&bytes).unwrap());
    };
    let theirs = || {
        let standard = bincode::config::standard();
        let bytes = bincode::serde::encode_to_vec(black_box(value), standard).unwrap();
        black_box(bincode::serde::decode_from_slice::<T, _>(&bytes, standard).unwrap());
    };
    row(
        what,
        "ns",
        || nanoseconds(TIMES, || (0..TIMES).for_each(|_| ours())),
        &mut [("bincode", &mut || Ok(nanoseconds(TIMES, || (0..TIMES).for_each(|_| theirs()))))],
    );
}
