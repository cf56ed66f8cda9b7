//! The text of a scenario: a line with the format's version, a line with the part, and one step per
//! line. Empty lines and everything after `#` are ignored, and so is a number before a step.

use crate::{Action, Feature, GroupName, Part, Party, Role, Scenario, Step};
use std::fmt;
use std::str::FromStr;

/// The name of the scenario among the files of a run.
pub const FILE_NAME: &str = "scenario.txt";

const FIRST_LINE: &str = "raftlab scenario 1";

/// The number of servers in each group of Lab 4.
const LAB_4_SERVERS: usize = 3;

/// With more commands, the slowest correct leader could not catch up within a test's time.
const MAX_COMMANDS: u32 = 200;

/// A correct leader may copy all entries that a peer lacks for each new command. These limits on
/// large commands, and on the commands from them to the next settle, keep it within its memory.
const MAX_LARGE_BYTES: u32 = 1_000_000;
const MAX_COMMANDS_WITH_LARGE: u32 = 20;

/// The most servers that have a letter.
const MAX_SERVERS: usize = 7;

/// What is wrong with the text of a scenario.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineError {
    /// The number of the line, from 1.
    pub line: usize,
    pub problem: String,
}

impl fmt::Display for LineError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.line, self.problem)
    }
}

impl std::error::Error for LineError {}

impl fmt::Display for Scenario {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(formatter, "{FIRST_LINE}\npart {}", self.part.name)?;
        self.steps.iter().try_for_each(|step| writeln!(formatter, "{step}"))
    }
}

impl FromStr for Scenario {
    type Err = LineError;

    fn from_str(text: &str) -> Result<Scenario, LineError> {
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        let lines = (1..).zip(text.lines()).map(|(number, line)| {
            let (content, _comment) = line.split_once('#').unwrap_or((line, ""));
            (number, content.split_whitespace().collect::<Vec<_>>())
        });
        let mut lines = lines.filter(|(_, words)| !words.is_empty());
        let mut next = || lines.next().unwrap_or((text.lines().count() + 1, Vec::new()));
        let at = |line| move |problem| LineError { line, problem };
        let (line, words) = next();
        check_version(&words).map_err(at(line))?;
        let (line, words) = next();
        let part = read_part(&words).map_err(at(line))?;
        let mut scenario = Scenario { part, steps: Vec::new() };
        for (line, words) in [next()].into_iter().chain(lines) {
            scenario.steps.push(read_step(&words).map_err(at(line))?);
            scenario.check_step(scenario.steps.len() - 1).map_err(at(line))?;
        }
        Ok(scenario)
    }
}

fn check_version(words: &[&str]) -> Result<(), String> {
    match words {
        ["raftlab", "scenario", "1"] => Ok(()),
        ["raftlab", "scenario", version] => {
            Err(format!("this kit reads version 1, not version {version}"))
        }
        _ => Err(format!("a scenario must begin with the line `{FIRST_LINE}`")),
    }
}

fn read_part(words: &[&str]) -> Result<Part, String> {
    let part = match words {
        [word, name] if word.eq_ignore_ascii_case("part") => Part::named(name),
        _ => None,
    };
    let names = || Part::ALL.map(|part| part.name).join(", ");
    part.ok_or_else(|| format!("expected `part` and one of {}", names()))
}

/// Reads a step. The error names the first word that fits no step, and what would fit there.
fn read_step(words: &[&str]) -> Result<Step, String> {
    let is_numbered = words.len() > 1 && words[0].parse::<u32>().is_ok();
    let words = &words[usize::from(is_numbered)..];
    let mut mismatches = Vec::new();
    for reading in Step::readings(words) {
        match reading {
            Ok(step) => return Ok(step),
            Err(mismatch) => mismatches.push(mismatch),
        }
    }
    let furthest = mismatches.iter().map(|it| it.position).max().unwrap_or(0);
    mismatches.retain(|it| it.position == furthest);
    let quoted = |text: &str| if text.contains(' ') { text.into() } else { format!("`{text}`") };
    let mut expected: Vec<String> = mismatches.iter().map(|it| quoted(it.expected)).collect();
    expected.sort_unstable();
    expected.dedup();
    let (fitting, expected) = (words[..furthest].join(" "), expected.join("; "));
    Err(match words.get(furthest) {
        None if furthest == 0 => String::from("expected a step such as `start 3 servers`"),
        Some(word) if furthest == 0 => {
            format!("no step begins with `{word}`; docs/hunt.md lists the steps")
        }
        None => format!("the line ends after `{fitting}`; expected: {expected}"),
        Some(word) => format!("`{word}` does not fit after `{fitting}`; expected: {expected}"),
    })
}

