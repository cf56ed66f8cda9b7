//! The kinds of values that settings have.

use crate::{LogFilter, Mode, Seeds, edition};
use std::ffi::{OsStr, OsString};
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

/// Why a value cannot be read.
#[derive(Debug, Clone, PartialEq)]
pub enum Invalid {
    /// What the value must be, in words that do not contain it.
    MustBe(String),
    /// A whole message, which may quote the value.
    Because(String),
}

impl Invalid {
    pub(crate) fn message(&self, label: &str, value: &OsStr) -> String {
        match self {
            Invalid::MustBe(wanted) => format!("{label} is {value:?}, but must be {wanted}"),
            Invalid::Because(message) => message.clone(),
        }
    }

    /// Says that a variable of the environment is ignored. Its value may be another program's
    /// secret, so the notice never has it.
    pub fn report_as_ignored(&self, name: &str) {
        let why = match self {
            Invalid::MustBe(wanted) => format!("for the kit, it must be {wanted}"),
            Invalid::Because(_) => String::from("set it on the command line to see why"),
        };
        eprintln!("NOTICE: {name} in the environment is ignored; {why}");
    }
}

fn must_be(wanted: &str) -> Invalid {
    Invalid::MustBe(wanted.to_owned())
}

fn trimmed(value: &OsStr) -> String {
    value.to_string_lossy().trim().to_owned()
}

/// The one rule for yes and no.
pub fn switch(value: &OsStr) -> Result<bool, Invalid> {
    match trimmed(value).to_lowercase().as_str() {
        "1" | "y" | "yes" | "true" | "on" => Ok(true),
        "0" | "n" | "no" | "false" | "off" => Ok(false),
        _ => Err(must_be("1, yes, true or on, or else 0, no, false or off")),
    }
}

/// A switch that a simulation knows as this word, if it is in this position.
pub(super) fn word_if(value: &OsStr, position: bool, word: &str) -> Result<String, Invalid> {
    Ok(if switch(value)? == position { word.to_owned() } else { String::new() })
}

pub(super) fn text(value: &OsStr) -> Result<String, Invalid> {
    Ok(value.to_string_lossy().into_owned())
}

pub(super) fn one_of(value: &OsStr, words: &str) -> Result<String, Invalid> {
    let value = trimmed(value);
    if words.split(' ').any(|word| word == value) {
        return Ok(value);
    }
    Err(Invalid::MustBe(match words.rsplit_once(' ') {
        Some((others, last)) => format!("{} or {last}", others.replace(' ', ", ")),
        None => words.to_owned(),
    }))
}

/// A type whose own error says what the value must be.
pub(super) fn parsed<T: FromStr<Err = String>>(value: &OsStr) -> Result<T, Invalid> {
    trimmed(value).parse().map_err(Invalid::MustBe)
}

pub(super) fn number<T: FromStr>(value: &OsStr, wanted: &str) -> Result<T, Invalid> {
    trimmed(value).parse().or(Err(must_be(wanted)))
}

/// Adding or multiplying a few such numbers cannot overflow a duration or a size.
pub(super) fn count(value: &OsStr) -> Result<NonZeroU32, Invalid> {
    number(value, "a whole number from 1 to 4294967295")
}

pub(super) fn seed(value: &OsStr) -> Result<u64, Invalid> {
    number(value, "a whole number below 2^64")
}

pub(super) fn seeds(value: &OsStr) -> Result<Seeds, Invalid> {
    let problem = match trimmed(value).parse::<Seeds>() {
        Ok(seeds) if seeds.count().is_some() => return Ok(seeds),
        Ok(_) => String::from("at most 4294967295 seeds are possible"),
        Err(problem) => problem,
    };
    Err(Invalid::Because(format!("SEEDS (--seeds): {problem}")))
}

pub(super) fn level(value: &OsStr) -> Result<u32, Invalid> {
    match trimmed(value).parse() {
        Ok(level @ 1..=3) => Ok(level),
        _ => Err(must_be("1, 2 or 3")),
    }
}

