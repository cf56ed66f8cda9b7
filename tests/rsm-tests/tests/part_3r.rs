//! Part 3R: a replicated state machine on Raft, the basis of the replicated services.

#![forbid(unsafe_code)]

use harness::graded;
use labrt::rand::random_range;
use labrt::thread::sleep;
use labrt::time::Duration;
use rsm::Servers;
use rsm_tests::{NetworkMode, Replicas};

/// All servers of a test.
const ALL: [usize; 3] = [0, 1, 2];

/// How many submits wait at one server.
const PENDING: usize = 100;

/// How soon submits must return when their server can no longer answer them.
const SOON: Duration = Duration::from_secs(1);

/// The size of the Raft state at which a snapshot is due, in bytes.
const MAX_RAFT_STATE: usize = 1000;

/// More commands than fit into a Raft state.
const MANY: usize = 200;

/// A client asks one server after another, and begins with the server that answered last.
#[test]
fn ask_servers_3r() {
    graded(|| {
        let replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        let (links, ends) = replicas.client_ends(0);
        replicas.connect_client(&links, ALL);
        let mut servers = Servers::new(ends);
        let mut answered_last = None;
        for answers in [Some(2), Some(2), Some(1), None, Some(0), Some(0)] {
            replicas.check_ask(&mut servers, answers, answered_last);
            answered_last = answers;
        }
        // A server that the client cannot reach has no answer either.
        replicas.disconnect_client(&links, [0]);
        replicas.check_ask(&mut servers, Some(1), None);
        replicas.end()
    });
}

/// Many commands are submitted at the same time. Each must get its own answer.
#[test]
fn concurrent_submits_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Unreliable, None);
        for count in [1, 10, 100, 100, 1] {
            replicas.commit(&ALL, count);
        }
        replicas.finish()
    });
}

/// A leader that can reach no other server must answer nothing. Its commands are replaced by
/// others, or by nothing. Once the leader can learn of that, the submits waiting for them must
/// return.
#[test]
fn cut_off_leader_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        for others in [PENDING / 2, 0, 2 * PENDING] {
            submit_to_a_minority(&mut replicas, others);
        }
        replicas.finish()
    });
}

/// A server is shut down while submits are waiting there. They must return.
#[test]
fn shut_down_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        for _ in 0..3 {
            replicas.commit(&ALL, 10);
            let Some((leader, rest)) = replicas.leader_and_others() else { continue };
            replicas.partition(&[leader], &rest);
            let pending = replicas.submit(leader, PENDING);
            sleep(random_range(Duration::ZERO..SOON));
            replicas.shut_down(leader);
            pending.all_return(&mut replicas, SOON, "it was shut down");
            replicas.start(leader);
            replicas.connect_all();
        }
        // Above, a submit comes after the shutdown only by chance.
        replicas.commit(&ALL, 1);
        if let Some((leader, _)) = replicas.leader_and_others() {
            let late = replicas.submit_after_shutdown(leader);
            late.all_return(&mut replicas, SOON, "it was shut down");
            replicas.start(leader);
            replicas.connect_all();
        }
        replicas.finish()
    });
}

/// All servers crash, and each applies its log again. All must reach the same state.
#[test]
fn restart_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        for _ in 0..3 {
            replicas.commit(&ALL, 50);
            replicas.shut_down_all();
            replicas.start_all();
        }
        replicas.finish()
    });
}

/// Snapshots replace the log, which must stay short. A server that restarts continues from its own
/// snapshot.
#[test]
fn snapshots_3r() {
    graded(|| {
        let mut replicas = with_snapshots();
        for _ in 0..3 {
            (0..10).for_each(|_| replicas.commit(&ALL, MANY / 10));
            replicas.check_raft_state(MAX_RAFT_STATE);
            replicas.shut_down_all();
            replicas.start_all();
        }
        replicas.finish()
    });
}

/// A server is disconnected while the others discard entries that it lacks. It continues from their
/// snapshot.
#[test]
fn lagging_server_3r() {
    graded(|| {
        let mut replicas = with_snapshots();
        for lags in ALL {
            let [one, other] = [1, 2].map(|next| (lags + next) % ALL.len());
            replicas.commit(&ALL, 10);
            replicas.partition(&[one, other], &[lags]);
            replicas.commit(&[one, other], MANY);
            // Now there is no majority without the server that is behind.
            replicas.partition(&[one, lags], &[other]);
            replicas.commit(&[one, lags], 10);
            replicas.connect_all();
        }
        replicas.finish()
    });
}

/// A snapshot covers the indexes of the pending commands, so nothing will ever be applied there.
/// The submits must still return.
#[test]
fn covered_submits_3r() {
    graded(|| {
        let mut replicas = with_snapshots();
        (0..3).for_each(|_| submit_to_a_minority(&mut replicas, MANY));
        replicas.finish()
    });
}

/// Ten commands, one after another.
#[test]
fn basic_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        (0..10).for_each(|_| replicas.commit(&ALL, 1));
        replicas.finish()
    });
}

/// The others go on while the leader is disconnected, and it catches up afterwards.
#[test]
fn leader_failure_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        replicas.commit(&ALL, 1);
        if let Some((leader, rest)) = replicas.leader_and_others() {
            replicas.partition(&[leader], &rest);
            replicas.commit(&rest, 1);
            replicas.connect_all();
        }
        replicas.finish()
    });
}

/// All servers restart. Then they are shut down while submits are waiting, and restart again.
#[test]
fn restart_submit_3r() {
    graded(|| {
        let mut replicas = Replicas::start(ALL.len(), NetworkMode::Reliable, None);
        replicas.commit(&ALL, PENDING);
        replicas.shut_down_all();
        replicas.start_all();
        replicas.commit(&ALL, 1);
        let leader = replicas.leader().unwrap_or(0);
        let pending = replicas.submit(leader, PENDING);
        sleep(random_range(Duration::ZERO..SOON / 500));
        replicas.shut_down_all();
        pending.all_return(&mut replicas, SOON, "it was shut down");
        replicas.start_all();
        replicas.finish()
    });
}

fn with_snapshots() -> Replicas {
    Replicas::start(ALL.len(), NetworkMode::Reliable, Some(MAX_RAFT_STATE))
}

/// Lets commands wait at a disconnected leader, while the other servers answer `others` commands.
/// Then connects all servers again.
fn submit_to_a_minority(replicas: &mut Replicas, others: usize) {
    replicas.commit(&ALL, 10);
    let Some((leader, rest)) = replicas.leader_and_others() else { return };
    replicas.partition(&[leader], &rest);
    let mut pending = replicas.submit(leader, PENDING);
    replicas.wait_for_leader(&rest);
    replicas.commit(&rest, others);
    pending.none_is_answered(replicas);
    replicas.connect_all();
    pending.all_return(replicas, SOON, "all servers were connected again");
}

/// A scenario that is generated from the seed (`make hunt-3R`).
#[test]
fn hunt_3r() {
    graded(rsm_tests::hunt);
}
