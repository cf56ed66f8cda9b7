//! Every attempt sends the same version, so at most one of them takes effect. The flag for doubt is
//! a local variable, because it belongs to one put.

// ---- kvsrv1/src/clerk.rs, from the reference: PAUSE, Clerk::get, Clerk::put
