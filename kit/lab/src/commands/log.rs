//! `lab log`: prints the log and the messages of a run in columns, one per server. The default is
//! the run that failed last.

use crate::cli::requests::LogArguments;
use crate::commands::shown_run;
use crate::report::findings::run_in;
use crate::report::text::without_controls;
use crate::report::{color, step_notes, terminal};
use crate::run::kept_runs::folder;
use crate::run::user_files;
use course::settings::{self, Invalid, Row};
use course::{Course, Error, Exit, Result, SortedMap, SortedSet};
use std::borrow::Cow;
use std::fmt::Display;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write, stdin, stdout};
use std::path::{Path, PathBuf};
use std::time::Duration;
use trace::file::{self, name_parts, selects_server};
use viewer::entry::{QUIET, TOPICS};
use viewer::{Columns, Entry};

mod follow;
mod loops;

pub(crate) fn log(course: &Course, arguments: LogArguments) -> Result<Exit> {
    // If the reader closes the pipe (`lab log | head`), printing stops. This is not an error.
    let printed = match arguments.follow {
        true => follow::follow(&folder()?, &arguments),
        false => print(read(&shown_run::find(course, &arguments.run)?)?, arguments)?,
    };
    match printed {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(error.into()),
        _ => Ok(Exit::Passed),
    }
}

/// The entries of a file. `problem` says where the file is truncated.
struct Log {
    entries: Vec<Entry>,
    servers: Vec<String>,
    problem: Option<String>,
}

impl Log {
    /// If the run in this folder had several jobs, drops those that did not fail.
    fn keep_failed_job(&mut self, folder: &Path) {
        let Some(story) = run_in(folder).and_then(|run| run.failed_at?.story) else { return };
        let is_concerned = |server: &String| story.servers.contains(server);
        self.entries.retain(|entry| entry.server.as_ref().is_none_or(is_concerned));
        self.servers = story.servers;
    }
}

fn read(path: &Path) -> Result<Log> {
    let problem = |what: &dyn Display| Error::usage(format!("{}: {what}", path.display()));
    if path == Path::new("-") {
        let log = lines(stdin().lock());
        return match &log.problem {
            Some(why) if log.entries.is_empty() => Err(problem(why)),
            _ => Ok(log),
        };
    }
    let file = match path.is_dir() {
        true => {
            let neither = format!("the folder has neither {} nor log.txt", file::NAME);
            log_file_in(path).ok_or_else(|| problem(&neither))?
        }
        false => path.to_owned(),
    };
    user_files::refuse_compressed(&file)?;
    if !is_trace(&file).map_err(|error| problem(&error))? {
        let log = File::open(&file).map_err(|error| problem(&error))?;
        let mut log = lines(BufReader::new(log));
        log.keep_failed_job(path);
        let neither = "this file contains neither events nor log lines";
        return match log.entries.is_empty() {
            true => Err(problem(&log.problem.as_deref().unwrap_or(neither))),
            false => Ok(log),
        };
    }
    let mut trace = file::read(&file).map_err(|error| problem(&error))?;
    let notes = step_notes::of(&mut trace, &file.with_file_name(""), course::root());
    let header = &trace.header;
    let entries =
        Entry::of_trace(&trace, notes.as_deref()).into_iter().map(printable_entry).collect();
    let name = |server| without_controls(&header.server_name(server));
    let servers = (0..header.servers).map(name).collect();
    Ok(Log { entries, servers, problem: trace.cut_off.as_deref().map(without_controls) })
}

/// Reads a line of a log.
fn entry_in(line: &[u8]) -> Option<Entry> {
    Entry::of_log(&String::from_utf8_lossy(line)).map(printable_entry)
}

fn printable_entry(entry: Entry) -> Entry {
    Entry {
        server: entry.server.as_deref().map(without_controls),
        topic: without_controls(&entry.topic),
        text: without_controls(&entry.text),
        ..entry
    }
}

/// Returns the file of events, because it also contains the messages. If there is none, returns the
/// log.
fn log_file_in(folder: &Path) -> Option<PathBuf> {
    let files = [file::NAME, "log.txt"].map(|name| folder.join(name));
    files.into_iter().find(|file| file.exists())
}

