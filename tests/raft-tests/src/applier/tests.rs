//! A snapshot is decoded as it was encoded, and an invalid one is rejected with the reason.

use super::*;

fn snapshot() -> Vec<u8> {
    encode_snapshot(Index(2), [101.into(), 102.into()].iter())
}

#[test]
fn a_snapshot_is_read_as_it_was_made() {
    let values = Ok(vec![101.into(), 102.into()]);
    assert_eq!(read_snapshot(Some(Index(2)), &snapshot()), values);
    assert_eq!(read_snapshot(None, &snapshot()), values);
    let (index, commands) = decode_snapshot(&snapshot()).unwrap();
    assert_eq!((index, &commands[0]), (Index(2), &None), "nothing is at index 0");
}

#[test]
fn a_wrong_snapshot_is_refused_with_the_reason() {
    let (snapshot, too_few) = (snapshot(), encode_snapshot(Index(3), [101.into()].iter()));
    for (named, bytes, reason) in [
        (Some(Index(3)), &snapshot[..], "a snapshot with index 3, but it was taken at index 2"),
        (None, &snapshot[..snapshot.len() - 1], "bytes that are not a snapshot"),
        (None, &too_few[..], "a snapshot as of index 3 with 1 commands"),
    ] {
        let problem = read_snapshot(named, bytes).unwrap_err();
        assert!(problem.contains(reason), "{problem}");
    }
}
