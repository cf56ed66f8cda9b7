//! A timeout matters only when a worker asks for work, so no timer is needed. The task gets a new
//! time, or else every later worker would get it too.

// ---- mr/src/coordinator.rs, from the reference: take
