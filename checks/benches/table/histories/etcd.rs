//! Illegal logs like those of Jepsen's tests of etcd: five clients use one register with five
//! values. A quarter of the writes time out, and some reads are stale.
//!
//! The logs stay in `target/tmp/illegal-logs`, so that the command can be timed on them too.

use super::{Dice, VERDICT_ALONE};
use crate::table::{nanoseconds, row};
use linear::Limits;
use linear::format::{FailedCas, File};
use std::fs;
use std::path::Path;

const LOGS: u32 = 100;
const OPERATIONS: usize = 85;
const CLIENTS: u64 = 5;
const VALUES: u64 = 5;

pub fn measure() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("illegal-logs");
    fs::create_dir_all(&folder).unwrap();
    let mut dice = Dice(0x9E37_79B9);
    // The lower limit keeps the few logs that are hard to decide from delaying the benchmark.
    let quick = Limits { steps: 10_000_000, ..VERDICT_ALONE };
    let mut files = Vec::new();
    while files.len() < LOGS as usize {
        let log = generate(&mut dice);
        let file = File::read(log.as_bytes(), FailedCas::default()).unwrap();
        if file.check(&quick).verdict.violation().is_some() {
            fs::write(folder.join(format!("{:02}.log", files.len())), log).unwrap();
            files.push(file);
        }
    }
    for (what, limits) in [("verdict alone", VERDICT_ALONE), ("explained", Limits::DEFAULT)] {
        let check = || files.iter().for_each(|file| drop(file.check(&limits)));
        let ours = || nanoseconds(LOGS, check) / 1e6;
        row(&format!("check an illegal log of a register, {what}"), "ms", ours, &mut []);
    }
}

/// The last stage that a client's operation has reached.
#[derive(Clone, Copy)]
enum Stage {
    Idle,
    Called(Request),
    Executed { request: Request, outcome: &'static str },
}

#[derive(Clone, Copy)]
enum Request {
    Read(Option<u64>),
    Write(u64),
    CompareAndSet(u64, u64),
}

impl Request {
    fn event(self, process: u64, kind: &str) -> String {
        let operation = match self {
            Request::Read(None) => String::from(":read nil"),
            Request::Read(Some(value)) => format!(":read {value}"),
            Request::Write(value) => format!(":write {value}"),
            Request::CompareAndSet(from, to) => format!(":cas [{from} {to}]"),
        };
        format!("{process} :{kind} {operation}\n")
    }
}

fn generate(dice: &mut Dice) -> String {
    let mut clients: Vec<_> = (0..CLIENTS).map(|process| (process, Stage::Idle)).collect();
    let mut values = vec![None];
    let mut log = String::new();
    let mut calls = 0;
    while calls < OPERATIONS || clients.iter().any(|(_, stage)| !matches!(stage, Stage::Idle)) {
        let (process, stage) = &mut clients[dice.below(CLIENTS) as usize];
        *stage = match *stage {
            Stage::Idle if calls == OPERATIONS => Stage::Idle,
            Stage::Idle => {
                let request = match dice.below(3) {
                    0 => Request::Read(None),
                    1 => Request::Write(dice.below(VALUES)),
                    _ => Request::CompareAndSet(dice.below(VALUES), dice.below(VALUES)),
                };
                calls += 1;
                log += &request.event(*process, "invoke");
                Stage::Called(request)
            }
            Stage::Called(request) => execute(request, &mut values, dice),
            Stage::Executed { request, outcome } => {
                log += &request.event(*process, outcome);
                // Jepsen replaces a process whose operation has timed out.
                *process += if outcome == "info" { CLIENTS } else { 0 };
                Stage::Idle
            }
        };
    }
    log
}

/// Executes a request. `values` lists all values that the register has had.
fn execute(request: Request, values: &mut Vec<Option<u64>>, dice: &mut Dice) -> Stage {
    let written = match request {
        Request::Read(_) => {
            let age = if dice.below(100) < 15 { 1 + dice.below(5) as usize } else { 0 };
            let request = Request::Read(values[values.len().saturating_sub(1 + age)]);
            return Stage::Executed { request, outcome: "ok" };
        }
        Request::Write(value) => Some(value),
        Request::CompareAndSet(from, to) => (values.last() == Some(&Some(from))).then_some(to),
    };
    let times_out = dice.below(4) == 0;
    let is_lost = times_out && dice.below(2) == 0;
    if written.is_some() && !is_lost {
        values.push(written);
    }
    let outcome = match written {
        _ if times_out => "info",
        Some(_) => "ok",
        None => "fail",
    };
    Stage::Executed { request, outcome }
}
