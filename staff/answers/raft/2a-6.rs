//! The voter adopts a later term first, and then decides in that term. Only a granted vote resets
//! the timer, so a candidate that cannot win does not delay those that can.

// ---- raft/src/state.rs, from the reference: State::adopt_later_term, State::become_follower

// ---- raft/src/election.rs, from the reference: State::on_request_vote, State::is_up_to_date
