//! The table of the options of `lab`. The parser and the forwarding of make's settings follow it,
//! and a test compares `pages.txt` with it.

use super::ExportFormat;
use crate::run::share::RunShare;
use Subcommand::{Events, Finish, Hint, Hunt, Log, Merge, Picture, Solution, Stress, Test, Watch};
use course::{Mode, SETTINGS, parse_duration};
use std::ffi::OsStr;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

/// The commands that have options. `Test` also stands for `replay` and `shrink`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subcommand {
    Test,
    Stress,
    Hunt,
    Finish,
    Merge,
    Watch,
    Hint,
    Solution,
    Events,
    Log,
    Picture,
}

/// How an option is written, and which commands accept it.
#[derive(Debug)]
pub struct OptionSyntax {
    /// The name after `--`.
    pub name: &'static str,
    pub takes_value: bool,
    /// The name of make's setting for the same thing, or an empty text if there is none.
    pub setting: &'static str,
    pub commands: &'static [Subcommand],
}

/// An option whose value has the type `T`. The error of `parse` says what the value must be.
pub struct TypedOption<T> {
    pub syntax: OptionSyntax,
    pub parse: fn(&OsStr) -> Result<T, String>,
}

/// Defines a constant for each row, and lists all rows in `ALL`. An option of the type `()` takes
/// no value.
macro_rules! options {
    ($($id:ident: $type:ty = $parse:expr, $name:literal, $setting:literal, $commands:expr;)*) => {
        $(pub const $id: TypedOption<$type> = TypedOption {
            syntax: OptionSyntax {
                name: $name,
                takes_value: size_of::<$type>() > 0,
                setting: $setting,
                commands: &$commands,
            },
            parse: $parse,
        };)*
        pub const ALL: &[OptionSyntax] = &[$($id.syntax),*];
    };
}

options! {
    JOBS:        NonZeroU32  = parse_count,    "jobs",       "JOBS",
        [Test, Stress, Hunt, Finish];
    RUNS:        NonZeroU32  = parse_count,    "runs",       "RUNS",      [Test];
    STRESS_RUNS: NonZeroU32  = parse_count,    "runs",       "N",         [Stress, Hunt];
    SEED:        u64         = parse_seed,     "seed",       "SEED",      [Test, Hunt];
    SEEDS:       String      = parse_text,     "seeds",      "SEEDS",     [Test];
    CHECK:       bool        = parse_check,    "check",      "CHECK",     [Test];
    JSON:        PathBuf     = parse_path,     "json",       "JSON",
        [Test, Stress, Hunt, Merge];
    RECORD:      PathBuf     = parse_path,     "record",     "RECORD",    [Test];
    // The name that RECORD had in earlier releases.
    CHOICES:     PathBuf     = parse_path,     "choices",    "CHOICES",   [Test];
    OPTIMIZED:   bool        = parse_boolean,  "optimized",  "OPTIMIZED",
        [Test, Stress, Hunt, Finish];
    KEEP:        ()          = |_| Ok(()),     "keep",       "KEEP",      [Test];
    REPORTS:     bool        = parse_boolean,  "reports",    "REPORTS",   [Test];
    NOCAPTURE:   ()          = |_| Ok(()),     "nocapture",  "",          [Test];
    SHOWN_SEED:  u64         = parse_seed,     "seed",       "",          [Log, Picture];
    FIRST:       ()          = |_| Ok(()),     "first",      "FIRST",     [Test, Stress];
    SCENARIOS:   ()          = |_| Ok(()),     "scenarios",  "",          [Test];
    FOR:         Duration    = parse_duration, "for",        "FOR",       [Stress, Hunt];
    SHARD:       RunShare    = from_str,       "shard",      "SHARD",     [Stress, Hunt];
    RESUME:      ()          = |_| Ok(()),     "resume",     "RESUME",    [Stress];
    MODE:        Mode        = from_str,       "mode",       "MODE",      [Test];
    MODES:       Vec<Mode>   = parse_modes,    "mode",       "MODE",      [Stress];
    BACKEND:     String      = parse_backend,  "backend",    "BACKEND",   [Test, Stress];
    PART:        String      = parse_text,     "part",       "",
        [Test, Stress, Watch, Hint, Solution];
    ONCE:        ()          = |_| Ok(()),     "once",       "",          [Watch];
    OPEN:        ()          = |_| Ok(()),     "open",       "",          [Picture];
    STEP:        usize       = parse_step,     "step",       "STEP",      [Hint, Solution];
    TIME_LIMIT:  NonZeroU32  = parse_count,    "time-limit", "",          [Test, Stress, Hunt];
    MEMORY:      NonZeroU32  = parse_count,    "memory",     "",          [Test, Stress, Hunt];
    LEVEL:       u32         = parse_level,    "level",      "LEVEL",     [Hint];
    AS:          ExportFormat = parse_viewer,   "as",         "AS",        [Events];
    SERVERS:     Vec<String> = parse_list,     "servers",    "SERVERS",   [Log];
    TOPICS:      Vec<String> = parse_list,     "topics",     "TOPICS",    [Log];
    CLIENT:      usize       = parse_client,   "client",     "CLIENT",    [Log];
    KEY:         String      = parse_text,     "key",        "KEY",       [Log];
    FROM:        Duration    = parse_seconds,  "from",       "FROM",      [Log];
    TO:          Duration    = parse_seconds,  "to",         "TO",        [Log];
    FOLLOW:      ()          = |_| Ok(()),     "follow",     "FOLLOW",    [Log];
}

