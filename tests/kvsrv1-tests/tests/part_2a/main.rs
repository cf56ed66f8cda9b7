//! Part 2A: one server with versioned writes, and a clerk that knows when it is in doubt.

mod memory;

use clients::SOON;
use harness::{CauseId, failure, graded};
use kvsrv1::{Clerk, KvClerk, PutError};
use kvsrv1_tests::{Client, LoneServer, NetworkMode, Racers, StoreService, Task};
use labrpc::{Cut, LinkFaults};
use labrt::thread::sleep;
use labrt::time::Duration;

#[test]
fn reliable_put_2a() {
    graded(|| {
        let server = LoneServer::start(NetworkMode::Reliable);
        let mut client = server.make_client(0);
        client.expect_put("k", "6.5840", 0, Ok(()));
        client.expect("k", Some(("6.5840", 1)));
        client.expect_put("k", "again", 0, Err(PutError::Version));
        client.expect_put("k", "early", 5, Err(PutError::Version));
        client.expect_put("other", "early", 1, Err(PutError::NoKey));
        client.expect("other", None);
        client.expect_put("k", "", 1, Ok(()));
        client.expect("k", Some(("", 2)));
        server.history.finish()
    });
}

#[test]
fn put_concurrent_reliable_2a() {
    graded(|| {
        let server = LoneServer::start(NetworkMode::Reliable);
        let clients = (1..=10).map(|number| server.make_client(number)).collect();
        let racers = Racers::start(clients, vec!["k".to_owned()], Duration::ZERO);
        sleep(Duration::from_secs(1));
        racers.stop(&mut server.make_client(0));
        server.history.finish()
    });
}

/// A fix: the course measures only after each clerk has been seen once, and so misses a record per
/// clerk. This test compares two servers, of which one has had many more clients.
#[test]
fn mem_put_many_clients_reliable_2a() {
    const FEW: usize = 10;
    const MANY: usize = 1000;
    const BYTES_PER_CLIENT: usize = 4;
    graded(|| {
        let server = LoneServer::start(NetworkMode::Reliable);
        let few = bytes_after(&server, "a", FEW);
        server.start_all();
        let many = bytes_after(&server, "b", MANY);
        server.ensure(many <= few + BYTES_PER_CLIENT * MANY, || {
            failure!(
                ServerForgetsClients,
                "the server holds {few} bytes after {FEW} clients, but {many} after {MANY}"
            )
        });
        server.history.finish()
    });
}

/// Lets this many clerks write the same key, and shuts the server down. Returns the bytes that are
/// freed with it. Memory that only its own threads can reach is not counted.
fn bytes_after(server: &LoneServer, key: &str, clients: usize) -> usize {
    for version in 0..clients as u64 {
        let mut client = server.make_client(0);
        client.write_at(key, &format!("{:<100}", client.new_value()), version);
    }
    let last_handle = server.running::<StoreService>(0).map(|service| service.0.clone());
    server.shut_down(0);
    // The thread of the last request may still have a handle.
    sleep(Duration::from_millis(100));
    memory::freed_by(|| drop(last_handle))
}

/// The clerk must say Maybe if the reply to a put is lost, and must not write twice.
#[test]
fn unreliable_net_2a() {
    graded(|| {
        let server = LoneServer::start(NetworkMode::Unreliable);
        let mut client = server.make_client(0);
        for version in 0..100 {
            let value = client.new_value();
            client.write_at("k", &value, version);
            let _ = client.put("k", "too late", version);
            client.expect("k", Some((&value, version + 1)));
        }
        // A fix: the course hopes that some reply is lost. Here, one certainly is.
        server.set_network_mode(NetworkMode::Reliable);
        let (links, mut ends) = server.client_ends(1);
        server.connect_client(&links, [0]);
        let lost_replies = LinkFaults { cut: Some(Cut::Replies), ..LinkFaults::default() };
        server.set_client_links(&links, &lost_replies);
        let mut unsure = server.history.client(1, Clerk::new(ends.remove(0)));
        let put = Task::start("the put of client 1", move || {
            unsure.write_at("other", "once", 0);
        });
        wait_until_written(&mut client, "other");
        server.set_client_links(&links, &LinkFaults::default());
        put.finish(&server, SOON, CauseId::ClerkAnswered);
        client.expect("other", Some(("once", 1)));
        server.history.finish()
    });
}

fn wait_until_written(client: &mut Client, key: &str) {
    for _ in 0..1000 {
        if client.get(key).is_some() {
            return;
        }
        sleep(Duration::from_millis(10));
    }
    client.fail(failure!(ReadsLastWrite, "a put of {key:?} has had no effect for 10 s"));
}

/// A scenario that is generated from the seed (`make hunt-2A`).
#[test]
fn hunt_2a() {
    graded(|| kvsrv1_tests::hunt("2A"));
}
