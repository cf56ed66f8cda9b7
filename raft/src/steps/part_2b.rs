//! The steps of docs/2b-log-replication.md.

use std::sync::Arc;

use labrpc::Network;
use labrpc::step_test::simulate;
use labrpc::view::View;

use super::network::{ELECTION, skip_if_a_thread_commits, start_command, start_server};
use super::*;
use crate::message::{ApplyMsg, Conflict};

const DIVERGES: &str = "Servers can apply different commands at the same index.";
const DROPS_ENTRIES: &str = "A late request deletes entries that the leader has already counted, \
    so a committed command can vanish.";
const LAGS: &str = "The follower does not catch up, and nothing commits while the majority depends \
    on it.";
const COMMITS_EARLY: &str =
    "A command is applied before a majority has it, so the next leader can overwrite it.";
const NOT_APPLIED: &str = "The follower's service does not get the committed commands.";

/// The log of the leader in figure 7, and those of its followers.
const FIGURE_7: &[u64] = &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
const FIGURE_7_FOLLOWERS: [&[u64]; 6] = [
    &[1, 1, 1, 4, 4, 5, 5, 6, 6],
    &[1, 1, 1, 4],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    &[1, 1, 1, 4, 4, 4, 4],
    &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
];

/// Returns S0 as the leader of `term`, with entries of these terms and one new command.
fn leader_with_command(term: u64, terms: &[u64]) -> State {
    let mut leader = elected(follower_with(0, term - 1, terms));
    let case = Case::new(
        format!("S0 leads term {term}, and gets a command."),
        "The cluster executes no commands.",
    );
    case.require(leader.propose("new".into()).is_some(), "`propose` returns `None`", "S0 takes it");
    leader
}

#[test]
fn step_1_appended_entries_are_found_by_index() {
    let mut log = Log::new();
    let situation = "Two entries, of terms 1 and 3, are appended to a log that has only its \
        sentinel at index 0.";
    let case = Case::new(
        situation,
        "A service waits for its command at one index, and gets another command.",
    );
    case.expect("the first index", log.append(entry(1, 1)), Index(1));
    case.expect("the second index", log.append(entry(2, 3)), Index(2));
    case.expect("entry 1", without_panic(situation, || log.entry(Index(1))), &entry(1, 1));
    case.expect("entry 2", without_panic(situation, || log.entry(Index(2))), &entry(2, 3));
}

#[test]
fn step_1_a_merge_replaces_only_from_the_first_difference() {
    for (before, after) in [
        (&[1][..], &[1, 1, 3][..]),
        (&[1, 1], &[1, 1, 3]),
        (&[1, 1, 3], &[1, 1, 3]),
        (&[1, 1, 3, 3], &[1, 1, 3, 3]),
        (&[1, 1, 2, 2], &[1, 1, 3]),
        (&[1, 2, 2, 2], &[1, 1, 3]),
    ] {
        let mut log = log_of(before);
        let situation = format!(
            "A log has entries of the terms {before:?}. `merge` gets entries of the terms [1, 3], \
             which follow index 1."
        );
        without_panic(&situation, || log.merge(Index(1), entries(1, &[1, 3])));
        let merged = terms_of(&log);
        let case = if before == after && merged.len() < before.len() {
            Case::new(situation, DROPS_ENTRIES).shown_by("paper-late-request", "2B")
        } else {
            Case::new(
                situation,
                "The follower's log differs from the leader's, so the two can apply different \
                 commands.",
            )
        };
        case.expect("the list of terms", merged, after);
    }
}

#[test]
fn step_2_only_a_leader_takes_commands() {
    let mut state = follower_with(0, 1, &[1]);
    let case = Case::new(
        "A follower whose log ends at index 1 gets a command.",
        "The leader can put another command at the same index and term, and no server notices the \
         difference.",
    );
    case.expect("the result of `propose`", state.propose("a".into()), None);
    case.expect("the last index", state.log.last(), Index(1));
    let mut leader = elected(state);
    let place = leader.propose("b".into());
    let situation = "The leader of term 2, whose log ends at index 1, gets the command `b`.";
    let case = Case::new(situation, "The service cannot tell whether its command was committed.");
    case.expect("the result of `propose`", place, Some((Index(2), Term(2))));
    let expected = Entry { term: Term(2), command: "b".into() };
    let case = Case::new(situation, DIVERGES);
    case.expect("entry 2", without_panic(situation, || leader.log.entry(Index(2))), &expected);
}

