//! During an election no server has an answer, so the clerk pauses and asks again. It sends the
//! same request each time, so the store can recognize a retry.

// ---- kvraft/src/clerk.rs, from the reference: PAUSE, Clerk::ask
