//! Runs the cases in the text files in `cases`. Each case has a title, its own folder, and indented
//! steps:
//!
//! | step                          | meaning                                                      |
//! |-------------------------------|--------------------------------------------------------------|
//! | `with the reference`          | give the runner the real solution instead of empty crates    |
//! | `with its own tree`           | give it empty crates in `tree`, which the case may change    |
//! | `$ MODE=sim lab test 2A`      | run this command line, with these settings                   |
//! | `& MODE=sim lab test 2A`      | start it in the background                                   |
//! | `awaits PATH`                 | wait until this folder exists, or this file has a whole line |
//! | `prints X`                    | wait until the started command prints another line with X    |
//! | `signals INT`                 | send this signal to the started command, and wait for it     |
//! | `ended PATH`                  | wait until the process with the id in this file has ended    |
//! | `exits 1`                     | check the exit code                                          |
//! | `says X`, `complains X`       | standard output or standard error contains X                 |
//! | `ends X`                      | the last line of standard output begins with X               |
//! | `omits X`, `repeats 3 X`      | standard output contains X never, or three times             |
//! | `test 9Z => X`                | this prints only an error that contains X, and exits with 64 |
//! | `folder PATH A B`             | the folder contains exactly these names                      |
//! | `entries PATH 3`              | the folder contains this number of names                     |
//! | `file PATH X`, `has PATH X`   | the file is X, or contains X                                 |
//! | `lines PATH 3 9`              | the file has from 3 to 9 lines                               |
//! | `json PATH {"tests":[{}]}`    | the file has these fields; `null` is a missing field         |
//! | `write PATH X`                | write X to this file                                         |
//! | `record PATH TEST 7 KIT CPU`  | write a record of a failed seed; the last two are optional   |
//! | `edit PATH OTHER A -> B`      | write the file OTHER to PATH, with B instead of each A       |
//! | `keep PATH OTHER 2 9`         | write the first line of OTHER, and its events 2 to 9         |
//! | `given PATH FILE`             | link to a file or folder in `kit/lab/tests`                  |
//! | `stored PATH COMMIT/FILE`     | copy a file or folder out of an archive in `tests/stored`    |
//!
//! In X, `\n` is a line break, `\e` the escape character, and `\s` a space at the end. A line that
//! begins with `| ` continues the step above it, on a new line. In a command line, `''` is an empty
//! argument.

use crate::bench::{
    Bench, COMMITS, OWN_TREE, Ran, await_file, await_gone, await_that, names_in, signal, small_tree,
};
use course::{RELEASE, RecordFile, RecordHeader, RecordedOutcome, Run, RunVerdict, TestRequest};
use serde_json::Value;
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command};

#[test]
fn on_real_threads() {
    check(include_str!("cases/real.txt"));
}

#[test]
fn on_a_busy_machine() {
    check(include_str!("cases/busy.txt"));
}

#[test]
fn arguments() {
    check(include_str!("cases/arguments.txt"));
}

#[test]
fn simulated() {
    check(include_str!("cases/simulated.txt"));
}

#[test]
fn repeated_and_made_smaller() {
    check(include_str!("cases/replay.txt"));
}

#[test]
fn recorded() {
    check(include_str!("cases/records.txt"));
}

#[test]
fn under_stress() {
    check(include_str!("cases/stress.txt"));
}

#[test]
fn learners_loop() {
    check(include_str!("cases/loop.txt"));
}

#[test]
fn hunted() {
    check(include_str!("cases/hunt.txt"));
}

#[test]
fn second_look() {
    check(include_str!("cases/second-look.txt"));
}

#[test]
fn what_a_solution_must_provide_and_avoid() {
    check(include_str!("cases/demands.txt"));
}

#[test]
fn interrupted() {
    check(include_str!("cases/interrupted.txt"));
}

#[test]
fn files() {
    check(include_str!("cases/files.txt"));
}

#[test]
fn files_of_earlier_releases() {
    for commit in COMMITS {
        check(&include_str!("cases/stored.txt").replace("{COMMIT}", commit));
    }
    check(include_str!("cases/stored-2026.3.txt"));
    check(include_str!("cases/stored-2026.5.txt"));
    check(include_str!("cases/stored-2026.6.txt"));
    check(include_str!("cases/stored-2026.7.txt"));
    check(include_str!("cases/stored-2026.8.txt"));
    check(include_str!("cases/stored-2026.9.txt"));
    check(include_str!("cases/stored-2027.1.txt"));
}

