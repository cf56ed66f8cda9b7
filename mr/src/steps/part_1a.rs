//! The steps of docs/1a-mapreduce.md.

use std::fmt::Debug;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use labrpc::step_test::Case;
use labrpc::{Request, Rpc, Server};

use super::*;
use crate::coordinator::{Task, take};
use crate::message::{Ask, Finished, Order};
use crate::worker::{Pairs, intermediate_name, map, publish, reduce};
use crate::{Coordinator, partition};

/// Longer than any sensible timeout for a task.
const OVERDUE: Duration = Duration::from_secs(15);

const PARTIAL_FILE: &str =
    "If a worker crashes while it writes, readers find an incomplete file under the final name.";
const NEVER_ENDS: &str = "A task is never finished, so the job never ends.";
const WASTED_WORK: &str = "Workers repeat each other's tasks, although none of them has failed.";
const EARLY_REDUCE: &str = "A reduce task that starts now misses the pairs of map task 0.";
const EARLY_END: &str = "The job is reported as done while its output is still missing.";

#[track_caller]
fn expect_success<T, E: Debug>(call: &str, result: Result<T, E>) {
    if let Err(error) = result {
        let case = Case::new(
            format!("A worker calls {call}, and nobody else touches the folder."),
            "The worker cannot finish its task, so the job may never end.",
        );
        case.fail(format!("the call fails: {error:?}"), "the call succeeds");
    }
}

#[track_caller]
fn expect_renamed(folder: &Memory, name: &str) {
    let case = Case::new(format!("A worker creates the file {name:?}."), PARTIAL_FILE);
    case.require(
        !folder.has_disturbed(name),
        "it writes or removes a file with that name",
        "only the rename in `publish` touches that name",
    );
}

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
        let case = Case::new(format!("A worker sends {} to the coordinator.", R::NAME), NEVER_ENDS);
        let Ok(Some(answer)) = self.server.answer(request) else {
            case.fail("there is no reply", "a handler from `Coordinator::serve` replies")
        };
        labgob::decode(&answer.reply).expect("a reply of the RPC's type")
    }

    #[track_caller]
    fn hand_out_maps(&self) {
        for _ in 0..2 {
            let order = self.call(Ask);
            let Order::Map { number, input, reduces, .. } = order else {
                let case =
                    Case::new("A worker asks while a map task is idle or overdue.", NEVER_ENDS);
                case.fail(format!("the order is {order:?}"), "the order is Map");
            };
            let case = Case::new(
                format!(
                    "A job has the inputs \"x\" and \"y\", and one reduce task. A worker gets map \
                     task {number}."
                ),
                "The reduce tasks may not find the pairs of every input exactly once.",
            );
            case.expect("the input", input, ["x", "y"][number]);
            case.expect("`reduces`", reduces, 1);
        }
    }

    #[track_caller]
    fn expect_order(&self, case: &Case, expected: &str, is_right: fn(&Order) -> bool) {
        let order = self.call(Ask);
        let yours = format!("the next order is {order:?}");
        case.require(is_right(&order), yours, format!("the next order is {expected}"));
    }

    #[track_caller]
    fn expect_wait(&self, case: &Case) {
        self.expect_order(case, "Wait", |order| matches!(order, Order::Wait));
    }
}

#[test]
fn step_1_a_file_gets_its_name_when_it_is_complete() {
    let folder = Memory::default();
    expect_success("`publish`", publish(&folder, "result", b"whole"));
    let case = Case::new(
        "A worker publishes the text \"whole\" as the file \"result\".",
        "The task counts as done, but its output is missing or wrong.",
    );
    case.expect("the file's text", folder.text("result"), "whole");
    expect_renamed(&folder, "result");
}

#[test]
fn step_1_two_workers_use_different_temporary_names() {
    let temporary_name = || {
        let folder = Memory::default();
        expect_success("`publish`", publish(&folder, "result", b"whole"));
        folder.disturbed.into_inner().pop()
    };
    let first = temporary_name();
    let second = thread::spawn(temporary_name).join();
    let second = second.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
    let case = Case::new(
        "Two workers, on two threads of one process, each publish the file \"result\".",
        "One worker can rename the temporary file while the other is still writing it.",
    );
    case.require(first != second, format!("both temporary names are {first:?}"), "they differ");
}

#[test]
fn step_2_each_reduce_task_gets_the_pairs_of_its_keys() {
    let text = "a b c d e f a";
    let folder = Memory::with(&[("x", text)]);
    expect_success("`map`", map(&folder, &Uses, 4, "x", 2));
    for part in 0..2 {
        let name = intermediate_name(4, part);
        let case = Case::new(
            format!(
                "Map task 4 divides the words {text:?} between two reduce tasks, by `partition`."
            ),
            "A reduce task does not get exactly the values of its keys, so the output is wrong.",
        );
        let Ok(bytes) = folder.read(&name) else {
            case.fail(format!("there is no file {name}"), "there is one file per reduce task")
        };
        expect_renamed(&folder, &name);
        let mut pairs: Pairs = labgob::decode(&bytes).expect("does not apply to this design");
        pairs.sort();
        let mut expected = Uses.map("x", text);
        expected.retain(|(key, _)| partition(key, 2) == part);
        expected.sort();
        case.expect(&format!("the sorted content of {name}"), pairs, expected);
    }
}