/// Whether a file looks like a trace, which begins with `{` after any blank lines.
fn is_trace(path: &Path) -> io::Result<bool> {
    let mut beginning = Vec::new();
    File::open(path)?.take(1024).read_to_end(&mut beginning)?;
    Ok(beginning.trim_ascii_start().starts_with(b"{"))
}

/// Reads the entries of a log. Other lines are skipped, because a solution may print anything.
fn lines(text: impl BufRead) -> Log {
    let (mut entries, mut problem) = (Vec::new(), None);
    for line in file::lines(text) {
        match line {
            Ok((_, line)) => entries.extend(entry_in(&line)),
            Err(error) => problem = Some(format!("{error}, so the rest of the file was not read")),
        }
    }
    let mut servers = ServerNames::default();
    entries.iter().for_each(|entry| servers.add(entry));
    Log { entries, servers: servers.names(), problem }
}

#[derive(Default)]
struct ServerNames {
    /// The names, shortest first, so that `S10` comes after `S9`, and `100.0` after `C0`.
    known: SortedSet<(usize, String)>,
}

impl ServerNames {
    /// Adds the server that an entry belongs to, and those that a step of the test names. A server
    /// then has a column even if it logs nothing.
    fn add(&mut self, entry: &Entry) {
        let step = if entry.topic == "test" { entry.text.as_str() } else { "" };
        let named = step.split([' ', ',', ':']).filter(|word| is_server_name(word));
        let names = entry.server.as_deref().into_iter().chain(named);
        self.known.extend(names.map(|name| (name.len(), String::from(name))));
    }

    fn names(&self) -> Vec<String> {
        let names = || self.known.iter().map(|(_, name)| name);
        // `G2` looks like a server, but is a group if `G2.0` exists.
        let groups: SortedSet<&str> = names().filter_map(|it| Some(name_parts(it)?.0)).collect();
        names().filter(|name| !groups.contains(name.as_str())).cloned().collect()
    }
}

/// Whether a word looks like `S1`, `100.1` or `G2.0`, and not like `key1` or `2.5`.
fn is_server_name(word: &str) -> bool {
    name_parts(word).is_some_and(|(group, _)| match group.parse::<u32>() {
        Ok(number) => number >= 100,
        Err(_) => matches!(group.as_bytes(), [b'A'..=b'Z'] | [b'A'..=b'Z', b'0'..=b'9']),
    })
}

fn print(log: Log, mut arguments: LogArguments) -> Result<io::Result<()>> {
    arguments.check(&log)?;
    // Entries after the failure only show how the servers are stopped.
    let failure = log.entries.iter().position(|entry| entry.topic == "violation");
    let end = failure.filter(|_| !arguments.shows_all()).map_or(log.entries.len(), |at| at + 1);
    let columns = arguments.columns(log.servers.clone());
    let mut out = io::BufWriter::new(stdout().lock());
    let mut hidden: SortedMap<&str, usize> = SortedMap::new();
    let mut write = || {
        write!(out, "{}", columns.heading())?;
        let mut shown = Vec::new();
        for entry in log.entries[..end].iter().filter(|entry| arguments.is_in_view(entry)) {
            match arguments.has_topic(&entry.topic) {
                true => shown.push(entry),
                false => *hidden.entry(&entry.topic).or_default() += 1,
            }
        }
        let lines = match arguments.shows_all() {
            true => shown.iter().copied().map(Cow::Borrowed).collect(),
            false => loops::folded(&shown),
        };
        lines.iter().try_for_each(|entry| write!(out, "{}", columns.entry(entry)))?;
        if lines.len() < shown.len() {
            hidden.insert("in loops", shown.len() - lines.len());
        }
        if end < log.entries.len() {
            hidden.insert("after the failure", log.entries.len() - end);
        }
        if arguments.topics.is_empty() && !hidden.is_empty() {
            let counts: Vec<_> =
                hidden.iter().map(|(topic, count)| format!("{count} {topic}")).collect();
            writeln!(out, "left out: {} (TOPICS=all shows them)", counts.join(", "))?;
        }
        if !log.entries[..end].iter().any(|entry| arguments.is_in_view(entry)) {
            let last = log.entries[..end].last().map_or(Duration::ZERO, |entry| entry.at);
            writeln!(out, "no lines in that period: the log ends at {:.4} s", last.as_secs_f64())?;
        }
        if let Some(problem) = &log.problem {
            writeln!(out, "{problem}")?;
        }
        out.flush()
    };
    Ok(write())
}