#[test]
fn verdicts_of_stored_events() {
    check(include_str!("cases/stored-events.txt"));
}

#[test]
fn reports() {
    check(include_str!("cases/report.txt"));
}

#[test]
fn mistakes() {
    check(include_str!("cases/mistakes.txt"));
}

/// Runs every case in a text, then lists all steps that failed.
fn check(cases: &str) {
    let cases = cases.replace("{VERSION}", RELEASE).replace("\n  | ", "\\n");
    let cases = cases.replace("\\e", "\x1b");
    let mut title = "";
    let mut bench = Bench { directory: PathBuf::new(), has_reference: false };
    let (mut started, mut ran) = (None, Ran::default());
    let mut wrong = String::new();
    for line in cases.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let Some(step) = line.strip_prefix("  ") else {
            title = line;
            bench = Bench::new(&title.replace(|it: char| !it.is_alphanumeric(), "-"));
            continue;
        };
        let holds = if step == "with the reference" {
            bench.has_reference = true;
            true
        } else if step == "with its own tree" {
            small_tree(bench.file(OWN_TREE)).exists()
        } else if let Some(line) = step.strip_prefix("$ ") {
            ran = run(&bench, line);
            true
        } else if let Some(line) = step.strip_prefix("& ") {
            started = Some(Started::new(command(&bench, line)));
            true
        } else if let Some(words) = step.strip_prefix("prints ") {
            started.as_mut().expect("a command was started").prints(&text(words))
        } else if let Some(name) = step.strip_prefix("signals ") {
            ran = started.take().expect("a command was started").end_by(name);
            true
        } else if let Some((line, complaint)) = step.split_once("=> ") {
            ran = run(&bench, line);
            ran.code == Some(64) && ran.stdout.is_empty() && ran.stderr.contains(&text(complaint))
        } else {
            holds_of(step, &ran, &bench)
        };
        if !holds {
            wrong += &format!("{title}: {step}\n{}{}\n", ran.stdout, ran.stderr);
        }
    }
    assert!(wrong.is_empty(), "\n{wrong}");
}

/// A command that runs in the background.
struct Started {
    child: Child,
    stdout: BufReader<ChildStdout>,
    /// The part of the standard output that was read so far.
    printed: String,
}

impl Started {
    fn new(mut command: Command) -> Started {
        let mut child = command.spawn().expect("the runner starts");
        let stdout = BufReader::new(child.stdout.take().expect("standard output is piped"));
        Started { child, stdout, printed: String::new() }
    }

    /// Reads up to the next line that contains `words`. Returns false if the output ends first.
    fn prints(&mut self, words: &str) -> bool {
        loop {
            let start = self.printed.len();
            let read = self.stdout.read_line(&mut self.printed).expect("the runner prints text");
            if read == 0 || self.printed[start..].contains(words) {
                return read > 0;
            }
        }
    }

    /// Sends the signal with this name, and waits for the end of the command.
    fn end_by(mut self, name: &str) -> Ran {
        signal(&self.child, &format!("-{name}"));
        self.stdout.read_to_string(&mut self.printed).expect("the runner prints text");
        let ended = Ran::from(self.child.wait_with_output().expect("the runner ends"));
        Ran { stdout: self.printed, ..ended }
    }
}

fn run(bench: &Bench, line: &str) -> Ran {
    Ran::from(command(bench, line).output().expect("the runner starts"))
}

/// Returns the command for a line: settings, perhaps `lab`, and its arguments.
fn command(bench: &Bench, line: &str) -> Command {
    let words: Vec<&str> = line.split_whitespace().map(|word| word.trim_matches('\'')).collect();
    let settings = words.iter().take_while(|word| word.starts_with(char::is_uppercase));
    let settings: Vec<(&str, &str)> = settings.filter_map(|word| word.split_once('=')).collect();
    let arguments = &words[settings.len()..];
    bench.lab(arguments.strip_prefix(&["lab"]).unwrap_or(arguments), &settings)
}