/// Runs two map tasks, and then each of five reduce tasks this many times.
fn output_after(runs: usize) -> Vec<String> {
    let folder = Memory::with(&[("x", "a b a"), ("y", "c a")]);
    expect_success("`map`", map(&folder, &Uses, 0, "x", 5));
    expect_success("`map`", map(&folder, &Uses, 1, "y", 5));
    let mut lines = Vec::new();
    for number in 0..5 {
        for run in 1..=runs {
            let call = format!("`reduce` for run {run} of task {number}, after both map tasks");
            expect_success(&call, reduce(&folder, &Uses, number, 2));
        }
        let name = format!("mr-out-{number}");
        expect_renamed(&folder, &name);
        lines.extend(folder.text(&name).lines().filter(|line| !line.is_empty()).map(String::from));
    }
    lines.sort();
    lines
}

#[test]
fn step_3_each_key_gets_one_line_from_all_its_values() {
    let case = Case::new(
        "File x contains \"a b a\", and file y \"c a\". The job lists the file of each use of a \
         word.",
        "The job's output differs from that of a sequential run.",
    );
    case.expect("the sorted output of all mr-out-N", output_after(1), ["a x,x,y", "b x", "c y"]);
}

#[test]
fn step_3_a_second_run_gives_the_same_output() {
    let case = Case::new(
        "Each reduce task runs twice, as it does if its first worker is slow.",
        "One slow worker changes the job's output.",
    );
    case.expect("the sorted output of all mr-out-N", output_after(2), output_after(1));
}

#[test]
fn step_4_each_idle_task_is_taken_once() {
    simulate(|| {
        let mut tasks = [Task::Idle, Task::Done, Task::Idle];
        let mut taken = [take(&mut tasks), take(&mut tasks)];
        taken.sort();
        let case = Case::new(
            "Tasks 0 and 2 are idle, and task 1 is done. `take` is called twice.",
            "An idle task has to wait, although a worker is free to run it.",
        );
        case.expect("the sorted list of results", taken, [Some(0), Some(2)]);
        let case = Case::new("Tasks 0 and 2 were just taken, and task 1 is done.", WASTED_WORK);
        case.expect("the result of `take`", take(&mut tasks), None);
    });
}

#[test]
fn step_4_an_overdue_task_is_taken_again() {
    simulate(|| {
        let mut tasks = [Task::Done, Task::Idle];
        take(&mut tasks);
        thread::sleep(Duration::from_secs(5));
        let case =
            Case::new("Task 0 is done, and task 1 has run for 5 s of its 10 s.", WASTED_WORK);
        case.expect("the result of `take`", take(&mut tasks), None);
        thread::sleep(OVERDUE);
        let case = Case::new(
            "Task 0 is done, and task 1 has run for 20 s without a report.",
            "If the task's worker has crashed, the job waits for it in vain.",
        );
        case.expect("the result of `take`", take(&mut tasks), Some(1));
        let case = Case::new(
            "A second worker has just taken the overdue task 1.",
            "Every free worker gets the same task, before the second one has had its 10 s.",
        );
        case.expect("the result of `take`", take(&mut tasks), None);
    });
}

#[test]
fn step_5_a_phase_ends_when_all_its_tasks_are_done() {
    simulate(|| {
        let job = Job::new();
        job.hand_out_maps();
        job.call(Finished::Map(1));
        job.expect_wait(&Case::new("Map task 1 is done, but task 0 still runs.", EARLY_REDUCE));
        job.call(Finished::Map(0));
        let case = Case::new(
            "Both map tasks are done, and the only reduce task is idle.",
            "No worker reduces the files of both map tasks, so the output stays incomplete.",
        );
        job.expect_order(&case, "Reduce { number: 0, maps: 2 }", |order| {
            matches!(order, Order::Reduce { number: 0, maps: 2, .. })
        });
        let case = Case::new(
            "The only reduce task has just begun, and another worker asks.",
            "A worker that exits cannot take over after a crash, and a second run wastes work.",
        );
        job.expect_wait(&case);
        let case = Case::new("The only reduce task is still running.", EARLY_END);
        case.expect("`done()`", job.coordinator.done(), false);
        thread::sleep(OVERDUE);
        let case = Case::new(
            "The only reduce task has run for 15 s without a report.",
            "If the task's worker has crashed, the job waits for it in vain.",
        );
        job.expect_order(&case, "Reduce", |order| matches!(order, Order::Reduce { .. }));
        job.call(Finished::Reduce(0));
        let case = Case::new(
            "Workers have reported both map tasks and the only reduce task.",
            "The job's processes keep running, although its output is complete.",
        );
        case.expect("`done()`", job.coordinator.done(), true);
        job.expect_order(&case, "Exit", |order| matches!(order, Order::Exit));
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
        let case =
            Case::new("Two workers have reported map task 1, but task 0 still runs.", EARLY_REDUCE);
        job.expect_wait(&case);
        job.call(Finished::Map(0));
        job.call(Ask);
        job.call(Finished::Map(0));
        let case =
            Case::new("While reduce task 0 runs, a late report of map task 0 arrives.", EARLY_END);
        case.expect("`done()`", job.coordinator.done(), false);
    });
}
