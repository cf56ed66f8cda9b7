//! The steps of docs/4b-key-value-service.md. The servers are mocks, without a Raft.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use kvsrv1::{KvClerk, PutError};
use labrpc::step_test::Case;
use labrpc::{ClientEnd, Fact, Transport};
use parking_lot::Mutex;

use super::*;
use crate::message::Reply;
use crate::{Clerk, Group};

const MISSED_LEADER: &str = "A client can miss the leader's answer, although the group works.";
const FALSE_REFUSAL: &str = "A retry can return `Version` for a put that was done, so the caller \
    believes that nothing was written.";
const NEEDLESS_DOUBT: &str = "The caller of a refused put does not learn that it wrote nothing.";

/// What a server does with one call.
#[derive(Clone, Copy, Debug)]
enum Fate {
    Answered,
    WrongLeader,
    Lost,
}

/// Three servers with one state machine. The next calls have these fates, whichever server gets
/// them, and the later ones are answered.
#[derive(Default)]
struct Script {
    machine: Machine,
    fates: VecDeque<Fate>,
    /// The server of each call so far.
    called: Vec<usize>,
}

struct MockServer {
    me: usize,
    script: Arc<Mutex<Script>>,
}

impl Transport for MockServer {
    fn call(&self, _: &'static str, request: &[u8], _: Option<&Fact>) -> Option<labrpc::Answer> {
        let request = labgob::decode(request).unwrap_or_else(|error| {
            let case = Case::new("A client calls a server.", "No server can answer the client.");
            case.fail(format!("the call cannot be decoded: {error}"), "the call is a `Request`")
        });
        let mut script = self.script.lock();
        script.called.push(self.me);
        let case = Case::new(
            "At most 30 calls of a client fail, and the servers answer all others.",
            "The client hangs, although the group works.",
        );
        let is_in_bounds = script.called.len() < 100;
        case.require(is_in_bounds, "the client has made 100 calls", "it returns after an answer");
        let reply = match script.fates.pop_front().unwrap_or(Fate::Answered) {
            Fate::Answered => Reply::Applied(script.machine.apply(request)),
            Fate::WrongLeader => Reply::WrongLeader,
            Fate::Lost => return None,
        };
        Some(labrpc::Answer { reply: labgob::encode(&reply), fact: None })
    }
}

/// Returns the endpoints for three servers whose first calls have these fates, and their script.
fn servers_with(fates: &[Fate]) -> (Vec<ClientEnd>, Arc<Mutex<Script>>) {
    let script = Arc::new(Mutex::new(Script::default()));
    script.lock().fates.extend(fates);
    let end = |me| ClientEnd::over(MockServer { me, script: script.clone() });
    ((0..3).map(end).collect(), script)
}

/// Runs a test in simulated time, in which pauses cost nothing.
fn simulate(test: fn()) {
    labrpc::step_test::simulate([0], test);
}

#[test]
fn step_1_a_put_that_is_in_the_log_twice_is_done_once() {
    let mut machine = Machine::default();
    let case = Case::new(
        "An empty machine applies a get, and then a put with version 0.",
        "Clients get answers that a single server would not give.",
    );
    case.expect("the get's answer", machine.apply(get("k")), Answer::Get(None));
    case.expect("the put's answer", machine.apply(put("k", 0)), Answer::Put(Ok(())));
    let case = Case::new(
        "A put with version 0 is in the log twice, because its clerk retried. A get follows.",
        "A put that was reported as done is lost, or takes effect twice.",
    );
    let refused = Answer::Put(Err(PutError::Version));
    case.expect("the second put's answer", machine.apply(put("k", 0)), refused);
    case.expect("the get's answer", machine.apply(get("k")), found(1));
}

#[test]
fn step_2_a_round_calls_each_server_once() {
    simulate(|| {
        let (ends, script) = servers_with(&[Fate::WrongLeader, Fate::Lost, Fate::WrongLeader]);
        let answer = Group::new(ends).ask(&get("k"), &mut false);
        let case = Case::new(
            "A group has three servers, and the first three calls of `ask` fail.",
            "A shorter round can miss the leader, and a longer one keeps the caller from pausing \
             or trying another group.",
        );
        case.expect("the result", answer, None);
        let mut called = script.lock().called.clone();
        called.sort_unstable();
        case.expect("the sorted list of called servers", called, [0, 1, 2]);
    });
}

