//! Event streams written as text, for the tests of everything that watches events.
//!
//! The text consists of cases. Each case has a title, its steps in order, and the expected results:
//!
//! ```text
//! two votes in a term
//!   5 servers
//!   S0 -> S2 RequestVote t7 granted
//!   S4 -> S2 RequestVote t7 granted
//!   => one vote a term: S2 voted for S0 ..
//! ```
//!
//! | line | meaning |
//! |------|---------|
//! | `# ..` | a comment |
//! | `always`, as a title | every later case begins with these lines |
//! | `given ..`, as a title | the lines that `given ..` stands for in later cases |
//! | `5 servers`, `groups C:1 100:3`, `no persistence`, `not started` | settings |
//! | `S0 -> S1 AppendEntries t3 after 2(t1) [3,3] commit 2` | a request is sent |
//! | `.. arrived` at its end | it also arrives |
//! | `.. matched`, `.. refused t4` at its end | the reply is delivered, too |
//! | `.. denied` at its end | the reply is a refusal that denies the previous entry |
//! | `a: S0 -> S1 ..` | the request has the name `a`, for lines such as these: |
//! | `a arrived`, `a answered granted`, `a delivered granted` | the same, step by step |
//! | `a arrived as b`, `a lost reply` | it arrives a second time; the network loses the reply |
//! | `S1 restarted`, `S1 took 3(t1)`, `S1 applied 1 2`, .. | a server does something |
//! | `S1 asked S0 S1`, `S1 changed 3(t1)`, `S1 refused` | it is asked for members; its answer |
//! | `S1#1 saved` | its first incarnation does something |
//! | `client 1 called`, `client 1 appends x`, `client 1 returned` | a client's operation |
//! | `-- wait` | a step of the test |
//! | `!! one vote a term [3,5] index 1` | a violation, its evidence and its entry |
//! | `at 300` | the next event happens at 300 ms |
//! | `cut` | the events so far are missing, as in a file that keeps only the last ones |
//! | `=> ..` | the result that is expected at this point; `..` stands for any text |
//!
//! Each event happens one millisecond after the one before it. A server saves before it sends a
//! request and before it answers one, unless the line ends with `unsaved`. Lines that are indented
//! further continue the line above.

#![forbid(unsafe_code)]

mod event_builder;
mod facts;
mod states;
mod words;

pub use states::states;

use event_builder::EventBuilder;
use std::collections::BTreeMap;
use std::fmt::Write;
use trace::Event;
use trace::file::{Header, Trace};

/// The number of a line, with its text or with the problem in it.
type Line = (usize, String);

/// A title, and the lines below it.
type Block = (Line, Vec<Line>);

struct Case {
    title: String,
    header: Header,
    steps: Vec<Step>,
}

enum Step {
    Event(Event),
    /// The number of a line, and the result that it expects after the events so far.
    Holds(usize, String),
}

