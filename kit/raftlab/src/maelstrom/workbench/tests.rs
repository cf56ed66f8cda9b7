//! The network between nodes, and histories that cannot be judged.

use super::*;

#[test]
fn what_nodes_say_to_each_other_passes_unread() {
    let mut nodes = NodeProcesses::default();
    let (input, output) = nodes.start(Command::new("cat")).unwrap();
    let bench = Workbench::new([("n1".to_owned(), Mutex::new(input))].into());
    let line = r#"{"src": "n0", "dest": "n1", "body": {"votes": [1, 2], "type": 7}}"#;
    bench.route_message(line).unwrap();
    let mut read = String::new();
    BufReader::new(output).read_line(&mut read).unwrap();
    assert_eq!(read.trim_end(), line);
    assert!(bench.route_message("hello").is_err());
}

#[test]
fn a_run_without_answers_is_not_linearizable() {
    let outcome = TestOutcome { history: History::default(), unanswered: 0, verdict: Verdict::Ok };
    assert!(outcome.require_linearizable().unwrap_err().starts_with("no client got an answer"));
}

#[test]
fn a_call_follows_the_previous_return_even_if_the_clock_stands_still() {
    // No time elapses until a moment in the future.
    let began = Instant::now() + Duration::from_secs(1_000_000);
    let bench = Workbench { began, ..Workbench::new(BTreeMap::new()) };
    assert_eq!([bench.next_timestamp(), bench.next_timestamp()], [0, 1].map(Duration::from_nanos));
}
