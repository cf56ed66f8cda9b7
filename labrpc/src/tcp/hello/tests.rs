//! A greeting is read as it was written, and other bytes are refused.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

#[test]
fn the_words_come_back() {
    let mut said = Vec::new();
    write(&mut said, &["three", "", "S2"]).unwrap();
    assert_eq!(read::<3>(&mut said.as_slice()).unwrap(), ["three", "", "S2"]);
    assert!(matches!(read::<2>(&mut said.as_slice()), Err(Refusal::Malformed)));
}

#[test]
fn other_protocols_are_named() {
    let refusal = |bytes: &[u8]| read::<1>(&mut &*bytes).unwrap_err().to_string();
    assert_eq!(
        refusal(b"GET / HTTP/1.1\r\n"),
        "speaks another protocol: it began with \"GET / HT\""
    );
    let alert = refusal(&[21, 3, 3, 0, 2, 2, 10]);
    assert!(alert.starts_with("wants an encrypted connection: set [tls]"), "{alert}");
    let handshake = refusal(&[22, 3, 1, 0, 200, 1, 0, 0]);
    assert!(handshake.contains("this server's file has no [tls]"), "{handshake}");
    assert_eq!(refusal(b""), "closed the connection without answering");
    assert_eq!(
        refusal(b"raftlab\n\x07\x00"),
        "speaks version 7 of the protocol, but this program speaks version 3"
    );
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn any_bytes_are_words_or_a_refusal(bytes in prop::collection::vec(any::<u8>(), 0..60)) {
        let said = [MAGIC.as_slice(), &PROTOCOL.to_le_bytes(), &bytes].concat();
        let _ = read::<2>(&mut said.as_slice());
    }
}
