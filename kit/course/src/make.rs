//! Turns a call of make into a command line. The makefiles forward each target to `lab` or `staff`,
//! as `make TARGET NAME...`. The names are those of the settings on make's command line. The values
//! of all settings are in the environment.

use crate::{MAKE, TestRequest};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::Command;

/// The settings that become arguments of `lab` or `staff`.
const FORWARDED_SETTINGS: &str = "AS BARE BUG CHECK CHOICES CLIENT COURSE DEADLINE DIR DIRS \
    EDITION FILE FILES FIRST FOLLOW FOR FRESH FROM FULL GIT HISTORIES JOBS JSON KEEP KEPT KEY \
    LEVEL N NAME NAMES OPTIMIZED OUT PARTS RECORD REPORTS RESUME RUN RUNS SEED SEEDS SERVERS \
    SHARD SPARE STEP STEPS TEST THROUGH TO TOPICS UNOPTIMIZED";

/// The variables in which make passes its own command line on.
const MAKE_VARIABLES: [&str; 4] = ["MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "MFLAGS"];

/// The starts of the names of variables that other programs read.
const FOREIGN_PREFIXES: &str =
    "CARGO CC CLICOLOR COLUMNS GUIDE LAB_ LINES NO_COLOR PATH PROPTEST_ RUST TMPDIR";

/// A target with its settings, and the command line that has been made of them so far.
#[derive(Debug)]
pub struct Make {
    pub target: String,
    /// The names of the settings on make's command line.
    command_line_settings: Vec<String>,
    variables: BTreeMap<OsString, OsString>,
    /// The names of the settings whose values have been read.
    read: RefCell<BTreeSet<String>>,
    line: Vec<OsString>,
}

impl Make {
    /// Returns the call of make if a program's arguments are one. Reports unknown settings.
    pub fn forwarded(arguments: &[OsString]) -> Option<Make> {
        let (_, words) = arguments.split_first().filter(|(first, _)| *first == "make")?;
        let make = Make::new(words, env::vars_os().collect());
        make.command_line_settings
            .iter()
            .filter_map(|name| unknown_setting_notice(name))
            .for_each(|notice| eprintln!("{notice}"));
        Some(make)
    }

    /// Takes the words after `make`, and the variables of the environment.
    pub fn new(words: &[OsString], variables: BTreeMap<OsString, OsString>) -> Make {
        let mut words = words.iter().map(|word| word.to_string_lossy().into_owned());
        let target = words.next().unwrap_or_default();
        let (command_line_settings, read) = (words.collect(), RefCell::default());
        Make { target, command_line_settings, variables, read, line: Vec::new() }
    }

    /// Removes all settings from the environment of a command, so that they do not change how it
    /// runs tests.
    pub fn clear(command: &mut Command) {
        TestRequest::default().apply_to(command);
        for name in FORWARDED_SETTINGS.split(' ').chain(MAKE_VARIABLES) {
            command.env_remove(name);
        }
    }

    /// The names of all settings.
    pub fn settings() -> impl Iterator<Item = &'static str> {
        FORWARDED_SETTINGS.split(' ').chain(TestRequest::names())
    }

    /// Whether make's command line has this setting, even without a value.
    pub fn is_given(&self, name: &str) -> bool {
        self.command_line_settings.iter().any(|command_line_settings| command_line_settings == name)
    }

    /// The value of a setting. An empty setting counts as not set.
    pub fn value(&self, name: &str) -> Option<&OsStr> {
        debug_assert!(Make::settings().any(|known| known == name), "{name} is not listed");
        self.read.borrow_mut().insert(name.to_owned());
        let value = self.variables.get(OsStr::new(name));
        value.map(OsString::as_os_str).filter(|it| !it.as_encoded_bytes().trim_ascii().is_empty())
    }

    /// Lets a setting on make's command line stand for another one, unless that has a value itself.
    pub fn use_instead(&mut self, given: &str, meant: &str) {
        if self.is_given(given)
            && self.value(meant).is_none()
            && let Some(value) = self.variables.remove(OsStr::new(given))
        {
            self.variables.insert(meant.into(), value);
        }
    }

    /// Whether a setting is set, and not to 0.
    pub fn is_on(&self, name: &str) -> bool {
        self.value(name).is_some_and(|value| value != "0")
    }

    /// The words of a setting.
    pub fn words(&self, name: &str) -> Vec<String> {
        let value = self.value(name).unwrap_or_default().to_string_lossy();
        value.split_whitespace().map(|word| word.trim_matches(['"', '\'']).to_owned()).collect()
    }

    pub fn add(&mut self, words: impl IntoIterator<Item = impl Into<OsString>>) -> &mut Make {
        self.line.extend(words.into_iter().map(Into::into));
        self
    }

    /// Adds an option for each of these settings that is set: `JOBS=2` becomes `--jobs=2`.
    pub fn options(&mut self, names: &str) -> &mut Make {
        for name in names.split(' ') {
            self.option(name, &name.to_lowercase());
        }
        self
    }

    /// Adds a setting as an option of another name.
    pub fn option(&mut self, name: &str, option: &str) -> &mut Make {
        let start = OsString::from(format!("--{option}="));
        self.add(self.value(name).map(|value| OsString::from_iter([&*start, value])))
    }

    /// Adds a flag for each of these settings that is on: `KEEP=1` becomes `--keep`.
    pub fn flags(&mut self, names: &str) -> &mut Make {
        let on: Vec<&str> = names.split(' ').filter(|name| self.is_on(name)).collect();
        self.add(on.iter().map(|name| format!("--{}", name.to_lowercase())))
    }

    pub fn add_words(&mut self, name: &str) -> &mut Make {
        self.add(self.words(name))
    }

    /// Adds a setting as one argument.
    pub fn path(&mut self, name: &str) -> &mut Make {
        self.add(self.value(name).map(OsStr::to_owned))
    }

    /// Adds the paths in a setting. If a file of this name exists, the setting is one path,
    /// whatever characters it contains. Otherwise the shell expands it, so it may be several paths
    /// or a pattern.
    pub fn paths(&mut self, name: &str) -> &mut Make {
        let several = self.value(name).filter(|value| !Path::new(value).exists());
        match several.and_then(labos::shell::expanded) {
            Some(paths) => self.add(paths),
            None => self.path(name),
        }
    }

    /// Returns the settings on make's command line that have a value, but that the command line has
    /// not been made of. Settings that programs read from the environment are not among them.
    pub fn unused_settings(&self) -> Vec<&'static str> {
        let is_unused = |name: &&str| self.is_given(name) && !self.read.borrow().contains(*name);
        let unused = FORWARDED_SETTINGS.split(' ').filter(is_unused);
        unused.filter(|name| self.value(name).is_some()).collect()
    }

    /// Takes the command line.
    pub fn line(&mut self) -> Vec<OsString> {
        std::mem::take(&mut self.line)
    }
}

/// Returns the notice about a setting, if it is unknown. That is not an error, because the setting
/// may be meant for a student's own code or makefile.
fn unknown_setting_notice(name: &str) -> Option<String> {
    let is_of_others = FOREIGN_PREFIXES.split(' ').any(|start| name.starts_with(start));
    if is_of_others || Make::settings().any(|known| known == name) {
        return None;
    }
    let distance = |known: &&str| strsim::osa_distance(&name.to_uppercase(), known);
    // A short name is one letter away from many others.
    let is_close = |known: &&str| distance(known) <= usize::from(known.len() > 3);
    let advice = match Make::settings().filter(is_close).min_by_key(distance) {
        Some(known) => format!("did you mean {known}?"),
        None => format!("`{MAKE} help-all` lists the settings"),
    };
    Some(format!("NOTICE: unknown setting {name} is ignored; {advice}"))
}

#[cfg(test)]
mod tests;
