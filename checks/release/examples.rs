//! The examples of the last release's manual, with the code around them that the pages leave out.
//! The check `last-release` runs this file as a test of a learner's `raft`.

use labdisk::Persister;
use labrpc::view::{self, View};
use labrpc::{Network, Rpc, Server};
use labrt::sim::LateKind;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::{Duration, Instant};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Ping {
    pub number: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PingReply {
    pub number: u64,
}

impl Rpc for Ping {
    const NAME: &'static str = "Echo.Ping";
    type Reply = PingReply;
}

/// the-kit.md
#[test]
fn rpcs_in_a_simulation() {
    labrpc::Simulation::new().in_this_process().run(0..10, || {
        let network = Network::new();
        let mut server = Server::new();
        server.on(move |request: Ping| PingReply { number: request.number });
        network.add_server("server", server);
        let endpoint = network.make_end("end");
        network.connect("end", "server");
        network.enable("end", true);

        let reply: Option<PingReply> = endpoint.call(&Ping { number: 7 });
        assert_eq!(reply.map(|reply| reply.number), Some(7));
        assert!(endpoint.call_within(&Ping { number: 7 }, Duration::from_millis(100)).is_some());
    });
}

/// the-kit.md
#[test]
fn encoding() -> Result<(), Box<dyn std::error::Error>> {
    let (count, name) = (7_u64, Some(String::from("a")));
    let bytes = labgob::encode(&(count, name));
    let (count, name): (u64, Option<String>) = labgob::decode(&bytes)?;
    assert_eq!((count, name.as_deref()), (7, Some("a")));
    Ok(())
}

/// the-kit.md
#[test]
fn the_disk() {
    let persister = Persister::new();
    let state_bytes = vec![1_u8, 2];
    let snapshot = vec![3_u8].into();
    persister.save(state_bytes, snapshot);
    assert_eq!(persister.state().len(), persister.state_size());
    assert!(persister.state_starts_with(&[1]));
    assert_eq!(persister.snapshot().len(), 1);
}

/// any-threads.md
#[test]
fn the_settings_of_a_simulation() {
    fn my_test() {
        labrt::world::keep_going_after_panics();
        assert_eq!(std::thread::spawn(|| 7).join().ok(), Some(7));
    }
    labrt::Simulation::new().steps(50_000_000).late(LateKind::Off).run(0..10, my_test);
    labrt::Simulation::new().run([417], my_test);
}

/// the-view.md
#[test]
fn the_view() {
    struct Entry {
        term: u64,
    }
    struct State {
        term: u64,
        voted_for: Option<usize>,
        deadline: Instant,
        log: Vec<Entry>,
        commit_index: u64,
        last_applied: u64,
        next_index: Vec<u64>,
        match_index: Vec<u64>,
    }
    struct Shared {
        state: Mutex<State>,
    }
    let state = State {
        term: 0,
        voted_for: None,
        deadline: Instant::now(),
        log: vec![Entry { term: 0 }],
        commit_index: 0,
        last_applied: 0,
        next_index: Vec::new(),
        match_index: Vec::new(),
    };
    let shared = Arc::new(Shared { state: Mutex::new(state) });
    view::watch(&shared, |shared| {
        let state = shared.state.lock();
        View {
            current_term: state.term,
            voted_for: state.voted_for,
            role: view::Role::Follower,
            election_timer: Some(state.deadline),
            log_terms: state.log[1..].iter().map(|entry| entry.term).collect(),
            commit_index: state.commit_index,
            last_applied: state.last_applied,
            next_index: state.next_index.iter().copied().enumerate().collect(),
            match_index: state.match_index.iter().copied().enumerate().collect(),
            ..View::default()
        }
    });
    assert_eq!(Arc::strong_count(&shared), 1, "a view does not keep its server alive");
}
