//! The arguments of the commands that show the files of a run: `lab log`, `lab events`.

use super::{Command, ParsedArgs, UsageError, options, usage_error};
use lexopt::prelude::{Long, Value};
use std::path::PathBuf;
use std::time::Duration;

/// The run that a command shows. By default, this is the run that failed last.
#[derive(Debug, Default, PartialEq)]
pub struct ShownRun {
    /// A file, a folder, or the name of a test.
    pub name: Option<PathBuf>,
    pub seed: Option<u64>,
}

pub fn shown_run(parsed: &ParsedArgs) -> Result<ShownRun, UsageError> {
    Ok(ShownRun { name: parsed.file()?, seed: parsed.get(options::SHOWN_SEED)? })
}

/// The log to print, and the part of it to show.
#[derive(Debug, Default, PartialEq)]
pub struct LogArguments {
    pub run: ShownRun,
    /// The servers to show, as the user names them: `0`, `S0`, `100.1`, `100`. `None` means all.
    pub servers: Option<Vec<String>>,
    /// The topics to show. An empty list means the default topics.
    pub topics: Vec<String>,
    pub client: Option<usize>,
    pub key: Option<String>,
    pub from: Option<Duration>,
    pub to: Option<Duration>,
    pub follow: bool,
}

pub fn log(parsed: &ParsedArgs) -> Result<Command, UsageError> {
    let arguments = LogArguments {
        run: shown_run(parsed)?,
        servers: parsed.get(options::SERVERS)?,
        topics: parsed.get(options::TOPICS)?.unwrap_or_default(),
        client: parsed.get(options::CLIENT)?,
        key: parsed.get(options::KEY)?,
        from: parsed.get(options::FROM)?,
        to: parsed.get(options::TO)?,
        follow: parsed.has(options::FOLLOW),
    };
    if arguments.follow && (arguments.client.is_some() || arguments.key.is_some()) {
        return usage_error("CLIENT and KEY need the events of a finished run: leave out FOLLOW");
    }
    if arguments.servers.as_ref().is_some_and(Vec::is_empty) {
        return usage_error("SERVERS (--servers) is empty: list servers, as in 0,2");
    }
    if arguments.follow && arguments.run != ShownRun::default() {
        return usage_error("FOLLOW (--follow) takes no FILE: it follows the tests as they run");
    }
    Ok(Command::Log(arguments))
}

pub fn events(parsed: &ParsedArgs) -> Result<Command, UsageError> {
    let viewer = parsed.get(options::AS)?;
    match parsed.file()? {
        Some(file) => Ok(Command::Events(file, viewer)),
        None => usage_error("lab events needs a file, such as target/lab/latest/events.jsonl"),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExportFormat {
    /// <https://ui.perfetto.dev>
    Perfetto,
    /// <https://bestchai.bitbucket.io/shiviz/>
    Shiviz,
}

/// The arguments of `lab explain`.
#[derive(Debug, Default, PartialEq)]
pub struct ExplainArguments {
    pub folder: PathBuf,
    /// The run's test. By default, the name of the folder above the run's.
    pub test: Option<String>,
    /// The folder that contains the solution's crates. By default, the workspace.
    pub sources: Option<PathBuf>,
}

pub(super) fn explain(mut parser: lexopt::Parser) -> Result<ExplainArguments, UsageError> {
    let mut arguments = ExplainArguments::default();
    let mut folder = None;
    let mut wants_json = false;
    while let Some(argument) = parser.next()? {
        match argument {
            Long("json") => wants_json = true,
            Long("test") => arguments.test = Some(parser.value()?.to_string_lossy().into_owned()),
            Long("sources") => arguments.sources = Some(parser.value()?.into()),
            Value(path) if folder.is_none() => folder = Some(PathBuf::from(path)),
            other => return Err(other.unexpected()),
        }
    }
    let missing = "explain needs the folder of a kept run, and --json";
    arguments.folder = folder.filter(|_| wants_json).ok_or(missing)?;
    Ok(arguments)
}
