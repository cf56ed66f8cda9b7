//! At a deposed leader, nothing may ever be applied at the submit's index, so the submit checks
//! from time to time. It compares the term too: the server may have lost the lead and won it back.

// ---- rsm/src/server.rs, from the reference: LEADERSHIP_POLL, Rsm::submit

// ---- rsm/src/server.rs, at the task in Shared::run_applier
self.state.lock().pending.cancel_all();

// ---- rsm/src/pending.rs, from the reference: Pending::remove

// ---- rsm/src/pending.rs, assumes: Pending, Handler, Pending::register, Pending::cancel_all

// ---- rsm/src/server.rs, assumes: State