#[test]
fn step_2_a_leader_that_was_killed_takes_no_commands() {
    let mut state = win_election(follower(0, 1));
    let last = state.log.last();
    state.kill(Instant::now());
    let case = Case::new(
        "A leader is killed, and then gets a command.",
        "The service waits for a command that this server will never replicate.",
    );
    case.expect("the result of `propose`", state.propose("a".into()), None);
    case.expect("the last index", state.log.last(), last);
}

#[test]
fn step_3_a_leader_resets_the_timer_even_if_its_entries_are_refused() {
    let mut state = follower_with(0, 2, &[1]);
    let now = Instant::now();
    state.election_deadline = now;
    receive(&mut state, 2, (5, 2), &[], 0);
    let case = Case::new(
        "A follower gets an AppendEntries from its leader, but lacks the previous entry.",
        "The follower can time out while its log is being repaired, and depose its leader.",
    );
    case.require(state.election_deadline > now, "the deadline stays", "the timer is reset");
}

#[test]
fn step_3_entries_are_appended_only_after_a_matching_entry() {
    let mut state = follower_with(0, 2, &[1, 1]);
    for previous in [(3, 1), (2, 2)] {
        let outcome = receive(&mut state, 2, previous, &[2], 0);
        let case = Case::new(
            format!(
                "A follower's log has the terms [1, 1]. A request's previous entry is (index, \
                 term) = {previous:?}, which the log lacks."
            ),
            "The leader does not repair this log, so the two servers can apply different commands.",
        );
        case.require(
            matches!(outcome, AppendOutcome::Conflict(_)),
            format!("{outcome:?}"),
            "Conflict",
        );
    }
    let outcome = receive(&mut state, 2, (1, 1), &[1, 2, 2], 0);
    let situation = "A follower's log has the terms [1, 1]. It gets entries of the terms [1, 2, 2] \
        after entry 1, which matches.";
    let case = Case::new(situation, LAGS);
    case.expect("the outcome", outcome, AppendOutcome::Matched);
    let case = Case::new(
        situation,
        "The leader counts entries that the follower lacks, so a committed command can vanish.",
    );
    case.expect("the list of terms", terms_of(&state.log), [1, 1, 2, 2]);
}

#[test]
fn step_3_a_late_message_drops_nothing() {
    let mut state = follower_with(0, 2, &[1, 2, 2]);
    for (previous, terms) in [((0, 0), &[1][..]), ((1, 1), &[2]), ((0, 0), &[])] {
        let outcome = receive(&mut state, 2, previous, terms, 0);
        let situation = format!(
            "A follower's log has the terms [1, 2, 2]. A late request brings entries of the terms \
             {terms:?}, after the entry (index, term) = {previous:?}."
        );
        let case = Case::new(
            &situation,
            "The leader backs up, and resends entries that the follower already has.",
        );
        case.expect("the outcome", outcome, AppendOutcome::Matched);
        let kept = terms_of(&state.log);
        let case = if kept.len() < 3 {
            Case::new(situation, DROPS_ENTRIES).shown_by("paper-late-request", "2B")
        } else {
            Case::new(situation, DIVERGES)
        };
        case.expect("the list of terms", kept, [1, 2, 2]);
    }
}

/// Ends the test if a leader sends no commit index beyond the peer's `matchIndex`, as etcd's does.
fn skip_if_the_leader_limits_the_commit_index() {
    let mut leader = elected(follower_with(0, 1, &[1, 1]));
    leader.commit_index = Index(2);
    let outbound = await_message(&mut leader, ServerId(1), &mut Instant::now());
    let sent = first_request_in(&outbound).leader_commit;
    assert!(sent == Index(2), "does not apply to this design: the leader limits leaderCommit");
}

