//! A scenario that fails under simulation reports its own failure, and the process goes on:
//! destructors end the cluster while threads unwind.

#![forbid(unsafe_code)]

use harness::failures;
use labrt::world::FailureKind;
use raft_tests::Cluster;

#[test]
fn a_check_that_fails_is_told() {
    let failures = failures(0..5, || {
        let cluster = Cluster::unreliable(3);
        cluster.servers().for_each(|server| cluster.disconnect(server));
        cluster.check_one_leader();
    });
    for (failure, _) in failures {
        assert_eq!(failure.kind, FailureKind::Violation);
        assert!(failure.message.starts_with("no leader among"), "{failure}");
        assert!(failure.place.is_some_and(|place| place.contains("failing.rs")));
    }
}