fn text(written: &str) -> String {
    written.replace("\\n", "\n").replace("\\s", " ")
}

fn record_of(words: &str) -> Vec<u8> {
    let words: Vec<&str> = words.split(' ').collect();
    let header = RecordHeader {
        kit: words.get(2).unwrap_or(&RELEASE).to_string(),
        processor: words.get(3).map(|word| word.to_string()),
        outcome: Some(RecordedOutcome::of(&Run { verdict: RunVerdict::Fail, ..Run::default() })),
        ..RecordHeader::new(words[0], words[1].parse().expect("a seed"), &TestRequest::default())
    };
    let mut bytes = Vec::new();
    RecordFile::write(&mut bytes, &header.line(), &[]).expect("a vector has room");
    bytes
}

/// Returns a file of events with only some of them. `words` names the file, the first event and
/// the last one.
fn some_events(words: &str, bench: &Bench) -> String {
    let words: Vec<&str> = words.split(' ').collect();
    let number = |word: &str| word.parse::<usize>().expect("a number");
    let text = fs::read_to_string(bench.file(words[0])).expect("a file of events");
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    lines[0].to_owned() + &lines[number(words[1])..=number(words[2])].concat()
}

fn holds_of(step: &str, ran: &Ran, bench: &Bench) -> bool {
    let (verb, words) = step.split_once(' ').expect("a step has a verb and more words");
    let words = text(words);
    let (first, rest) = words.split_once(' ').unwrap_or((words.as_str(), ""));
    let names = || names_in(&bench.file(first));
    let file = || fs::read_to_string(bench.file(first)).unwrap_or_default();
    let new = || {
        let path = bench.file(first);
        fs::create_dir_all(path.parent().expect("a file's path")).expect("a writable folder");
        path
    };
    match verb {
        "exits" => ran.code.is_some_and(|code| code.to_string() == words),
        "says" => ran.stdout.contains(&words),
        "ends" => ran.stdout.lines().last().is_some_and(|line| line.starts_with(&words)),
        "complains" => ran.stderr.contains(&words),
        "omits" => !ran.stdout.contains(&words),
        "repeats" => ran.stdout.matches(rest).count().to_string() == first,
        "folder" => names().join(" ") == rest,
        "entries" => names().len().to_string() == rest,
        "file" => file() == rest,
        "has" => file().contains(rest),
        "lines" => {
            let limits = rest.split(' ').map(|limit| limit.parse().expect("a number"));
            let limits: Vec<usize> = limits.collect();
            (limits[0]..=limits[1]).contains(&file().lines().count())
        }
        "json" => has(&bench.json(first), &serde_json::from_str(rest).expect("a step has JSON")),
        "awaits" => await_that(|| bench.file(first).is_dir() || file().ends_with('\n')),
        "ended" => {
            await_gone(&await_file(&bench.file(first)));
            true
        }
        "write" => fs::write(new(), rest).is_ok(),
        "record" => fs::write(new(), record_of(rest)).is_ok(),
        "edit" => {
            let (other, change) = rest.split_once(' ').expect("a file to edit");
            let (old, instead) = change.split_once(" -> ").expect("a text and its replacement");
            let other = fs::read_to_string(bench.file(other)).unwrap_or_default();
            other.contains(old) && fs::write(new(), other.replace(old, instead)).is_ok()
        }
        "keep" => fs::write(new(), some_events(rest, bench)).is_ok(),
        "given" => symlink(course::root().join("kit/lab/tests").join(rest), new()).is_ok(),
        "stored" => fs::rename(bench.stored(rest), new()).is_ok(),
        _ => panic!("unknown step: {step}"),
    }
}

/// Whether a document has these fields. An object also selects elements of an array, by index.
fn has(found: &Value, wanted: &Value) -> bool {
    match wanted {
        Value::Object(_) if found.is_null() => false,
        Value::Object(fields) => fields.iter().all(|(name, wanted)| {
            has(found.pointer(&format!("/{name}")).unwrap_or(&Value::Null), wanted)
        }),
        Value::Array(all) => found.as_array().is_some_and(|found| {
            found.len() == all.len() && found.iter().zip(all).all(|(one, wanted)| has(one, wanted))
        }),
        _ => found == wanted,
    }
}
