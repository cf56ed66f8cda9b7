//! Compares the explanation of a kept run with the bug that was planted.

use super::corpus::{RUN_FOLDER, SOURCES_FOLDER};
use super::guilt::{Guilt, function_at};
use super::right_step::{self, NamedStep};
use checks::tree::root;
use course::Result;
use handout::build;
use serde::Deserialize;
use staff::zoo::firing::Firing;
use staff::zoo::patch::Patch;
use std::fs;
use std::path::{Path, PathBuf};

/// How many lines of `look at` count.
const FIRST_LINES: usize = 3;

/// The id of the label `look at`.
const LOOK_AT: &str = "label-look-at";

/// What `lab explain --json` prints: the fields that the score needs.
#[derive(Debug, Deserialize)]
pub struct Explanation {
    findings: Vec<Finding>,
    hint_mistakes: Vec<String>,
    /// The findings, with all their sentences.
    #[serde(skip)]
    pub(super) json: serde_json::Value,
}

#[derive(Debug, Deserialize)]
struct Finding {
    id: String,
    step: Option<NamedStep>,
    #[serde(default)]
    details: Vec<Detail>,
}

#[derive(Debug, Deserialize)]
struct Detail {
    label: Label,
    place: Option<Place>,
}

#[derive(Debug, Deserialize)]
struct Label {
    id: String,
}

#[derive(Debug, Deserialize)]
struct Place {
    file: PathBuf,
    line: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Score {
    pub findings: Vec<String>,
    /// The causes that `make hint LEVEL=3` lists. `None` if the bug names no mistake.
    pub hint: Option<Causes>,
    /// `None` unless the bug is in Raft.
    pub step: Option<StepScore>,
}

/// Where the planted mistake is in a list of causes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Causes {
    NoneListed,
    RightFirst,
    RightLater,
    RightLeftOut,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StepScore {
    pub is_named: bool,
    /// Whether the bug fired in the step.
    pub is_right: bool,
    /// Whether one of the first lines of `look at` is in a function that the bug has changed.
    pub shows_function: bool,
}

/// Lets this tree's runner explain the run that is kept in a folder.
pub fn explanation_of(folder: &Path, test: &str) -> Result<Explanation> {
    let mut lab = course::cargo();
    lab.args(["run", "--quiet", "--package=lab", "--", "explain", "--json", "--test", test]);
    lab.arg("--sources").arg(folder.join(SOURCES_FOLDER)).arg(folder.join(RUN_FOLDER));
    let output = build::output(lab.current_dir(root()))?;
    let unreadable = |error| {
        let said = String::from_utf8_lossy(&output.stderr);
        format!("cannot read the output of lab explain: {error}\n{}", said.trim_end())
    };
    let all: serde_json::Value = serde_json::from_slice(&output.stdout).map_err(unreadable)?;
    let json = all["findings"].clone();
    Ok(Explanation { json, ..serde_json::from_value(all).map_err(unreadable)? })
}

impl Explanation {
    pub fn step(&self) -> Option<NamedStep> {
        self.findings.iter().find_map(|finding| finding.step)
    }
}

impl Score {
    pub fn of(explanation: Explanation, bug: &Patch, guilt: &[Guilt], folder: &Path) -> Score {
        let Explanation { findings, hint_mistakes, .. } = explanation;
        let mistake = bug.mistake.as_deref();
        let is_in_raft = bug.crates.iter().eq(["raft"]);
        Score {
            hint: mistake.map(|mistake| Causes::of(&hint_mistakes, mistake)),
            step: is_in_raft.then(|| StepScore::of(&findings, guilt, folder)),
            findings: findings.into_iter().map(|finding| finding.id).collect(),
        }
    }
}

impl Causes {
    fn of(listed: &[String], right: &str) -> Causes {
        match listed.iter().position(|mistake| mistake == right) {
            Some(0) => Causes::RightFirst,
            Some(_) => Causes::RightLater,
            None if listed.is_empty() => Causes::NoneListed,
            None => Causes::RightLeftOut,
        }
    }

    pub fn has_right_one(self) -> bool {
        matches!(self, Causes::RightFirst | Causes::RightLater)
    }
}

impl StepScore {
    fn of(findings: &[Finding], guilt: &[Guilt], folder: &Path) -> StepScore {
        let named = findings.iter().find_map(|finding| Some((finding, finding.step?)));
        let Some((finding, step)) = named else { return StepScore::default() };
        let run = folder.join(RUN_FOLDER);
        let states = run.join(trace::states::file::NAME);
        let records = trace::states::file::read(&states).unwrap_or_default();

        let rows = finding.details.iter().filter(|detail| detail.label.id == LOOK_AT);
        let mut places = rows.filter_map(|detail| detail.place.as_ref()).take(FIRST_LINES);
        let sources = folder.join(SOURCES_FOLDER);
        StepScore {
            is_named: true,
            is_right: right_step::is_right(step, &records, &Firing::of_run(&run)),
            shows_function: places.any(|place| is_in_guilty_function(place, guilt, &sources)),
        }
    }
}

fn is_in_guilty_function(place: &Place, guilt: &[Guilt], sources: &Path) -> bool {
    let Some(guilt) = guilt.iter().find(|guilt| guilt.file == place.file) else { return false };
    let text = fs::read_to_string(sources.join(&place.file)).unwrap_or_default();
    function_at(&text, place.line).is_some_and(|name| guilt.functions.contains(&name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zoo::sample::bug;
    use serde_json::json;

    /// Scores an explanation whose `look at` has these lines. The guilty function is on line 2.
    fn score(lines: &[usize], mistakes: &[&str]) -> Score {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let files = [
            ("sources/raft/lib.rs", "fn innocent() {}\nfn guilty() {}\n"),
            ("run/fired.txt", "0.5 S1/ticker\n"),
        ];
        let files = files.map(|(path, text)| (path.into(), text.into()));
        build::write(folder.path(), &files.into()).expect("writable");
        let file = "raft/lib.rs";
        let row =
            |label, line| json!({"label": {"id": label}, "place": {"file": file, "line": line}});
        let mut details = vec![row("label-changed", 2)];
        details.extend(lines.iter().map(|line| row(LOOK_AT, *line)));
        let step = json!({"server": 1, "nanoseconds": 500_000_000});
        let explanation = json!({
            "findings": [{"id": "wrong-step", "step": step, "details": details}],
            "hint_mistakes": mistakes,
        });
        let explanation = serde_json::from_value(explanation).expect("valid");
        let guilt =
            Guilt { file: file.into(), lines: [2].into(), functions: ["guilty".into()].into() };
        let bug = Patch { crates: ["raft".into()].into(), ..bug("votes-twice", 1) };
        Score::of(explanation, &bug, &[guilt], folder.path())
    }

    #[test]
    fn only_the_first_three_lines_to_look_at_count() {
        for (lines, shows_function) in
            [(&[1, 1, 2][..], true), (&[1, 1, 1, 2], false), (&[], false)]
        {
            let expected = StepScore { is_named: true, is_right: true, shows_function };
            assert_eq!(score(lines, &[]).step, Some(expected), "{lines:?}");
        }
    }

    #[test]
    fn the_place_of_the_planted_mistake_among_the_causes_is_scored() {
        for (mistakes, expected) in [
            (&[][..], Causes::NoneListed),
            (&["vote-not-checked", "votes-kept"], Causes::RightFirst),
            (&["votes-kept", "vote-not-checked"], Causes::RightLater),
            (&["votes-kept"], Causes::RightLeftOut),
        ] {
            let score = score(&[], mistakes);
            assert_eq!(score.hint, Some(expected));
        }
    }
}