/// How many commands a step counts as. Changes count only where groups have to follow them.
fn command_count(part: Part, step: &Step) -> u32 {
    match step.feature() {
        Some(Feature::Configurations) if !part.has(Feature::Groups) => 1,
        _ => step.entry_count(),
    }
}

fn check_large_commands(steps: &[Step]) -> Result<(), String> {
    let bytes_of = |step: &Step| match step {
        Step::GiveLarge { commands, size, .. } => commands.0 * size.0,
        _ => 0,
    };
    let bytes: u32 = steps.iter().map(bytes_of).sum();
    if bytes > MAX_LARGE_BYTES {
        return Err(format!("{bytes} bytes are too many; the limit is {MAX_LARGE_BYTES}"));
    }
    let unsettled = steps.rsplit(|step| *step == Step::Settle {}).next().unwrap_or_default();
    let with_large = unsettled.iter().skip_while(|step| bytes_of(step) == 0);
    match with_large.map(Step::entry_count).sum() {
        ..=MAX_COMMANDS_WITH_LARGE => Ok(()),
        count => Err(format!(
            "{count} commands are too many from a large one to the next `settle`; the limit is \
             {MAX_COMMANDS_WITH_LARGE}"
        )),
    }
}

impl Scenario {
    /// Whether the part can play all steps.
    pub fn is_playable(&self) -> bool {
        !self.steps.is_empty() && (0..self.steps.len()).all(|index| self.check_step(index).is_ok())
    }

    fn check_step(&self, index: usize) -> Result<(), String> {
        let (mut step, part, servers) = (self.steps[index].clone(), self.part, self.servers());
        if step.starts_servers() != (index == 0) {
            return Err(String::from("the first step must start the servers, and no other may"));
        }
        if !self.has_features_for(&step) {
            return Err(format!("part {} cannot play the step `{step}`", part.name));
        }
        if part.has(Feature::Configurations) && servers != LAB_4_SERVERS {
            return Err(format!("part {} needs {LAB_4_SERVERS} servers, not {servers}", part.name));
        }
        let commands: u32 = self.steps[..=index].iter().map(|it| command_count(part, it)).sum();
        if commands > MAX_COMMANDS {
            return Err(format!("{commands} commands are too many; the limit is {MAX_COMMANDS}"));
        }
        check_large_commands(&self.steps[..=index])?;
        if part.has(Feature::Groups)
            && let Some(group) = step.groups().iter().find(|it| !GroupName::REAL.contains(it))
        {
            return Err(format!("part {} has the groups 100 to 102, not {group}", part.name));
        }
        if servers > MAX_SERVERS {
            return Err(format!("{servers} servers are too many; the limit is {MAX_SERVERS}"));
        }
        if let Step::Intercept { action: Action::Duplicate, message, .. } = step
            && message.is_reply
        {
            return Err(String::from("a call returns one reply; duplicate a request instead"));
        }
        let is_unknown =
            |role: &Role| matches!(role, Role::Letter(it) if usize::from(*it) >= servers);
        match step.roles_mut().into_iter().find(|role| is_unknown(role)) {
            Some(role) => {
                let last = Role::Letter(servers as u8 - 1);
                Err(format!("no server plays {role}; the last role in this scenario is {last}"))
            }
            None => Ok(()),
        }
    }

    fn has_features_for(&self, step: &Step) -> bool {
        let exists = |party: Party| match party {
            Party::Client(_) => self.part.has_clients(),
            Party::Group(_) => self.part.has(Feature::Groups),
            Party::Anyone | Party::Server(_) => true,
        };
        let needs_clients = matches!(step, Step::Confine { .. } | Step::WaitForClients {});
        step.feature().is_none_or(|feature| self.part.has(feature))
            && step.parties().into_iter().all(exists)
            && (!needs_clients || self.part.has_clients())
    }
}

#[cfg(test)]
mod tests;