#[test]
fn step_3_a_follower_commits_only_what_the_message_confirms() {
    let mut state = follower_with(0, 2, &[1, 1, 1, 1]);
    receive(&mut state, 2, (2, 1), &[], 4);
    if state.commit_index > Index(2) {
        skip_if_the_leader_limits_the_commit_index();
    }
    let early = "The entries after index 2 may differ from the leader's, so the follower can apply \
        commands that were never committed.";
    let case = Case::new(
        "A follower has four entries. A heartbeat confirms them up to index 2, and its \
         leaderCommit is 4.",
        if state.commit_index > Index(2) { early } else { NOT_APPLIED },
    );
    case.expect("the commit index", state.commit_index, Index(2));
}

#[test]
fn step_3_a_follower_commits_what_the_leader_has_committed() {
    let mut state = follower_with(0, 2, &[1, 1]);
    receive(&mut state, 2, (2, 1), &[1, 1], 3);
    receive(&mut state, 2, (4, 1), &[], 3);
    let case = Case::new(
        "A follower's log matches the leader's up to index 4, and leaderCommit is 3.",
        if state.commit_index > Index(3) { COMMITS_EARLY } else { NOT_APPLIED },
    );
    case.expect("the commit index", state.commit_index, Index(3));
    for commit in [1, 3] {
        receive(&mut state, 2, (1, 1), &[], commit);
        let index = state.commit_index;
        let case = Case::new(
            format!(
                "A follower has committed index 3. A late heartbeat confirms its log up to index \
                 1, with leaderCommit {commit}."
            ),
            "Commands that the service may already have applied count as uncommitted again.",
        );
        case.require(index >= Index(3), format!("the commit index is {index}"), "it stays at 3");
    }
}

#[test]
fn step_4_a_message_continues_the_leaders_log() {
    let mut leader = leader_with_command(2, &[1]);
    let outbound = await_message(&mut leader, ServerId(1), &mut Instant::now());
    let request = first_request_in(&outbound);
    let previous = request.previous_index;
    let situation = "A new leader has entry 1 of term 1, and appends a command at index 2. It \
        prepares its first request to S1.";
    let case = Case::new(
        situation,
        "S1 cannot have entry 2 yet, so it must refuse, and the command is delayed.",
    );
    case.require(previous < Index(2), format!("the previous index is {previous}"), "0 or 1");
    let term = request.previous_term;
    let case = Case::new(
        situation,
        "A follower refuses although its log matches, or accepts although its log differs.",
    );
    case.require(
        leader.log.has(previous, term),
        format!("the previous entry has index {previous} and term {term}"),
        "the term that the leader's log has at that index",
    );
    let case = Case::new(situation, DIVERGES);
    for (entry, index) in request.entries.iter().zip(previous.0 + 1..) {
        let ours = without_panic(situation, || leader.log.entry(Index(index)));
        case.expect(&format!("the request's entry for index {index}"), entry, ours);
    }
}

#[test]
fn step_4_a_follower_receives_a_new_command() {
    let mut peer = follower_with(1, 2, &[1]);
    exchange(&mut leader_with_command(2, &[1]), &mut peer, 3);
    let case = Case::new(
        "The leader's log has the terms [1, 2], and S1's has [1]. S1 gets three requests.",
        LAGS,
    );
    case.expect("S1's list of terms", terms_of(&peer.log), [1, 2]);
}

#[test]
fn step_4_a_leader_waits_after_it_has_sent_its_entries() {
    // A few more messages are fine. But the replicator asks again until `next_message` waits.
    let waits = |mut leader: State| {
        let mut now = Instant::now();
        await_message(&mut leader, ServerId(1), &mut now);
        (0..100).any(|_| !matches!(leader.next_message(ServerId(1), now), Decision::Act(_)))
    };
    let idle = elected(follower(0, 1));
    assert!(waits(idle), "does not apply to this design: the caller decides when to send");
    let case = Case::new(
        "A leader has sent a new entry to S1. No reply has arrived, and no time has passed.",
        "Each message starts a thread, so the leader floods the network and can run out of memory.",
    );
    case.require(
        waits(leader_with_command(2, &[])),
        "`next_message` returns 100 more messages",
        "it remembers what it has sent, and waits for the reply or the next heartbeat",
    );
}

