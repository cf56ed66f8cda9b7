//! An earlier attempt that was done raises the version, so it can explain `Version`. It cannot
//! explain `NoKey`, because no key is ever deleted.

// ---- kvsrv1/src/clerk.rs, from the reference: PutError::for_caller
