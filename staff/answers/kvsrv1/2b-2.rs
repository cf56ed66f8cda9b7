//! One put is enough, because the clerk repeats it until the server answers. Another put at a later
//! version could overwrite the next holder.

// ---- kvsrv1/src/lock.rs, from the reference: Lock::release

// ---- kvsrv1/src/lock.rs, assumes: Lock
