//! The checker of histories, compared with Porcupine.
//!
//! Half of the operations are appends, 5 % are puts, and the rest are gets. A history is
//! linearizable or has one stale read.
//!
//! If `HISTORIES` names a folder with a `verdicts.tsv` (file, tab, true or false), every file it
//! lists is checked as well. If a verdict differs, the benchmark ends with an error.

mod etcd;

use crate::table::{nanoseconds, row};
use course::Result;
use linear::Limits;
use linear::format::{self, FailedCas};
use linear::kv::{Action, History, Operation};
use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::process::{Command, ExitCode, Output};
use std::time::Duration;
use tempfile::TempDir;

/// Finds only the verdict, without a report, as Porcupine does.
const VERDICT_ALONE: Limits<'_> = Limits { report_steps: 0, ..Limits::DEFAULT };

/// The clients, the keys, and the operations of each client.
type Shape = [u64; 3];

const SHAPES: [Shape; 4] = [[15, 15, 700], [5, 1, 1000], [50, 10, 200], [15, 15, 13_333]];

pub fn measure() {
    let porcupine = Porcupine::build();
    for shape in SHAPES {
        for is_stale in [false, true] {
            let [clients, keys, each] = shape;
            let history = generate(shape, is_stale);
            let stale = if is_stale { ", one stale read" } else { "" };
            let ours = || {
                let check = || assert_eq!(history.check(&VERDICT_ALONE).verdict.is_ok(), !is_stale);
                nanoseconds(1, check) / 1e6
            };
            row(
                &format!("check {} operations, keys: {keys}{stale}", clients * each),
                "ms",
                ours,
                &mut [("Porcupine", &mut || {
                    porcupine.as_ref().map_err(Clone::clone)?.check(&history)
                })],
            );
        }
    }
    etcd::measure();
}

/// A program that checks the same histories with Porcupine.
struct Porcupine(TempDir);

impl Porcupine {
    /// Builds it outside the tree, because Go adds what it has downloaded to the program's files.
    fn build() -> Result<Porcupine> {
        let folder = tempfile::tempdir().map_err(|error| error.to_string())?;
        let program = include_str!("porcupine/main.go");
        fs::write(folder.path().join("main.go"), program).map_err(|error| error.to_string())?;
        let module = "github.com/anishathalye/porcupine@v1.3.0";
        for arguments in
            [&["mod", "init", "beside"][..], &["get", module], &["build", "-o", "check"]]
        {
            run(Command::new("go").args(arguments).current_dir(folder.path()))?;
        }
        Ok(Porcupine(folder))
    }

    /// Returns the milliseconds that one check takes.
    fn check(&self, history: &History) -> Result<f64> {
        let file = self.0.path().join("history");
        let mut lines = String::new();
        history.for_each(|Operation { key, action, call, returned, .. }| {
            let (kind, value) = match action {
                Action::Get(value) => ("get", value),
                Action::Put(value) => ("put", value),
                Action::Append(value) => ("append", value),
            };
            let [call, returned] =
                [Some(call), returned].map(|time| time.map_or(0, |at| at.as_nanos()));
            let _ = writeln!(lines, "{call}\t{returned}\t{kind}\t{key}\t{value}");
        });
        fs::write(&file, lines).map_err(|error| error.to_string())?;
        let output = run(Command::new(self.0.path().join("check")).arg(file))?;
        let text = String::from_utf8_lossy(&output.stdout);
        Ok(text.trim().parse().map_err(|_| text.trim().to_owned())?)
    }
}

fn run(command: &mut Command) -> Result<Output> {
    let output = command.output().map_err(|_| "Go is not installed")?;
    let error = String::from_utf8_lossy(&output.stderr);
    let last = error.lines().last().unwrap_or("failed").to_owned();
    if output.status.success() { Ok(output) } else { Err(last.into()) }
}
/// A pseudorandom number generator. The same seed always gives the same numbers.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 11) % bound
    }
}

struct Planned {
    client: u64,
    key: usize,
    call: u64,
    moment: u64,
    returned: u64,
    /// The text that the operation writes, or `None` if it reads.
    text: Option<(bool, String)>,
}

/// Plans the operations. Every client performs one after another, with almost no pause.
fn plan([clients, keys, each]: Shape, dice: &mut Dice) -> Vec<Planned> {
    let mut planned = Vec::new();
    for client in 0..clients {
        let mut time = dice.below(1000);
        for number in 0..each {
            let (before, after) = (dice.below(500), dice.below(500));
            let kind = dice.below(100);
            let text = format!("x {client} {number} y");
            planned.push(Planned {
                client,
                key: dice.below(keys) as usize,
                call: time,
                moment: time + before,
                returned: time + before + after,
                text: (kind < 55).then_some((kind < 5, text)),
            });
            time += before + after + 1 + dice.below(20);
        }
    }
    planned.sort_by_key(|planned| (planned.moment, planned.client));
    planned
}

fn generate(shape: Shape, is_stale: bool) -> History {
    let planned = plan(shape, &mut Dice(0x9E37_79B9));
    let lie_from = if is_stale { planned.len() * 2 / 3 } else { usize::MAX };
    let mut has_lied = false;
    let mut history = History::new();
    let keys = shape[1] as usize;
    let mut values = vec![String::new(); keys];
    // The last write to each key: when it returned, and the value before it.
    let mut last = vec![(0, String::new()); keys];
    for (number, planned) in planned.into_iter().enumerate() {
        let Planned { client, key, call, returned, text, .. } = planned;
        let name = key.to_string();
        let mut record = |action| {
            let [call, returned] = [call, returned].map(Duration::from_nanos);
            let returned = Some(returned);
            history.record(Operation { client, key: &name, action, call, returned });
        };
        let Some((is_put, text)) = text else {
            let is_lie = number >= lie_from && !has_lied && last[key].0 < call && last[key].0 > 0;
            record(Action::Get(if is_lie { &last[key].1 } else { &values[key] }));
            has_lied |= is_lie;
            continue;
        };
        record(if is_put { Action::Put(&text) } else { Action::Append(&text) });
        if number >= lie_from.saturating_sub(1000) {
            last[key] = (returned, values[key].clone());
        }
        if is_put {
            values[key] = text;
        } else {
            values[key] += &text;
        }
    }
    assert_eq!(has_lied, is_stale);
    history
}

pub fn check_folder(folder: &Path) -> ExitCode {
    let verdicts = fs::read_to_string(folder.join("verdicts.tsv")).unwrap();
    let (mut files, mut wrong, mut nanos) = (0, 0, 0.0);
    for line in verdicts.lines().skip(1) {
        let (file, expected) = line.split_once('\t').unwrap();
        // In these logs, a failed compare-and-set means that the comparison was false.
        let bytes = fs::read(folder.join(file)).unwrap();
        let history = format::read(&bytes, FailedCas::Compared).unwrap().history;
        let mut verdict = "";
        nanos += nanoseconds(1, || verdict = history.check(&VERDICT_ALONE).verdict.name());
        if (expected == "true") != (verdict == "ok") || verdict == "unknown" {
            println!("WRONG: {file} is {verdict}, but verdicts.tsv says {expected}");
            wrong += 1;
        }
        files += 1;
    }
    println!("{files} histories checked in {:.0} ms: {wrong} wrong verdicts", nanos / 1e6);
    if wrong == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