pub(super) fn probability(value: &OsStr) -> Result<String, Invalid> {
    match trimmed(value).parse::<f64>() {
        Ok(number @ 0.0..=1.0) => Ok(number.to_string()),
        _ => Err(must_be("a number from 0 to 1")),
    }
}

pub(super) fn depth(value: &OsStr) -> Result<String, Invalid> {
    Ok(number::<NonZeroU32>(value, "a whole number, 1 or more")?.to_string())
}

/// A number with a unit: `30m`.
pub(super) fn duration(value: &OsStr) -> Result<Duration, Invalid> {
    let in_unit = |(unit, seconds): (char, u64)| {
        let number: NonZeroU32 = value.to_str()?.strip_suffix(unit)?.parse().ok()?;
        Some(Duration::from_secs(u64::from(number.get()) * seconds))
    };
    let duration = [('s', 1), ('m', 60), ('h', 3600)].into_iter().find_map(in_unit);
    duration.ok_or(must_be("a number of seconds, minutes or hours, such as 90s, 30m or 8h"))
}

pub(super) fn duration_or_seconds(value: &OsStr) -> Result<Duration, Invalid> {
    if count(value).is_ok() { seconds(value) } else { duration(value) }
}

pub(super) fn seconds(value: &OsStr) -> Result<Duration, Invalid> {
    const WANTED: &str = "a number of seconds, such as 2.35";
    Duration::try_from_secs_f64(number(value, WANTED)?).or(Err(must_be(WANTED)))
}

/// The modes that a word selects. `both` selects two.
pub(super) fn modes(value: &OsStr) -> Result<Vec<Mode>, Invalid> {
    match one_of(value, "sim os process both")?.as_str() {
        "both" => Ok(vec![Mode::Os, Mode::Sim]),
        _ => Ok(vec![parsed(value)?]),
    }
}

pub(super) fn log_filter(value: &OsStr) -> Result<LogFilter, Invalid> {
    trimmed(value).parse().map_err(Invalid::Because)
}

/// A program loads its edition before it reads its settings, so this only checks the name.
pub(super) fn loaded_edition(value: &OsStr) -> Result<(), Invalid> {
    let checked = edition().check_asked(trimmed(value).trim_matches(['"', '\'']));
    checked.map_err(|error| Invalid::Because(error.message))
}

/// The pattern in MIT's `RUN="-run Basic"`.
pub(super) fn go_pattern(value: &OsStr) -> Result<String, Invalid> {
    match &words(trimmed(value).replace('=', " ").as_ref())?[..] {
        [flag, pattern] if flag == "-run" || flag == "--run" => text(pattern),
        _ => Err(must_be("like \"-run Basic\"")),
    }
}

/// Words that commas or spaces separate.
pub(super) fn list(value: &OsStr) -> Result<Vec<String>, Invalid> {
    Ok(trimmed(value).replace(',', " ").split_whitespace().map(String::from).collect())
}

pub(super) fn words(value: &OsStr) -> Result<Vec<OsString>, Invalid> {
    let unquoted = |word: &str| word.trim_matches(['"', '\'']).into();
    Ok(trimmed(value).split_whitespace().map(unquoted).collect())
}

/// Some shells do not expand the tilde in `DIR=~/my-raft`.
pub(super) fn path(value: &OsStr) -> Result<PathBuf, Invalid> {
    Ok(match (Path::new(value).strip_prefix("~"), std::env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => value.into(),
    })
}

/// If a file of this name exists, the value is one path, whatever characters it contains.
/// Otherwise the shell expands it, so it may be several paths or a pattern.
pub(super) fn paths(value: &OsStr) -> Result<Vec<OsString>, Invalid> {
    let several = if Path::new(value).exists() { None } else { labos::shell::expanded(value) };
    Ok(several.unwrap_or_else(|| vec![value.into()]))
}