#[test]
fn step_5_the_followers_of_figure_7_get_the_leaders_log() {
    for terms in FIGURE_7_FOLLOWERS {
        let mut leader = leader_with_command(8, FIGURE_7);
        let mut peer = follower_with(1, 7, terms);
        exchange(&mut leader, &mut peer, 30);
        let expected = terms_of(&leader.log);
        let case = Case::new(
            format!(
                "S1's log has the terms {terms:?} (figure 7). It replies to 30 requests from the \
                 leader of term 8."
            ),
            LAGS,
        );
        case.expect("S1's list of terms", terms_of(&peer.log), expected);
    }
}

#[test]
fn step_5_entries_that_a_follower_has_confirmed_are_not_sent_again() {
    let mut leader = leader_with_command(2, &[]);
    exchange(&mut leader, &mut follower(1, 2), 3);
    leader.propose("next".into());
    let mut now = Instant::now();
    let messages = (0..5).map(|_| await_message(&mut leader, ServerId(1), &mut now));
    let mut requests = messages.filter_map(|outbound| append_entries_in(&outbound));
    let request = requests.find(|request| !request.entries.is_empty());
    let situation = "S1 has confirmed entry 1. The leader appends entry 2, and sends to S1.";
    let Some(request) = request else {
        Case::new(situation, LAGS).fail("five requests without entries", "a request with entry 2")
    };
    let previous = request.previous_index;
    let waste = "The leader resends confirmed entries, so its requests grow with the log.";
    let case = Case::new(situation, if previous < Index(1) { waste } else { LAGS });
    case.expect("the previous index", previous, Index(1));
}

#[test]
fn step_5_entries_that_get_no_reply_are_sent_again() {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let lost = await_message(&mut leader, ServerId(1), &mut now);
    leader.on_append_reply(ServerId(1), &lost.sent, None, now);
    let mut peer = follower(1, 2);
    exchange(&mut leader, &mut peer, 5);
    let case = Case::new(
        "A leader has one entry, of term 2. Its first request to S1 is lost, and the next five \
         arrive.",
        LAGS,
    );
    case.expect("S1's list of terms", terms_of(&peer.log), [2]);
}

const SHORTER_LOG: &str =
    "A leader sends a request to S1, and then appends entry 2. S1's reply to that request arrives.";

/// Returns the leader of [`SHORTER_LOG`].
fn after_a_reply_to_a_shorter_log() -> State {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let first = await_message(&mut leader, ServerId(1), &mut now);
    let request = first_request_in(&first);
    let reply = follower(1, 2).on_append_entries(request, now);
    leader.propose("later".into());
    leader.on_append_reply(ServerId(1), &first.sent, Some(reply), now);
    leader
}

const EARLIER_TERM: &str = "S0 sent entry 1 in term 2. It now leads term 4, with another entry at \
    index 1. S1's reply from term 2 arrives.";

/// Returns the leader of [`EARLIER_TERM`].
fn after_a_reply_from_an_earlier_term() -> State {
    let mut leader = leader_with_command(2, &[]);
    let mut now = Instant::now();
    let old = await_message(&mut leader, ServerId(1), &mut now);
    let request = first_request_in(&old);
    let reply = follower(1, 2).on_append_entries(request, now);
    leader.adopt_later_term(Term(3), now);
    leader.log = Log::new();
    let mut leader = elected(leader);
    leader.propose("other".into());
    leader.on_append_reply(ServerId(1), &old.sent, Some(reply), now);
    leader
}

