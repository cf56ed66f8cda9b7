//! The step `mapreduce`: `make mapreduce` in a learner's tree. It follows the guide's session, and
//! runs on files as people save them, and with killed processes.

mod session;

use super::CheckRun;
use super::programs::{cannot_start, empty_folder, expect, quoted, run};
use crate::places;
use checks::tree::write_file;
use course::{Course, Error, Result, root};
use handout::through::{Style, Through};
use handout::tree::tree;
use session::Session;
use staff::work_tree::{WorkTree, remove};
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

const TEXTS: [(&str, &[u8]); 6] = [
    ("one/same.txt", b"ant bee\r\nant\r\n"),
    ("two/same.txt", b"\xef\xbb\xbfant"),
    ("one/empty.txt", b""),
    ("one/my 笔记.txt", "山 bee".as_bytes()),
    ("one/mr-out-0", b"bee"),
    ("two/wide.txt", b"\xff\xfea\0n\0t\0"),
];

const COUNTS: [&str; 3] = ["ant 4", "bee 3", "山 1"];

pub fn run_jobs(_: &CheckRun) -> Result<()> {
    let course = Course::load();
    let place = places::for_handout()?;
    for style in [Style::Bare, Style::Guided] {
        place.make(&tree(root(), &Through::nothing(&course).in_style(style))?)?;
        Session::new(&place)?.run_before_step_one()?;
    }
    place.make(&tree(root(), &Through::nothing(&course).everything())?)?;
    let session = Session::new(&place)?;
    session.run_on_workers()?;
    session.make_mistakes()?;
    // A solution of 2026.7 has no applications of its own.
    remove(&place.tree.join("mr/examples"))?;
    run_on_odd_files(&place)
}

fn run_on_odd_files(place: &WorkTree) -> Result<()> {
    let folder = &empty_folder("real-files")?;
    for (name, bytes) in TEXTS.into_iter().chain([("picture.png", &b"\x89PNG\0"[..])]) {
        write_file(&folder.join(name), bytes)?;
    }
    let job = |inputs: &[&str], out| job(place, folder, inputs, out);
    let texts = TEXTS.map(|(name, _)| name);
    expect(&mut job(&[texts[0], "missing.txt"], "out"), false, "missing.txt")?;
    expect(&mut job(&[texts[0], "picture.png"], "out"), false, "picture.png")?;
    expect(&mut job(&texts, "one"), false, "exists already")?;
    if !kill_in_first_map(job(&texts, "out"), Victim::Worker)? {
        return Err(Error::found("the job must survive a killed worker"));
    }
    check_counts(&folder.join("out"))?;
    kill_in_first_map(job(&texts, "stopped"), Victim::Coordinator).map(drop)
}

fn job(place: &WorkTree, folder: &Path, inputs: &[&str], out: &str) -> Command {
    let files = Vec::from_iter(inputs.iter().map(|name| quoted(&folder.join(name))));
    let mut command = place.command(course::cargo().get_program());
    command.args(["lab", "make", "mapreduce", "FILES", "OUT", "PAUSE"]);
    command.env("FILES", files.join(" ")).env("OUT", folder.join(out)).env("PAUSE", "1s");
    command
}

enum Victim {
    Worker,
    Coordinator,
}

/// Returns whether the job has succeeded. Its output ends only when all its processes have ended.
fn kill_in_first_map(mut job: Command, victim: Victim) -> Result<bool> {
    let mut coordinator = job.stdout(Stdio::piped()).spawn().map_err(cannot_start(&job))?;
    let output = BufReader::new(coordinator.stdout.take().expect("the output is piped"));
    let mut lines = output.lines().map_while(Result::ok).inspect(|line| println!("{line}"));
    let mapping = lines.find(|line| line.starts_with("worker"));
    let mapping = mapping.ok_or_else(|| Error::found("no worker has begun"))?;
    let id = match victim {
        Victim::Worker => mapping.split(' ').nth(1).unwrap_or_default().to_owned(),
        Victim::Coordinator => coordinator.id().to_string(),
    };
    run(Command::new("sh").args(["-c", "kill -9 $0", &id]))?;
    lines.for_each(drop);
    Ok(coordinator.wait().is_ok_and(|status| status.success()))
}

fn check_counts(out: &Path) -> Result<()> {
    let read = |number| fs::read_to_string(out.join(format!("mr-out-{number}"))).ok();
    let text: String = (0..10).filter_map(read).collect();
    let mut lines = Vec::from_iter(text.lines());
    lines.sort();
    if lines != COUNTS {
        return Err(Error::found(format!("the counts must be {COUNTS:?}, not {lines:?}")));
    }
    Ok(())
}
