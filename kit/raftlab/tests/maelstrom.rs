//! Runs nodes of the workload lin-kv over Maelstrom's protocol, through partitions.

#![forbid(unsafe_code)]

use labrt::time::Duration;
use labrt::world::{self, Options};
use linear::Verdict;
use raftlab::maelstrom::workbench::{TestOptions, TestOutcome, run};
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

/// Runs the workbench in a world, whose seed fixes the partitions and the clients' operations.
fn outcome(seconds: u64, isolate_nodes: bool) -> TestOutcome {
    let program = env!("CARGO_BIN_EXE_raftlab-maelstrom").into();
    let duration = Duration::from_secs(seconds);
    let test =
        TestOptions { program, nodes: 3, duration, requests_per_second: 300.0, isolate_nodes };
    let options = Options { name: "workbench".into(), seed: 1, time_limit: Duration::MAX };
    world::run(options, move || run(&test)).expect("no thread fails").expect("the nodes start")
}

#[test]
fn what_clients_see_is_linearizable() {
    let TestOutcome { history, unanswered, verdict } = outcome(8, false);
    assert!(matches!(verdict, Verdict::Ok), "{verdict:?}");
    let answered = history.operations.len() - unanswered;
    assert!(answered > 200, "only {answered} operations were answered");
}

#[test]
fn nodes_that_do_not_know_each_other_are_found_out() {
    let verdict = outcome(2, true).verdict;
    assert!(matches!(verdict, Verdict::Illegal(_)), "{verdict:?}");
}

#[test]
fn a_message_before_init_is_dropped() {
    let mut node = Command::new(env!("CARGO_BIN_EXE_raftlab-maelstrom"));
    node.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut node = node.spawn().unwrap();
    let early =
        r#"{"src": "n1", "dest": "n0", "body": {"type": "raftlab", "rpc": "", "data": []}}"#;
    let init = r#"{"src": "c0", "dest": "n0", "body":
        {"type": "init", "msg_id": 1, "node_id": "n0", "node_ids": ["n0"]}}"#;
    let mut input = node.stdin.take().unwrap();
    writeln!(input, "{early}\n{}", init.replace('\n', "")).unwrap();
    let mut answer = String::new();
    BufReader::new(node.stdout.take().unwrap()).read_line(&mut answer).unwrap();
    assert!(answer.contains("init_ok"), "{answer}");
    drop(input);
    assert!(node.wait().unwrap().success());
}