/// Lets these tests compile without `State::view`. Rust prefers a type's own function.
#[allow(dead_code, reason = "the given state has its own `view`")]
trait WithoutView {
    fn view(&self) -> View {
        View::default()
    }
}

impl WithoutView for State {}

/// Returns S1's `matchIndex`, or ends the test if the view does not show it. Step 6 then finds the
/// same mistakes through the commit index.
fn match_index(leader: &State) -> u64 {
    let shown = |state: &State| state.view().match_index.into_iter().find(|(peer, _)| *peer == 1);
    let is_shown = shown(&leader_with_command(2, &[1])) == Some((1, 0));
    let found = shown(leader).filter(|_| is_shown);
    found.expect("does not apply to this design: the view has no matchIndex").1
}

#[test]
fn step_5_a_match_raises_the_match_index() {
    let mut leader = leader_with_command(2, &[]);
    exchange(&mut leader, &mut follower(1, 2), 3);
    let case = Case::new(
        "A leader has one entry. S1 accepts it, and replies to three requests.",
        "The leader cannot tell that a majority has an entry, so it commits nothing.",
    );
    case.expect("S1's `matchIndex` in the view", match_index(&leader), 1);
}

#[test]
fn step_5_a_reply_confirms_only_the_entries_of_its_request() {
    let matched = match_index(&after_a_reply_to_a_shorter_log());
    Case::new(SHORTER_LOG, COMMITS_EARLY).require(
        matched < 2,
        format!("S1's `matchIndex` in the view is {matched}"),
        "at most 1, because S1 has not received entry 2",
    );
}

#[test]
fn step_5_a_reply_from_an_earlier_term_confirms_nothing() {
    let matched = match_index(&after_a_reply_from_an_earlier_term());
    Case::new(EARLIER_TERM, COMMITS_EARLY).expect("S1's `matchIndex` in the view", matched, 0);
}

#[test]
fn step_6_an_entry_is_committed_when_a_majority_has_it() {
    skip_if_a_thread_commits();
    for servers in 2..=7 {
        let mut leader = elected(State::new(ServerId(0), servers, Instant::now()));
        leader.propose("new".into());
        for peer in 1..=servers / 2 {
            let case = Case::new(
                format!("Entry 1 is on {peer} of {servers} servers, including the leader."),
                COMMITS_EARLY,
            );
            case.expect("the commit index", leader.commit_index, Index(0));
            exchange(&mut leader, &mut State::new(ServerId(peer), servers, Instant::now()), 3);
        }
        let copies = servers / 2 + 1;
        let case = Case::new(
            format!(
                "Entry 1, of the leader's term, is on {copies} of {servers} servers, including the \
                 leader."
            ),
            "Clients get no answer, although a majority has their commands.",
        );
        case.expect("the commit index", leader.commit_index, Index(1));
    }
}

#[test]
fn step_6_an_entry_of_an_earlier_term_is_committed_only_with_a_new_one() {
    skip_if_a_thread_commits();
    let mut leader = elected(follower_with(0, 3, &[1, 2]));
    let mut peer = follower_with(1, 3, &[1]);
    exchange(&mut leader, &mut peer, 6);
    let case = Case::new(
        "S0 of three leads term 4. Its log has the terms [1, 2], and it copies that log to S1.",
        "A server with an entry of term 3 can still be elected, and overwrite an entry that S0 has \
         applied (figure 8).",
    )
    .shown_by("paper-figure-8", "2B");
    case.expect("the commit index", leader.commit_index, Index(0));
    leader.propose("new".into());
    exchange(&mut leader, &mut peer, 4);
    let situation = "S0 of three leads term 4. Its log has the terms [1, 2, 4], and S1 replies to \
        four more requests.";
    let case =
        Case::new(situation, "Entries of earlier terms block the log, and clients get no answer.");
    case.expect("S0's commit index", leader.commit_index, Index(3));
    let case = Case::new(situation, NOT_APPLIED);
    case.expect("S1's commit index", peer.commit_index, Index(3));
}