pub const SHORT_NAMES: [(char, &str); 2] = [('j', JOBS.syntax.name), ('r', RUNS.syntax.name)];

fn parse_text(value: &OsStr) -> Result<String, String> {
    Ok(value.to_string_lossy().into_owned())
}

fn parse_path(value: &OsStr) -> Result<PathBuf, String> {
    Ok(value.into())
}

fn from_str<T: FromStr>(value: &OsStr) -> Result<T, T::Err> {
    value.to_string_lossy().parse()
}

fn one_of<T: Copy>(value: &OsStr, choices: &[(&str, T)], wanted: &str) -> Result<T, String> {
    Ok(choices.iter().find(|(word, _)| value == *word).ok_or(wanted)?.1)
}

/// Adding or multiplying a few such numbers cannot overflow a duration or a size.
fn parse_count(value: &OsStr) -> Result<NonZeroU32, String> {
    from_str(value).map_err(|_| "a whole number from 1 to 4294967295".into())
}

fn parse_seed(value: &OsStr) -> Result<u64, String> {
    from_str(value).map_err(|_| "a whole number below 2^64".into())
}

fn parse_client(value: &OsStr) -> Result<usize, String> {
    from_str(value).map_err(|_| "the number of a client, such as 3".into())
}

fn parse_step(value: &OsStr) -> Result<usize, String> {
    from_str(value).map_err(|_| "the number of a step, such as 3".into())
}

fn parse_level(value: &OsStr) -> Result<u32, String> {
    from_str(value).ok().filter(|level| (1..=3).contains(level)).ok_or("1, 2 or 3".into())
}

fn parse_boolean(value: &OsStr) -> Result<bool, String> {
    one_of(value, &[("0", false), ("1", true)], "0 or 1")
}

fn parse_check(value: &OsStr) -> Result<bool, String> {
    one_of(value, &[("determinism", true)], "determinism")
}

fn parse_viewer(value: &OsStr) -> Result<ExportFormat, String> {
    let viewers = [("perfetto", ExportFormat::Perfetto), ("shiviz", ExportFormat::Shiviz)];
    one_of(value, &viewers, "perfetto or shiviz")
}

fn parse_backend(value: &OsStr) -> Result<String, String> {
    let backend = SETTINGS.iter().find(|setting| setting.name == "BACKEND");
    backend.expect("settings.toml lists the backend").read(&value.to_string_lossy())
}

/// The modes that a word selects. `both` selects two.
fn parse_modes(value: &OsStr) -> Result<Vec<Mode>, String> {
    if value == "both" {
        return Ok(vec![Mode::Os, Mode::Sim]);
    }
    from_str(value).map(|mode| vec![mode]).map_err(|_| "sim, os, process or both".into())
}

/// Lists are separated by commas and spaces.
fn parse_list(value: &OsStr) -> Result<Vec<String>, String> {
    Ok(parse_text(value)?.replace(',', " ").split_whitespace().map(String::from).collect())
}

fn parse_seconds(value: &OsStr) -> Result<Duration, String> {
    let seconds = from_str(value).ok().and_then(|it| Duration::try_from_secs_f64(it).ok());
    seconds.ok_or("a number of seconds, such as 2.35".into())
}
