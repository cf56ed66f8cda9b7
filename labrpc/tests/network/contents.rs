//! A file of events has the contents of messages, and describing them does not change the run.

use crate::setup::{Echo, echoes, end};
use labrpc::{Network, Rpc};
use labrt::sim::{Schedule, simulate};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicU64, Ordering};
use labrt::time::Duration;
use labrt::{thread, world};
use serde::{Deserialize, Serialize, Serializer};
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::sync::Arc;
use trace::file::{self, Header, Trace, Writer};
use trace::{Incarnation, Source, Stream};

/// A request whose `Serialize` first runs some code.
#[derive(Deserialize)]
struct Odd(u64, #[serde(skip)] Option<Arc<dyn Fn() + Send + Sync>>);

impl Serialize for Odd {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Odd(u64, #[serde(skip)] ());
        self.1.iter().for_each(|code| code());
        Odd(self.0, ()).serialize(serializer)
    }
}

impl Rpc for Odd {
    const NAME: &'static str = "Test.Odd";
    type Reply = u64;
}

/// Simulates `calls`, and returns the hash of the run. Writes the events if there is a path.
fn run(path: Option<&Path>, calls: fn(&labrpc::ClientEnd)) -> u64 {
    let stream = Stream::new(Source { now: world::elapsed, thread: String::new });
    if let Some(path) = path {
        let out: Box<dyn Write + Send> = Box::new(File::create(path).expect("a writable folder"));
        stream.write_to(Writer::begin(out, Header::default(), usize::MAX).expect("room on disk"));
    }
    let options =
        world::Options { name: String::new(), seed: 1, time_limit: Duration::from_secs(60) };
    let simulated = simulate(options, Schedule::default(), move || {
        let network = Network::recorded(stream);
        let mut server = echoes();
        server.on(|odd: Odd| odd.0);
        server.set_incarnation(Incarnation::default());
        network.add_server("S0", server);
        calls(&end(&network, "end"));
    });
    simulated.result.expect("the run passes");
    simulated.hash
}

/// Returns the events of `calls`, and checks that writing them has not changed the run.
fn written(name: &str, calls: fn(&labrpc::ClientEnd)) -> Trace {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("contents-{name}.jsonl"));
    assert_eq!(run(Some(&path), calls), run(None, calls));
    file::read(&path).expect("a readable file")
}

#[test]
fn a_request_and_its_reply_are_described() {
    let trace = written("plain", |end| assert_eq!(end.call(&Echo(7)), Some(7)));
    assert_eq!(trace.requests.values().collect::<Vec<_>>(), ["Echo(7)"]);
    assert_eq!(Vec::from_iter(trace.events.iter().filter_map(|it| it.what.reply())), ["7", "7"]);
}

#[test]
fn a_message_that_takes_a_lock_is_described_only_if_the_lock_is_free() {
    let trace = written("lock", |end| {
        let lock = Arc::new(Mutex::new(()));
        let held = lock.clone();
        let holder = thread::spawn(move || {
            let _guard = held.lock();
            thread::sleep(Duration::from_secs(2));
        });
        thread::sleep(Duration::from_secs(1));
        let code: Arc<dyn Fn() + Send + Sync> = Arc::new(move || drop(lock.lock()));
        for number in [1, 2] {
            assert_eq!(end.call(&Odd(number, Some(code.clone()))), Some(number));
        }
        holder.join().expect("the thread ends");
    });
    assert_eq!(trace.requests.values().collect::<Vec<_>>(), ["Odd(2)"]);
}

#[test]
fn a_message_that_changes_something_is_not_described() {
    let trace = written("count", |end| {
        let count = AtomicU64::new(0);
        let code = Arc::new(move || _ = count.fetch_add(1, Ordering::Relaxed));
        assert_eq!(end.call(&Odd(1, Some(code))), Some(1));
    });
    assert!(trace.requests.is_empty());
}