#[test]
fn step_6_a_reply_acknowledges_only_the_entries_of_its_request() {
    let leader = after_a_reply_to_a_shorter_log();
    let case = Case::new(SHORTER_LOG, COMMITS_EARLY);
    case.require(
        leader.commit_index < Index(2),
        "entry 2 is committed",
        "entry 2 is not committed, because S1 has not received it",
    );
}

#[test]
fn step_6_a_reply_to_a_message_of_an_earlier_term_is_ignored() {
    let leader = after_a_reply_from_an_earlier_term();
    let case = Case::new(EARLIER_TERM, COMMITS_EARLY);
    case.expect("the commit index", leader.commit_index, Index(0));
}

#[test]
fn step_7_committed_commands_are_applied_in_order_and_once() {
    let mut state = follower_with(0, 2, &[1, 1, 1]);
    receive(&mut state, 2, (3, 1), &[], 2);
    for (call, expected) in [(1, Some(1)), (2, Some(2)), (3, None)] {
        let situation = format!(
            "Entries 1 and 2 of three are committed. This is call {call} of `next_to_apply`."
        );
        let applied = match without_panic(&situation, || state.next_to_apply()) {
            Decision::Act(ApplyMsg::Command { index, command, .. }) => Some((index, command)),
            _ => None,
        };
        let expected = expected.map(|index| (Index(index), entry(index, 1).command));
        let case = Case::new(
            situation,
            "A service that misses or repeats a command, or gets an uncommitted one, ends up in \
             the wrong state.",
        );
        case.expect("the (index, command)", applied, expected);
    }
}

#[test]
fn step_7_each_service_receives_a_command() {
    simulate(0..3, || {
        let network = Network::new();
        let servers = [0, 1].map(|me| start_server(&network, me, 2, Arc::default()));
        start_command(&[&servers[0].0, &servers[1].0], "x");
        for (_, applied) in &servers {
            let message = applied.recv_timeout(ELECTION);
            let case = Case::new(
                "The leader of two servers takes a command, and each service waits 5 s for it.",
                "Commands are never executed, so clients get no answer.",
            );
            case.require(
                matches!(message, Ok(ApplyMsg::Command { .. })),
                format!("a service gets {message:?}"),
                "the command: start the applier, and `wake` it",
            );
        }
    });
}

#[test]
fn step_8_a_conflict_says_where_the_followers_term_begins_or_its_log_ends() {
    for (previous, term, first) in [((4, 4), Some(Term(2)), 2), ((9, 4), None, 6)] {
        let outcome = receive(&mut follower_with(0, 5, &[1, 2, 2, 2, 3]), 5, previous, &[4], 0);
        let situation = format!(
            "A follower's log has the terms [1, 2, 2, 2, 3]. A request's previous entry is (index, \
             term) = {previous:?}, which the log lacks."
        );
        let AppendOutcome::Conflict(Conflict { term: named, first_index, .. }) = outcome else {
            Case::new(situation, DIVERGES).fail(format!("{outcome:?}"), "Conflict")
        };
        let case = Case::new(
            situation,
            "The leader backs up to the wrong index, so a repair takes more requests, or larger \
             ones.",
        );
        case.expect("the conflict's `term`", named, term);
        case.expect("the conflict's `first_index`", first_index, Index(first));
    }
}

#[test]
fn step_8_a_leader_goes_back_a_whole_term_at_a_time() {
    let ours = [[1].as_slice(), &[4; 50]].concat();
    let theirs = [[1].as_slice(), &[2; 30], &[3; 30]].concat();
    let mut leader = leader_with_command(5, &ours);
    let mut peer = follower_with(1, 4, &theirs);
    exchange(&mut leader, &mut peer, 8);
    let case = Case::new(
        "After entry 1, the leader has 50 entries of term 4. S1 has 30 of term 2 and 30 of term 3, \
         and replies to eight requests.",
        "Unless each refusal skips a whole term, a long repair can hold up commits for seconds.",
    );
    case.expect("the term of S1's entry 2", peer.log.term_at(Index(2)), Some(Term(4)));
}