impl LogArguments {
    fn columns(&self, mut servers: Vec<String>) -> Columns {
        servers.retain(|server| self.has_server(server));
        Columns::new(servers, terminal::width(), color::use_colors())
    }

    fn has_server(&self, name: &str) -> bool {
        let asked = self.servers.as_ref();
        asked.is_none_or(|asked| asked.iter().any(|asked| selects_server(name, asked)))
    }

    /// Refuses what the log does not contain, because it is most likely a typo. If it comes from
    /// the environment, it is dropped instead.
    fn check(&mut self, log: &Log) -> Result<()> {
        let found: SortedSet<&str> = log.entries.iter().map(|entry| entry.topic.as_str()).collect();
        let known =
            |topic: &str| topic == "all" || found.contains(topic) || TOPICS.contains(&topic);
        if let Some(unknown) = self.topics.iter().find(|topic| !known(topic)) {
            let found = found.into_iter().collect::<Vec<_>>().join(", ");
            let problem = format!("unknown topic {unknown:?}; the log has {found}");
            self.refuse(&settings::TOPICS.row, problem)?;
            self.topics.clear();
        }
        if let Some(client) =
            self.client.filter(|_| !log.entries.iter().any(|it| self.has_client(it)))
        {
            self.refuse(&settings::CLIENT.row, format!("the log has no client {client}"))?;
            self.client = None;
        }
        if let Some(key) =
            self.key.as_ref().filter(|_| !log.entries.iter().any(|it| self.has_key(it)))
        {
            let problem = format!("the log has no operation on the key {key:?}");
            self.refuse(&settings::KEY.row, problem)?;
            self.key = None;
        }
        let is_there = |asked: &str| log.servers.iter().any(|name| selects_server(name, asked));
        if let Some(asked) = self.servers.iter().flatten().find(|asked| !is_there(asked)) {
            let problem = format!("unknown server {asked}; the log has {}", log.servers.join(", "));
            self.refuse(&settings::SERVERS.row, problem)?;
            self.servers = None;
        }
        Ok(())
    }

    fn refuse(&self, setting: &Row, problem: String) -> Result<()> {
        if !self.inherited.contains(&setting.name()) {
            return Err(Error::usage(problem));
        }
        Invalid::MustBe(String::from("something that this log contains"))
            .report_as_ignored(setting.name());
        Ok(())
    }

    /// Whether the entry belongs to the selected period, servers, client and key.
    fn is_in_view(&self, entry: &Entry) -> bool {
        let LogArguments { from, to, .. } = self;
        let is_of_test = entry.topic == "test" || entry.topic == "violation";
        from.is_none_or(|from| entry.at >= from)
            && to.is_none_or(|to| entry.at <= to)
            && entry.server.as_ref().is_none_or(|server| self.has_server(server))
            && (is_of_test || self.has_client(entry) && self.has_key(entry))
    }

    fn has_client(&self, entry: &Entry) -> bool {
        self.client.is_none() || entry.client == self.client
    }

    fn has_key(&self, entry: &Entry) -> bool {
        self.key.is_none() || entry.key == self.key
    }

    fn has_topic(&self, topic: &str) -> bool {
        match self.topics.as_slice() {
            [] => !QUIET.contains(&topic),
            asked => self.shows_all() || asked.iter().any(|it| it == topic),
        }
    }

    fn shows_all(&self) -> bool {
        self.topics.iter().any(|topic| topic == "all")
    }
}

#[test]
fn servers_are_found_however_a_step_is_worded() {
    let steps = ["start S0", "S10 boots after 2.5 s", "crash 100.1, C2", "put key1"];
    let log: String = steps.map(|step| format!("0.1 -- cluster {step}  [test]\n")).concat();
    assert_eq!(lines(log.as_bytes()).servers, ["C2", "S0", "S10", "100.1"]);
}

#[test]
fn a_group_whose_name_looks_like_a_server_gets_no_column() {
    let steps = ["start G2.0", "shut down G2", "start C0"];
    let log: String = steps.map(|step| format!("0.1 -- cluster {step}  [test]\n")).concat();
    assert_eq!(lines(log.as_bytes()).servers, ["C0", "G2.0"]);
}
