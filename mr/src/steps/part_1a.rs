//! The steps of docs/1a-mapreduce.md.

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use labrpc::{Request, Rpc, Server};

use super::*;
use crate::coordinator::{Task, take};
use crate::message::{Ask, Finished, Order};
use crate::worker::{Pairs, intermediate_name, map, publish, reduce};
use crate::{Coordinator, partition};

/// Longer than any sensible timeout for a task.
const OVERDUE: Duration = Duration::from_secs(15);

/// A coordinator with two map tasks and one reduce task.
struct Job {
    coordinator: Coordinator,
    server: Server,
}

impl Job {
    fn new() -> Job {
        let folder = Arc::new(Memory::with(&[("x", "a"), ("y", "b")]));
        let coordinator = Coordinator::new(folder, vec!["x".into(), "y".into()], 1);
        let mut server = Server::new();
        coordinator.serve(&mut server);
        Job { coordinator, server }
    }

    fn call<R: Rpc>(&self, request: R) -> R::Reply {
        let request = Request { rpc: R::NAME.into(), bytes: labgob::encode(&request), fact: None };
        let answer = self.server.answer(request).ok().flatten().expect("a reply");
        labgob::decode(&answer.reply).expect("a reply of the RPC's type")
    }

    fn hand_out_maps(&self) {
        for _ in 0..2 {
            let order = self.call(Ask);
            let Order::Map { number, input, reduces, .. } = order else {
                panic!("a map task is idle, but the order is {order:?}");
            };
            assert_eq!(input, ["x", "y"][number], "map task N has input N");
            assert_eq!(reduces, 1, "the job has one reduce task");
        }
    }

    #[track_caller]
    fn expect_wait(&self, reason: &str) {
        let order = self.call(Ask);
        assert!(matches!(order, Order::Wait), "{reason}, so the order is Wait, not {order:?}");
    }
}

#[test]
fn step_1_a_file_gets_its_name_when_it_is_complete() {
    let folder = Memory::default();
    publish(&folder, "result", b"whole").expect("publish must succeed");
    assert_eq!(folder.text("result"), "whole");
    assert!(!folder.has_disturbed("result"), "only a rename may touch the final name");
}

#[test]
fn step_1_two_workers_use_different_temporary_names() {
    let temporary_name = || {
        let folder = Memory::default();
        publish(&folder, "result", b"whole").expect("publish must succeed");
        folder.disturbed.into_inner().pop()
    };
    let first = temporary_name();
    let second = thread::spawn(temporary_name).join().expect("publish must not panic");
    assert_ne!(first, second, "two workers with the same task would write into one file");
}

#[test]
fn step_2_each_reduce_task_gets_the_pairs_of_its_keys() {
    let text = "a b c d e f a";
    let folder = Memory::with(&[("x", text)]);
    map(&folder, &Uses, 4, "x", 2).expect("map must succeed");
    for part in 0..2 {
        let name = intermediate_name(4, part);
        let bytes = folder.read(&name).expect("map task 4 must write a file for each reduce task");
        assert!(!folder.has_disturbed(&name), "{name} must be written with publish");
        let mut pairs: Pairs = labgob::decode(&bytes).expect("does not apply to this design");
        pairs.sort();
        let mut expected = Uses.map("x", text);
        expected.retain(|(key, _)| partition(key, 2) == part);
        expected.sort();
        assert_eq!(pairs, expected, "{name} must have the pairs for which partition is {part}");
    }
}

/// Runs two map tasks, and then each of five reduce tasks this many times.
fn output_after(runs: usize) -> Vec<String> {
    let folder = Memory::with(&[("x", "a b a"), ("y", "c a")]);
    map(&folder, &Uses, 0, "x", 5).expect("map must succeed");
    map(&folder, &Uses, 1, "y", 5).expect("map must succeed");
    let mut lines = Vec::new();
    for number in 0..5 {
        for _ in 0..runs {
            reduce(&folder, &Uses, number, 2).expect("each run of a reduce task must succeed");
        }
        let name = format!("mr-out-{number}");
        assert!(!folder.has_disturbed(&name), "{name} must be written with publish");
        lines.extend(folder.text(&name).lines().filter(|line| !line.is_empty()).map(String::from));
    }
    lines.sort();
    lines
}

#[test]
fn step_3_each_key_gets_one_line_from_all_its_values() {
    assert_eq!(output_after(1), ["a x,x,y", "b x", "c y"], "these are the lines of all mr-out-N");
}

#[test]
fn step_3_a_second_run_gives_the_same_output() {
    assert_eq!(output_after(2), output_after(1), "a reduce task may run twice");
}

#[test]
fn step_4_each_idle_task_is_taken_once() {
    simulate(|| {
        let mut tasks = [Task::Idle, Task::Done, Task::Idle];
        let mut taken = [take(&mut tasks), take(&mut tasks)];
        taken.sort();
        assert_eq!(taken, [Some(0), Some(2)], "tasks 0 and 2 were idle");
        assert_eq!(take(&mut tasks), None, "all tasks are running or done");
    });
}

#[test]
fn step_4_an_overdue_task_is_taken_again() {
    simulate(|| {
        let mut tasks = [Task::Done, Task::Idle];
        take(&mut tasks);
        thread::sleep(Duration::from_secs(5));
        assert_eq!(take(&mut tasks), None, "after 5 s, the task is not overdue yet");
        thread::sleep(OVERDUE);
        assert_eq!(take(&mut tasks), Some(1), "after 20 s, the task needs another worker");
        assert_eq!(take(&mut tasks), None, "the second worker gets its own ten seconds");
    });
}

#[test]
fn step_5_a_phase_ends_when_all_its_tasks_are_done() {
    simulate(|| {
        let job = Job::new();
        job.hand_out_maps();
        job.call(Finished::Map(1));
        job.expect_wait("map task 0 is still running");
        job.call(Finished::Map(0));
        let order = job.call(Ask);
        let is_right = matches!(order, Order::Reduce { number: 0, maps: 2, .. });
        assert!(is_right, "both map tasks are done, so reduce task 0 is next, not {order:?}");
        job.expect_wait("the reduce task may still need another worker");
        assert!(!job.coordinator.done(), "the reduce task is still running");
        thread::sleep(OVERDUE);
        let order = job.call(Ask);
        let is_again = matches!(order, Order::Reduce { .. });
        assert!(is_again, "the reduce task is overdue, but the order is {order:?}");
        job.call(Finished::Reduce(0));
        assert!(job.coordinator.done(), "all tasks are done");
        let order = job.call(Ask);
        assert!(matches!(order, Order::Exit), "the job is over, but the order is {order:?}");
    });
}

#[test]
fn step_5_a_second_report_changes_nothing() {
    simulate(|| {
        let job = Job::new();
        job.hand_out_maps();
        thread::sleep(OVERDUE);
        job.hand_out_maps();
        job.call(Finished::Map(1));
        job.call(Finished::Map(1));
        job.expect_wait("two workers have reported map task 1, but task 0 is still running");
        job.call(Finished::Map(0));
        job.call(Ask);
        job.call(Finished::Map(0));
        assert!(!job.coordinator.done(), "a late report of map task 0 is not one of reduce task 0");
    });
}
