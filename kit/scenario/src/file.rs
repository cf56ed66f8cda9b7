//! The text of a scenario: a line with the format's version, a line with the part, and one step per
//! line. Empty lines and everything after `#` are ignored, and so is a number before a step. The
//! scenario in a report of the hunt can be read too.

pub(crate) mod comments;
pub(crate) mod lines;
pub(crate) mod pasted;
mod version_1;

use crate::check::Totals;
use crate::{Edition, Part, Scenario, Step};
use course::DEFAULT_EDITION;
use lines::Line;
use std::fmt;
use std::str::FromStr;

/// The name of the scenario among the files of a run.
pub const FILE_NAME: &str = "scenario.txt";

/// The version follows these words.
const FIRST_WORDS: &str = "raftlab scenario";

/// Units that people may expect, but that no step has.
const OTHER_UNITS: &str = "ms msec millisecond milliseconds s sec secs second seconds min minute \
    minutes us µs ns 毫秒 秒 b kb kib mb mib";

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
        let first_line = first_line(self.version(), self.part.edition);
        writeln!(formatter, "{first_line}\npart {}", self.part.name)?;
        self.steps.iter().try_for_each(|step| writeln!(formatter, "{step}"))
    }
}

impl FromStr for Scenario {
    type Err = LineError;

    fn from_str(text: &str) -> Result<Scenario, LineError> {
        crate::edition().parse(text)
    }
}

impl Edition {
    fn parse(&self, text: &str) -> Result<Scenario, LineError> {
        let (mut lines, end) = lines::split(text);
        if let Some((heading, _)) = find_heading(&lines) {
            lines = pasted::with_letters(lines, heading);
        }
        let missing = Line { number: end, text: String::new() };
        let (version, part, steps) = match find_heading(&lines) {
            Some((heading, name)) => {
                let version = pasted::version(&lines, heading);
                lines[heading].read(|line| check_edition(line, self, version))?;
                (
                    version,
                    lines[heading].read(|_| read_part(&name, self))?,
                    pasted::step_lines(&lines, heading)?,
                )
            }
            None => {
                let version =
                    lines.first().unwrap_or(&missing).read(|line| read_version(line, self))?;
                let part =
                    lines.get(1).unwrap_or(&missing).read(|line| read_part_line(line, self))?;
                (version, part, &lines[2..])
            }
        };
        let mut scenario = Scenario { part, steps: Vec::new() };
        let mut totals = Totals::default();
        for line in steps.iter().chain(steps.is_empty().then_some(&missing)) {
            scenario.steps.push(line.read(|line| read_step_in(version, part, line))?);
            totals
                .add_next(&scenario)
                .map_err(|problem| LineError { line: line.number, problem })?;
        }
        Ok(scenario)
    }

    /// Reads a file in UTF-8, or in UTF-16 with a byte order mark.
    ///
    /// # Errors
    /// If a line is invalid.
    pub fn read(&self, bytes: &[u8]) -> Result<Scenario, LineError> {
        self.parse(&lines::decode(bytes))
    }

    /// Whether a file begins like a scenario, even if it is invalid.
    pub fn is_scenario(&self, bytes: &[u8]) -> bool {
        let (lines, _) = lines::split(&lines::decode(bytes));
        lines.first().is_some_and(|line| line.text.to_lowercase().starts_with(FIRST_WORDS))
            || lines.get(1).is_some_and(|line| read_part_line(line, self).is_ok())
            || find_heading(&lines).is_some()
    }

    /// Returns the part that a file names, even if the file is invalid.
    pub fn part_named_in(&self, bytes: &[u8]) -> Option<Part> {
        let (lines, _) = lines::split(&lines::decode(bytes));
        match find_heading(&lines) {
            Some((_, name)) => read_part(&name, self).ok(),
            None => lines.iter().find_map(|line| read_part_line(line, self).ok()),
        }
    }
}

impl Line {
    /// Reads the line with `reader`. An error gets the number of the line.
    fn read<T>(&self, reader: impl FnOnce(&Line) -> Result<T, String>) -> Result<T, LineError> {
        reader(self).map_err(|mut problem| {
            if self.text.contains([char::REPLACEMENT_CHARACTER, '\0']) {
                problem = String::from("the file is not UTF-8 text; save it as UTF-8");
            }
            LineError { line: self.number, problem }
        })
    }
}

/// Returns the index of the heading of a pasted scenario, and the name of its part.
fn find_heading(lines: &[Line]) -> Option<(usize, String)> {
    lines.iter().enumerate().find_map(|(index, line)| Some((index, pasted::part_in_heading(line)?)))
}

