//! Several groups of servers on one network: who can reach whom when servers start and shut down.

#![forbid(unsafe_code)]

use clients::{Cluster, Group, MakeEnd, NetworkMode, Service, Start};
use harness::simulated;
use labrpc::{ClientEnd, Rpc, Server};
use labrt::thread::sleep;
use labrt::time::Duration;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Asks a server for its name.
#[derive(Serialize, Deserialize)]
struct WhoAreYou;

impl Rpc for WhoAreYou {
    const NAME: &'static str = "Named.WhoAreYou";
    type Reply = String;
}

/// A server that knows its name and has no Raft. The first server in each group is the leader.
struct Named {
    name: String,
    leads: bool,
    peers: Vec<ClientEnd>,
    /// Ends to the controllers, then to the last group.
    elsewhere: Vec<ClientEnd>,
    make_end: MakeEnd,
}

impl Service for Named {
    fn serve(&self, server: &mut Server) {
        let name = self.name.clone();
        server.on(move |_: WhoAreYou| name.clone());
    }

    fn term_and_role(&self) -> (u64, bool) {
        (1, self.leads)
    }

    fn kill(&self) {}

    fn status(&self) -> Option<String> {
        if self.name == "101 0" {
            sleep(Duration::from_secs(3600));
        }
        Some(format!("I am {}", self.name))
    }
}

/// Starts controllers and two groups.
fn three_groups() -> (Group, [Group; 2]) {
    let cluster = Cluster::of_groups(&[("C", 3), ("100", 3), ("101", 2)]);
    let launch = |group: &'static str| {
        move |start: Start<'_>| Named {
            name: format!("{group} {}", start.me),
            leads: start.me == 0,
            elsewhere: [start.ends_to("C"), start.ends_to("101")].concat(),
            make_end: start.make_end(),
            peers: start.peers,
        }
    };
    let controllers = cluster.group("C", launch("C"));
    (controllers, ["100", "101"].map(|name| cluster.group(name, launch(name))))
}

fn names(ends: &[ClientEnd]) -> Vec<Option<String>> {
    ends.iter().map(|end| end.call(&WhoAreYou)).collect()
}

fn all_of(group: &str, servers: usize) -> Vec<Option<String>> {
    (0..servers).map(|server| Some(format!("{group} {server}"))).collect()
}

#[test]
fn servers_reach_their_group_the_controllers_and_whomever_they_name() {
    simulated(1, || {
        let (controllers, [first, second]) = three_groups();
        assert_eq!(controllers.server_names(), ["C0", "C1", "C2"]);
        assert_eq!(second.server_names(), ["101.0", "101.1"]);
        let server: Arc<Named> = first.running(1).expect("the server is running");
        assert_eq!(names(&server.peers), all_of("100", 3));
        assert_eq!(names(&server.elsewhere), [all_of("C", 3), all_of("101", 2)].concat());
        let made = ["101.1", "C0", "nobody"].map(|name| (server.make_end)(name));
        assert_eq!(names(&made), [Some("101 1".into()), Some("C 0".into()), None]);

        // Once it is shut down, it still reaches whomever it named.
        first.shut_down(1);
        assert!(first.running::<Named>(1).is_none());
        assert_eq!(names(&server.peers), [None, None, None]);
        assert_eq!(names(&server.elsewhere), vec![None; 5]);
        assert_eq!((server.make_end)("101.0").call(&WhoAreYou), Some("101 0".into()));
        second.shut_down(1);
        assert!(!second.server_group().is_connected(0), "one of two is not a majority");
        second.shut_down(0);
        assert_eq!((server.make_end)("101.0").call(&WhoAreYou), None);
        second.start_all();
        assert_eq!((server.make_end)("101.0").call(&WhoAreYou), Some("101 0".into()));
        first.finish()
    })
    .result
    .expect("nothing fails");
}

#[test]
fn a_failure_describes_each_server_by_its_name() {
    let ended = simulated(1, || {
        let (_, [first, _]) = three_groups();
        first.set_network_mode(NetworkMode::Unreliable);
        first.shut_down(2);
        first.fail(harness::failure!(NoLeader, "something is wrong"))
    });
    let message = ended.result.map(|(): ()| ()).expect_err("the scenario fails").message;
    let told: Vec<&str> = message.lines().collect();
    let begins = [
        "something is wrong",
        "  C0       leads term 1, connected, 0 bytes of Raft state, 0 of snapshot",
        "           I am C 0",
        "  C1       in term 1, connected, ",
        "           I am C 1",
        "  C2       in term 1, connected, ",
        "           I am C 2",
        "  100.0    leads term 1, connected, ",
        "           I am 100 0",
        "  100.1    in term 1, connected, ",
        "           I am 100 1",
        "  100.2    down, term 1, disconnected, ",
        // This service does not answer in time.
        "  101.0    leads term 1, connected, ",
        "  101.1    in term 1, connected, ",
        "           I am 101 1",
    ];
    assert!(told.len() == begins.len(), "{message}");
    assert!(told.iter().zip(begins).all(|(line, begin)| line.starts_with(begin)), "{message}");
}
