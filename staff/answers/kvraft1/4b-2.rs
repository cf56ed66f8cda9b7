//! WrongLeader leaves the same doubt as a lost reply: the server may have appended the request
//! before it lost its leadership. `leader` stays at the server that answers.

// ---- kvraft1/src/group.rs, from the reference: Group::ask
