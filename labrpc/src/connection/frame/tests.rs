//! Frames are read as they were written, and arbitrary bytes do no harm.

use super::*;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn kinds() -> impl Strategy<Value = Kind> {
    prop::sample::select(vec![Kind::Call, Kind::Reply, Kind::NoReply, Kind::Note])
}

fn facts() -> impl Strategy<Value = Option<Fact>> {
    prop::option::of(
        (any::<u64>(), any::<bool>()).prop_map(|(term, granted)| Fact::Vote { term, granted }),
    )
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_frame_comes_back(
        (kind, number, to) in (kinds(), any::<u64>(), any::<u32>()),
        (name, fact, body) in (".{0,30}", facts(), vec(any::<u8>(), 0..200)),
    ) {
        let frame = encode((kind, number), to, &name, fact.as_ref(), &body).unwrap();
        let mut stream = frame.as_slice();
        let found = read(&mut stream).unwrap();
        prop_assert_eq!(found, Frame { kind, number, to, name, fact, body });
        prop_assert_eq!(read(&mut stream), Err("the connection was closed".to_owned()));
    }

    #[test]
    fn half_a_frame_is_an_error(
        body in vec(any::<u8>(), 0..50),
        cut in any::<prop::sample::Index>(),
    ) {
        let frame = encode((Kind::Call, 1), 0, "Raft.RequestVote", None, &body).unwrap();
        let cut = 1 + cut.index(frame.len() - 1);
        let error = read(&mut &frame[..cut]).unwrap_err();
        prop_assert!(error.starts_with("the connection broke: "), "{error}");
    }

    #[test]
    fn any_bytes_are_a_frame_or_an_error(bytes in vec(any::<u8>(), 0..200), length in 0_u32..200) {
        let led = [length.to_le_bytes().as_slice(), &bytes].concat();
        let _ = read(&mut led.as_slice());
        let _ = decode(bytes);
    }
}

#[test]
fn a_frame_of_4_gb_is_refused_before_it_is_read() {
    let claimed = u32::MAX.to_le_bytes();
    let error = read(&mut claimed.as_slice()).unwrap_err();
    assert_eq!(error, "a frame of 4294967295 bytes (limit 67174400)");
}

#[test]
fn a_message_that_is_too_long_is_refused_by_its_sender() {
    let body = vec![0; MAX_FRAME_BYTES];
    assert_eq!(encode((Kind::Call, 1), 0, "a", None, &body), Err(MAX_FRAME_BYTES + 20));
}
