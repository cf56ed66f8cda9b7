//! The arguments of the commands that show the files of a run: `lab log`, `lab events`.

use super::Command;
use super::arguments::request;
use crate::cli::requests::{ExplainArguments, LogArguments, ShownRun};
use course::{Call, Error, Result, Source, settings};
use std::path::PathBuf;

pub(crate) fn shown_run(call: &Call) -> Result<ShownRun> {
    Ok(ShownRun {
        name: file(call)?,
        seed: call.get(settings::SHOWN_SEED),
        request: request(call)?,
        optimized: call.get(settings::SHOWN_OPTIMIZED),
    })
}

pub(crate) fn log(call: &Call) -> Result<Command> {
    let inherited = settings::rows().filter(|row| call.source(row) == Some(Source::Environment));
    let arguments = LogArguments {
        run: shown_run(call)?,
        servers: call.get(settings::SERVERS),
        topics: call.get(settings::TOPICS).unwrap_or_default(),
        client: call.get(settings::CLIENT),
        key: call.get(settings::KEY),
        from: call.get(settings::FROM),
        to: call.get(settings::TO),
        follow: call.is_on(settings::FOLLOW),
        inherited: inherited.map(settings::Row::name).collect(),
    };
    if arguments.follow && (arguments.client.is_some() || arguments.key.is_some()) {
        return Err(Error::usage(
            "CLIENT and KEY need the events of a finished run: leave out FOLLOW",
        ));
    }
    if arguments.servers.as_ref().is_some_and(Vec::is_empty) {
        return Err(Error::usage("SERVERS (--servers) is empty: list servers, as in 0,2"));
    }
    if arguments.follow && (arguments.run.name.is_some() || arguments.run.seed.is_some()) {
        return Err(Error::usage(
            "FOLLOW (--follow) takes no FILE: it follows the tests as they run",
        ));
    }
    Ok(Command::Log(arguments))
}

pub(crate) fn events(call: &Call) -> Result<Command> {
    match file(call)? {
        Some(file) => Ok(Command::Events(file)),
        None => {
            Err(Error::usage("lab events needs a file, such as target/lab/latest/events.jsonl"))
        }
    }
}

pub(crate) fn explain(call: &Call) -> Result<ExplainArguments> {
    let folder = file(call)?.filter(|_| call.is_on(settings::AS_JSON));
    Ok(ExplainArguments {
        folder: folder.ok_or(Error::usage("explain needs the folder of a kept run, and --json"))?,
        test: call.get(settings::EXPLAINED_TEST),
        sources: call.get(settings::SOURCES),
    })
}

/// Returns the only word, as a path.
fn file(call: &Call) -> Result<Option<PathBuf>> {
    call.expect_at_most(1)?;
    Ok(call.words.first().map(PathBuf::from))
}
