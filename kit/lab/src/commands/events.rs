//! `lab events`: summarizes a file of events and checks it against the paper's rules, as the test
//! that wrote it did.

mod verdict;

use crate::report::console::Console;
use crate::report::findings::run_in;
use crate::report::text::{printable, without_controls};
use crate::run::user_files;
use course::{Error, Exit, Result, Run, SortedMap};
use std::fmt::Write;
use std::path::Path;
use trace::EventKind;
use trace::file::{self, Trace};
use verdict::Verdict;

/// Reads the file and prints a summary. The exit code says whether the run has failed.
pub(crate) fn events(path: &Path) -> Result<Exit> {
    let trace = read(path)?;
    let verdict = Verdict::of(&trace);
    let mut text = format!("{}{verdict}", summary(&trace));
    // A process that dies writes no last event, but the runner keeps its outcome beside the file.
    let folder = path.parent().filter(|_| path.ends_with(file::NAME) && !verdict.is_failure());
    let is_this_failure = |run: &Run| run.seed == trace.header.seed && run.verdict.is_failure();
    let unrecorded = folder.and_then(run_in).filter(is_this_failure);
    text.extend(unrecorded.iter().map(|run| format!("  the run failed: {}\n", run.in_brief())));
    Console::open().print(&without_controls(&text));
    Ok(match trace.cut_off {
        _ if verdict.is_failure() || trace.has_unread_failure || unrecorded.is_some() => {
            Exit::Failed
        }
        Some(_) => Exit::Undecided,
        None => Exit::Passed,
    })
}

fn read(path: &Path) -> Result<Trace> {
    user_files::refuse_compressed(path)?;
    let read = if path == Path::new("-") { file::read_standard_input() } else { file::read(path) };
    read.map_err(|error| format!("{}: {error}", path.display())).map_err(Error::usage)
}

fn summary(trace: &Trace) -> String {
    let file::Header { test, seed, servers, simulated, kit, .. } = &trace.header;
    let test = printable(test);
    let mode = if *simulated { "simulated" } else { "real threads" };
    let (count, last) = (trace.events.len(), trace.events.last());
    let seconds = last.map_or(0.0, |event| event.at.as_secs_f64());
    let mut text = format!(
        "{test}, seed {seed}, {servers} servers, {mode}, version {kit}: {count} events up to \
         {seconds:.3} s\n"
    );
    for (rpc, [sent, arrived, delivered]) in count_calls(trace) {
        let rpc = printable(rpc);
        let _ = writeln!(text, "  {rpc:<24} {sent} sent, {arrived} arrived, {delivered} replies");
    }
    if let Some(problem) = &trace.cut_off {
        let _ = writeln!(text, "  {problem}");
    }
    text
}

/// Counts the requests of each RPC that were sent and that arrived, and its delivered replies.
fn count_calls(trace: &Trace) -> SortedMap<&str, [u64; 3]> {
    let mut calls: SortedMap<&str, [u64; 3]> = SortedMap::new();
    for event in &trace.events {
        let (call, place) = match &event.what {
            EventKind::Sent { call, .. } => (call, 0),
            EventKind::Arrived { call, .. } => (call, 1),
            EventKind::Delivered { call, .. } => (call, 2),
            _ => continue,
        };
        calls.entry(&call.rpc).or_default()[place] += 1;
    }
    calls
}