#[test]
fn step_2_a_round_begins_with_the_server_that_answered_last() {
    simulate(|| {
        let (ends, script) = servers_with(&[Fate::Lost, Fate::WrongLeader]);
        let mut group = Group::new(ends);
        let answer = group.ask(&put("k", 0), &mut false);
        let case = Case::new(
            "The first call of `ask` is lost, the second gets `WrongLeader`, and the third is \
             answered.",
            MISSED_LEADER,
        );
        case.expect("the result", answer, Some(Answer::Put(Ok(()))));
        group.ask(&get("k"), &mut false);
        let called = script.lock().called.clone();
        let case = Case::new(
            format!("Server {} has answered, and still leads. Another round begins.", called[2]),
            "Each request wastes time on followers, or on servers that are down.",
        );
        case.expect("the list of called servers", &called[3..], [called[2]]);

        script.lock().fates.extend([Fate::WrongLeader; 2]);
        let answer = group.ask(&get("k"), &mut false);
        let case = Case::new(
            "A round begins with the server that answered last. Two calls get `WrongLeader`, and \
             the third would be answered.",
            MISSED_LEADER,
        );
        case.expect("the result", answer, Some(found(1)));
    });
}

#[test]
fn step_2_a_lost_call_and_wrong_leader_both_leave_doubt() {
    simulate(|| {
        for fate in [Fate::Lost, Fate::WrongLeader] {
            let mut group = Group::new(servers_with(&[fate]).0);
            let mut doubt = false;
            group.ask(&put("k", 0), &mut doubt);
            let case = Case::new(
                format!(
                    "The first call of a put ends as {fate:?}, so it may still be applied. The \
                     next call is answered."
                ),
                FALSE_REFUSAL,
            )
            .shown_by("lesson-put-deposed-leader", "4B");
            case.expect("`is_in_doubt`", doubt, true);
            group.ask(&put("k", 0), &mut doubt);
            let case = Case::new(
                "`is_in_doubt` is set from an earlier round. The first call of the next round is \
                 answered.",
                FALSE_REFUSAL,
            );
            case.expect("`is_in_doubt`", doubt, true);
        }
    });
}

#[test]
fn step_2_there_is_no_doubt_without_a_failed_call() {
    simulate(|| {
        let mut doubt = false;
        Group::new(servers_with(&[]).0).ask(&put("k", 0), &mut doubt);
        let case = Case::new("The very first call of a put is answered.", NEEDLESS_DOUBT);
        case.expect("`is_in_doubt`", doubt, false);
        let answer = Group::new(Vec::new()).ask(&put("k", 0), &mut doubt);
        let case = Case::new(
            "`ask` gets a put for a group without servers, so it can call nobody.",
            "The caller believes that a server may have seen a put that was never sent.",
        );
        case.expect("the result", answer, None);
        case.expect("`is_in_doubt`", doubt, false);
    });
}

#[test]
fn step_3_the_clerk_pauses_and_asks_until_there_is_a_leader() {
    simulate(|| {
        let began = Instant::now();
        let answer = Clerk::new(servers_with(&[Fate::WrongLeader; 30]).0).put("k", "v", 0);
        let situation =
            "A clerk puts a missing key with version 0. For ten rounds, no server leads.";
        let case = Case::new(situation, "An election makes a put fail that could succeed.");
        case.expect("the result", answer, Ok(()));
        let paused = began.elapsed();
        let case = Case::new(situation, "Clerks flood the servers while those elect a leader.");
        case.require(
            paused >= Duration::from_millis(5),
            format!("the clerk pauses for {paused:?} in all"),
            "it pauses after each round, for at least 5ms in all",
        );
    });
}

#[test]
fn step_3_doubt_lasts_for_one_whole_request() {
    simulate(|| {
        let (ends, script) = servers_with(&[Fate::Lost; 3]);
        script.lock().machine.apply(put("k", 0));
        let mut clerk = Clerk::new(ends);
        let first = clerk.put("k", "v", 0);
        let case = Case::new(
            "All calls in the first round of a put are lost. The second round gets `Version`.",
            FALSE_REFUSAL,
        );
        case.expect("the result", first, Err(PutError::Maybe));
        let second = clerk.put("k", "v", 0);
        let case = Case::new(
            "After a put that returned `Maybe`, the same clerk puts with an old version. This \
             time, no call fails.",
            NEEDLESS_DOUBT,
        );
        case.expect("the result", second, Err(PutError::Version));
    });
}