fn first_line(version: u32, edition: &str) -> String {
    match edition {
        DEFAULT_EDITION => format!("{FIRST_WORDS} {version}"),
        _ => format!("{FIRST_WORDS} {version}, edition {edition}"),
    }
}

fn read_version(line: &Line, edition: &Edition) -> Result<u32, String> {
    match line.text.to_lowercase().split_whitespace().collect::<Vec<_>>()[..] {
        ["raftlab", "scenario", version] | ["raftlab", "scenario", version, "edition", _] => {
            let version = version.trim_end_matches(',');
            match version.parse() {
                Ok(known @ (1 | 2)) => check_edition(line, edition, known).map(|()| known),
                _ => Err(format!("this kit reads versions 1 and 2, not version {version}")),
            }
        }
        _ => Err(format!("a scenario must begin with the line `{}`", first_line(1, edition.name))),
    }
}

/// Checks the edition that the first line of a file, or the heading in a report, names.
fn check_edition(line: &Line, edition: &Edition, version: u32) -> Result<(), String> {
    let text = line.text.to_lowercase();
    let mut after = text.split([' ', ',']).skip_while(|word| *word != "edition").skip(1);
    match after.find(|word| !word.is_empty()).unwrap_or(DEFAULT_EDITION) {
        name if name == edition.name => Ok(()),
        other => Err(format!(
            "this scenario is for the edition {other}, but this workspace has the edition {}; \
             its own scenarios begin with `{}`",
            edition.name,
            first_line(version, edition.name)
        )),
    }
}

/// Reads `part 2A`, `part: PartA` or `Part A`.
fn read_part_line(line: &Line, edition: &Edition) -> Result<Part, String> {
    let text = line.text.to_lowercase().replace([' ', ':', '-', '_'], "");
    read_part(text.strip_prefix("part").unwrap_or_default(), edition)
}

fn read_part(name: &str, edition: &Edition) -> Result<Part, String> {
    let names = || edition.parts().iter().map(|part| part.name).collect::<Vec<_>>().join(", ");
    let part = edition.part(name.trim_start_matches("part"));
    part.ok_or_else(|| format!("expected `part` and one of {}", names()))
}

/// Reads a step with the meaning that it has in this version.
fn read_step_in(version: u32, part: Part, line: &Line) -> Result<Step, String> {
    let step = read_step(&line.numbered_words().1)?;
    if version > 1 {
        return Ok(step);
    }
    version_1::meaning(&step, part).ok_or_else(|| {
        let line = first_line(2, part.edition);
        format!("version 1 has no action `{step}`: begin the file with `{line}`")
    })
}

/// Reads a step. The error names the first word that fits no step, and what would fit there.
fn read_step(words: &[&str]) -> Result<Step, String> {
    let mut mismatches = Vec::new();
    for reading in Step::readings(words) {
        match reading {
            Ok(step) => return Ok(step),
            Err(mismatch) => mismatches.push(mismatch),
        }
    }
    let furthest = mismatches.iter().map(|it| it.position).max().unwrap_or(0);
    mismatches.retain(|it| it.position == furthest);
    let amount = mismatches.iter().find(|mismatch| mismatch.expected.starts_with(char::is_numeric));
    if let Some((unit, amount)) = other_unit(&words[furthest..]).zip(amount) {
        return Err(format!("scenarios have no unit `{unit}`; expected: {}", amount.expected));
    }
    let quoted = |text: &str| if text.contains(' ') { text.into() } else { format!("`{text}`") };
    let mut expected: Vec<String> = mismatches.iter().map(|it| quoted(it.expected)).collect();
    expected.sort_unstable();
    expected.dedup();
    let (fitting, expected) = (words[..furthest].join(" "), expected.join("; "));
    Err(match words.get(furthest) {
        None if furthest == 0 => String::from("expected an action such as `start 3 servers`"),
        Some(word) if furthest == 0 => {
            format!("no action begins with `{word}`; docs/scenario-files.md lists the actions")
        }
        None => format!("the line ends after `{fitting}`; expected: {expected}"),
        Some(word) => format!("`{word}` does not fit after `{fitting}`; expected: {expected}"),
    })
}

/// Returns the unit if the words begin with an amount such as `100 ms` or `2s`.
fn other_unit<'w>(words: &[&'w str]) -> Option<&'w str> {
    let first = words.first()?;
    let unit = match first.trim_start_matches(|next: char| next.is_ascii_digit() || next == '.') {
        "" => words.get(1)?,
        rest if rest.len() < first.len() => rest,
        _ => return None,
    };
    OTHER_UNITS.split(' ').any(|other| other.eq_ignore_ascii_case(unit)).then_some(unit)
}

#[cfg(test)]
mod tests;
