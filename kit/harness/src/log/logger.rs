//! The logger of a test's process. It is installed even if no log is written, so that a run does
//! not depend on whether it is logged.
//!
//! The arguments of a log line are the student's code: they may take a lock, deadlock or panic.
//!
//! - `info!`, `warn!` and `error!` are evaluated and formatted in every run.
//! - In a simulation, the arguments of `debug!` and `trace!` are evaluated in every run, too. On
//!   real threads, they are evaluated only if `LOG` selects their level.
//! - `debug!` and `trace!` are formatted only if they are written, because they often print a whole
//!   log. Formatting them changes a simulated run only if it has to wait for a lock.
//! - No formatting is in the record of a run on real threads.

use crate::run_context::RunContext;
use ::log::{Level, LevelFilter, Log, Metadata, Record};
use course::Result;
use labrt::output;
use labrt::record::off_the_record;
use std::fmt::{self, Write};
use std::sync::OnceLock;
// Off the record: only a simulation pauses its log.
use std::sync::atomic::{AtomicBool, Ordering};

/// What to do about a logger that a solution tries to install.
pub(crate) const OWN_LOGGER_ADVICE: &str =
    "the kit installs the logger: delete your init, use LOG=... (for example LOG=raft=debug)";

static LOGGER: OnceLock<Logger> = OnceLock::new();

struct Logger {
    /// Selects and writes the lines, if the process has a log.
    writer: Option<Box<dyn Log>>,
    /// The most verbose level whose arguments are evaluated.
    level: LevelFilter,
    is_paused: AtomicBool,
}

/// Installs the logger. The arguments of all lines up to `level` are evaluated.
pub(crate) fn install(writer: Option<Box<dyn Log>>, level: LevelFilter) -> Result<()> {
    let level = level.max(LevelFilter::Info);
    let logger = LOGGER.get_or_init(|| Logger { writer, level, is_paused: false.into() });
    ::log::set_max_level(level);
    output::listen(log_printed);
    ::log::set_logger(logger).map_err(course::Error::kit_fault)
}

/// Sets whether the lines of the next runs are written.
pub(crate) fn set_writing(is_writing: bool) {
    LOGGER.get().inspect(|logger| logger.is_paused.store(!is_writing, Ordering::Relaxed));
}

/// Whether a line with this level and topic is written.
pub(super) fn writes(level: Level, topic: &str) -> bool {
    let line = Metadata::builder().level(level).target(topic).build();
    match LOGGER.get() {
        Some(logger) => logger.writer_of(&line).is_some(),
        // A program may install its own logger if it runs scenarios without `graded`.
        None => level <= ::log::max_level() && ::log::logger().enabled(&line),
    }
}

/// Restores the level after a run, and returns whether the solution had changed it. Some loggers
/// change it even though they cannot be installed.
pub(crate) fn restore_level() -> bool {
    let changed = LOGGER.get().filter(|logger| ::log::max_level() != logger.level);
    changed.inspect(|logger| ::log::set_max_level(logger.level)).is_some()
}

/// Whether a panic's message contains the error of `log::set_logger`.
pub(crate) fn is_about_own_logger(message: &str) -> bool {
    ["SetLoggerError", "attempted to set a logger after"].iter().any(|it| message.contains(it))
}

impl Logger {
    fn writer_of(&self, line: &Metadata<'_>) -> Option<&dyn Log> {
        let writer = self.writer.as_deref()?;
        (!self.is_paused.load(Ordering::Relaxed) && writer.enabled(line)).then_some(writer)
    }
}

impl Log for Logger {
    fn enabled(&self, line: &Metadata<'_>) -> bool {
        line.level() <= Level::Info || self.writer_of(line).is_some()
    }

    fn log(&self, record: &Record<'_>) {
        let is_always_formatted = record.level() <= Level::Info;
        if record.target() == course::PRINTED_TOPIC {
            RunContext::current().printed_lines.add(1);
        }
        off_the_record(|| match self.writer_of(record.metadata()) {
            Some(writer) if is_always_formatted => writer.log(record),
            Some(writer) => {
                let text = output::format_unobserved(*record.args());
                let mut line = Record::builder();
                let line = line.metadata(record.metadata().clone());
                writer.log(&line.args(format_args!("{text}")).build());
            }
            None if is_always_formatted => drop(Discard.write_fmt(*record.args())),
            None => {}
        });
    }

    fn flush(&self) {
        self.writer.iter().for_each(Log::flush);
    }
}

struct Discard;

impl Write for Discard {
    fn write_str(&mut self, _: &str) -> fmt::Result {
        Ok(())
    }
}

/// Logs what one call of `println!` or a similar macro has printed.
fn log_printed(text: &str) {
    let text = without_pretty_layout(text.trim_end().trim_start_matches('\n'));
    if !text.is_empty() {
        let mut line = Record::builder();
        let line = line.level(Level::Info).target(course::PRINTED_TOPIC);
        ::log::logger().log(&line.args(format_args!("{text}")).build());
    }
}

/// Joins the lines of a value that `dbg!` or `{:#?}` has printed.
fn without_pretty_layout(text: &str) -> String {
    let mut joined = String::new();
    for line in text.lines() {
        if joined.ends_with(['{', '[', '(', ',']) {
            joined.push(' ');
            joined.push_str(line.trim_start());
        } else {
            joined.extend((!joined.is_empty()).then_some('\n'));
            joined.push_str(line);
        }
    }
    joined
}

#[test]
fn a_pretty_value_takes_one_line() {
    let text = format!("votes = {:#?}\nnext", (1, [2]));
    assert_eq!(without_pretty_layout(&text), "votes = ( 1, [ 2, ], )\nnext");
}
