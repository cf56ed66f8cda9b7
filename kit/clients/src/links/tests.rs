//! Every split yields a majority without the leader and a minority whose last server is the leader.

use super::*;

#[test]
fn a_split_is_a_majority_and_a_minority_with_the_leader_last() {
    for servers in [3, 5, 7] {
        for leader in 0..servers {
            let (majority, minority) = split_majority(servers, leader);
            assert_eq!((majority.len(), minority.len()), (servers / 2 + 1, servers / 2));
            assert_eq!(minority.last(), Some(&leader));
            let mut all = [majority, minority].concat();
            all.sort();
            assert_eq!(all, (0..servers).collect::<Vec<_>>());
        }
    }
    // The others of a side are in order.
    assert_eq!(split_majority(5, 2), (vec![0, 1, 3], vec![4, 2]));
}
