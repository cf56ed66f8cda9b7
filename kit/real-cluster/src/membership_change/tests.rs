//! Changes of the members that are safe, and changes that would stop a cluster.

use super::*;

/// `servers` has one letter per server: up, down, cut off, or behind in an earlier term.
fn is_refused(servers: &str, members: &[usize], wanted: &[usize]) -> bool {
    let set = |ids: &[usize]| ids.iter().copied().map(ServerId).collect::<BTreeSet<_>>();
    let status = |state| {
        let (term, cut, members) = (if state == 'b' { 1 } else { 2 }, state == 'c', set(members));
        let status = Status { term, leads: false, log_bytes: 0, snapshot_bytes: 0, cut, members };
        (state != 'd').then_some(status)
    };
    let statuses: Vec<_> = servers.chars().map(status).collect();
    let now = CommittedMembers { leader: 0, term: 2, members: set(members) };
    find_obstacle(&now, &set(wanted), &statuses).is_some()
}

#[test]
fn a_removal_must_leave_a_majority_that_answers() {
    for servers in ["uud", "uuc", "uub", "uu"] {
        assert!(is_refused(servers, &[0, 1, 2], &[0, 2]), "{servers}");
        assert!(is_refused(servers, &[0, 1, 2], &[1, 2]), "{servers}");
        assert!(!is_refused(servers, &[0, 1, 2], &[0, 1]), "{servers}");
    }
    assert!(is_refused("uuudd", &[0, 1, 2, 3, 4], &[0, 1, 3, 4]));
    assert!(!is_refused("uuuud", &[0, 1, 2, 3, 4], &[0, 1, 3, 4]));
}

#[test]
fn a_server_that_joins_must_answer() {
    assert!(is_refused("uuud", &[0, 1, 2], &[0, 1, 2, 3]));
    assert!(is_refused("uc", &[0], &[0, 1]));
    assert!(!is_refused("uudb", &[0, 1, 2], &[0, 1, 2, 3]));
}