/// Checks all cases of these files, each given by its name and its text. `begin` returns a watcher
/// for a case, `see` shows it an event, and `found` returns the actual result for an expected one.
///
/// # Panics
/// If a line cannot be understood, or a result is not the expected one. The message names the file
/// and the line.
pub fn check<W>(
    files: &[(&str, &str)],
    begin: impl Fn(&Header) -> W,
    see: impl Fn(&mut W, &Event),
    found: impl Fn(&W, &str) -> String,
) {
    let mut wrong = String::new();
    for (file, text) in files {
        let cases = cases(text);
        for case in cases.unwrap_or_else(|(line, problem)| panic!("{file}:{line}: {problem}")) {
            let mut watcher = begin(&case.header);
            for step in case.steps {
                match step {
                    Step::Event(event) => see(&mut watcher, &event),
                    Step::Holds(line, expected) => {
                        let found = found(&watcher, &expected);
                        if !matches_pattern(&found, &expected) {
                            let _ = write!(wrong, "\n{file}:{line}: {}", case.title);
                            let _ = write!(wrong, "\n  expected {expected}\n  found    {found}");
                        }
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

/// Returns the trace of these steps, which have no title and no expected results.
///
/// # Panics
/// If a line cannot be understood.
#[must_use]
pub fn trace(steps: &str) -> Trace {
    let lines: Vec<Line> = (1..).zip(steps.lines().map(|line| line.trim().to_owned())).collect();
    let (header, steps) = run(&lines).unwrap_or_else(|(line, problem)| panic!("{line}: {problem}"));
    let event = |step| match step {
        Step::Event(event) => Some(event),
        Step::Holds(..) => None,
    };
    Trace::new(header, steps.into_iter().filter_map(event).collect())
}

/// Parses the cases in a file's text. An error contains the number of its line.
fn cases(text: &str) -> Result<Vec<Case>, Line> {
    let (mut cases, mut always) = (Vec::new(), Vec::new());
    let mut given: BTreeMap<String, Vec<Line>> = BTreeMap::new();
    for ((number, title), lines) in blocks(text)? {
        let mut all: Vec<Line> = if title == "always" { Vec::new() } else { always.clone() };
        for (number, line) in lines {
            if !line.starts_with("given ") {
                all.push((number, line));
                continue;
            }
            let lines = given.get(&line).ok_or((number, format!("{line:?} is not defined")))?;
            all.extend_from_slice(lines);
        }
        if title == "always" {
            always = all;
        } else if title.starts_with("given ") {
            given.insert(title, all.split_off(always.len()));
        } else {
            let (header, steps) = run(&all)?;
            if !matches!(steps.last(), Some(Step::Holds(..))) {
                return Err((number, "the case does not end with `=>`".to_owned()));
            }
            cases.push(Case { title, header, steps });
        }
    }
    Ok(cases)
}

/// Returns each title with the lines below it.
fn blocks(text: &str) -> Result<Vec<Block>, Line> {
    let mut blocks: Vec<Block> = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        let words = line.trim();
        let indent = line.len() - line.trim_start().len();
        if words.is_empty() || words.starts_with('#') {
            continue;
        }
        if indent == 0 {
            blocks.push(((number, words.to_owned()), Vec::new()));
            continue;
        }
        let (_, lines) = blocks.last_mut().ok_or((number, "missing title".to_owned()))?;
        match lines.last_mut() {
            Some((_, above)) if indent > 2 => *above += &format!(" {words}"),
            _ => lines.push((number, words.to_owned())),
        }
    }
    Ok(blocks)
}

fn run(lines: &[Line]) -> Result<(Header, Vec<Step>), Line> {
    let mut maker = EventBuilder::new();
    let mut rest = Vec::new();
    for (number, line) in lines {
        let is_setting = maker.set(line).map_err(|problem| (*number, problem))?;
        if !is_setting {
            rest.push((*number, line));
        }
    }
    maker.begin();
    let mut steps: Vec<Step> = maker.events.drain(..).map(Step::Event).collect();
    for (number, line) in rest {
        if let Some(holds) = line.strip_prefix("=> ") {
            steps.push(Step::Holds(number, holds.to_owned()));
        } else if line == "cut" {
            steps.clear();
        } else if !line.is_empty() {
            maker.step(line).map_err(|problem| (number, problem))?;
            steps.extend(maker.events.drain(..).map(Step::Event));
        }
    }
    Ok((maker.header, steps))
}

/// Whether a string matches the expected one, in which `..` stands for anything.
fn matches_pattern(found: &str, expected: &str) -> bool {
    let Some((start, rest)) = expected.split_once("..") else { return found == expected };
    found.strip_prefix(start.trim_end()).is_some_and(|found| {
        let mut ends = found.char_indices().map(|(at, _)| at).chain([found.len()]);
        ends.any(|at| matches_pattern(&found[at..], rest.trim_start()))
    })
}

#[cfg(test)]
mod tests;
