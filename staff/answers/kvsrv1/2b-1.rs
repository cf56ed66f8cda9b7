//! Of all clients that read a free lock at one version, only one can write it. After a put that
//! fails or says `Maybe`, the next read shows who has won.

// ---- kvsrv1/src/lock.rs, from the reference: POLL_INTERVAL, Lock::acquire, unique_identity

// ---- kvsrv1/src/lock.rs, assumes: Lock, Lock::new
