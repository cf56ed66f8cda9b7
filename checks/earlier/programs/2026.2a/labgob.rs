//! Encodes and decodes a server's state.
//!
//! Prints: 3 Some(1)

fn main() -> Result<(), labgob::DecodeError> {
    let bytes = labgob::encode(&(7_u64, String::from("x")));
    assert_eq!(labgob::decode::<(u64, String)>(&bytes), Ok((7, String::from("x"))));
    let mut encoder = labgob::Encoder::new();
    encoder.encode(&3_u64);
    encoder.encode(&Some(1_usize));
    let state = encoder.into_bytes();
    let mut decoder = labgob::Decoder::new(&state);
    println!("{} {:?}", decoder.decode::<u64>()?, decoder.decode::<Option<usize>>()?);
    decoder.finish()
}
