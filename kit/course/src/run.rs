//! The record of one run of a test. The test's process begins it, `lab` completes it and writes it
//! to its results (`--json`), and `staff` reads it from there.

use crate::{
    Cause, CauseId, CauseKind, FailedAt, MissingFact, Note, PassedLine, RaceSearch, Reached, Seeds,
    Simulated, WakeupDelays,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Not;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Run {
    /// The number of the run among the runs of its test, from 1.
    #[serde(rename = "run", default)]
    pub number: u32,
    pub verdict: RunVerdict,
    /// The reason why the run did not pass, in one line.
    pub what: Option<String>,
    /// The cause of the failure, if the test's process reported it. See [`Run::failure_cause`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    pub seed: u64,
    /// Whether this run repeats the run before it, which failed on a busy machine.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub again: bool,
    /// How late threads woke, if the run failed on real threads and this may be the reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lateness: Option<WakeupDelays>,
    #[serde(rename = "wall_seconds", default, with = "crate::outcome::seconds")]
    pub wall: Duration,
    #[serde(rename = "cpu_seconds", default, with = "crate::outcome::seconds")]
    pub cpu: Duration,
    #[serde(rename = "peak_memory_bytes", default)]
    pub peak_memory: u64,
    /// Warnings from the test, which are not failures.
    #[serde(flatten, with = "crate::note::two_lists")]
    pub notes: Vec<Note>,
    #[serde(default, alias = "passed_lines")]
    pub figures: Vec<PassedLine>,
    /// How many lines the solution printed with `println!` and similar macros.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub printed_lines: u64,
    /// The folder of the run's files, if they were kept.
    pub files: Option<PathBuf>,
    /// The figures of a simulated run; `None` for a run on real threads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub simulated: Option<Simulated>,
    /// What became of the record of a run on real threads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<RunRecord>,
    /// The search for a simulated run that fails like this one on real threads, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed_search: Option<SeedSearch>,
    /// The race behind the failure. Only a failure that is reported in full is examined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub race: Option<RaceSearch>,

    /// The full reason why the run did not pass. The results do not contain this field or the
    /// fields below it.
    #[serde(skip)]
    pub report: String,
    /// The context of a failed check, a panic or a hang.
    #[serde(skip)]
    pub failed_at: Option<FailedAt>,
    /// The seeds that the process of a simulated run received, up to and including the run's own
    /// seed.
    #[serde(skip)]
    pub after_seeds: Option<Seeds>,
    /// Whether a replay needs the earlier seeds, because the seed behaves differently without them.
    #[serde(skip)]
    pub needs_earlier_seeds: bool,
    /// Whether a replay needs the kept choices. This is the case if `lab shrink` found the run,
    /// because the seed alone does not reproduce it.
    #[serde(skip)]
    pub needs_choices: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
pub enum RunRecord {
    Kept {
        file: PathBuf,
    },
    Missing {
        reason: String,
    },
    /// The run is a replay that has left its record. It says nothing about the solution.
    Departed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeedSearch {
    /// How many seeds were simulated, from 0 on.
    pub tried: u64,
    /// The first seed whose failure has the same id.
    pub found: Option<u64>,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RunVerdict {
    #[serde(alias = "passed")]
    Pass,
    /// A check failed or the time ran out on a busy machine, and the test passed when it was
    /// repeated with nothing else running.
    Busy,
    /// A check failed, or the test could not go on.
    #[serde(alias = "failed")]
    Fail,
    Timeout,
    /// A signal ended the test's process.
    Crash,
    Memory,
    /// Two simulations with the same seed differed.
    Differs,
    /// The test could not decide whether the solution is correct.
    Undecided,
    /// The kit or the machine is at fault. The run says nothing about the solution.
    Kit,
    /// The user interrupted the run, so its result is unknown.
    #[default]
    Stopped,
}

impl RunVerdict {
    /// All verdicts in order, each with its word in the results.
    pub const ALL: [(RunVerdict, &str); 10] = [
        (RunVerdict::Pass, "pass"),
        (RunVerdict::Busy, "busy"),
        (RunVerdict::Fail, "fail"),
        (RunVerdict::Timeout, "timeout"),
        (RunVerdict::Crash, "crash"),
        (RunVerdict::Memory, "memory"),
        (RunVerdict::Differs, "differs"),
        (RunVerdict::Undecided, "undecided"),
        (RunVerdict::Kit, "kit"),
        (RunVerdict::Stopped, "stopped"),
    ];

    /// Whether the run says something about the solution. It does not if it was stopped, or if the
    /// kit or the machine was at fault.
    pub fn is_telling(self) -> bool {
        !matches!(self, RunVerdict::Stopped | RunVerdict::Kit)
    }

    /// Whether the solution is at fault.
    pub fn is_failure(self) -> bool {
        use RunVerdict::*;
        matches!(self, Fail | Timeout | Crash | Memory | Differs)
    }

    pub fn as_str(self) -> &'static str {
        RunVerdict::ALL[self as usize].1
    }
}

/// The word for the verdict on the screen.
impl fmt::Display for RunVerdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(&self.as_str().to_uppercase())
    }
}

impl PartialEq<&str> for RunVerdict {
    fn eq(&self, word: &&str) -> bool {
        self.as_str() == *word
    }
}

impl Run {
    /// The facts without which some rules were not checked.
    pub fn missing_facts(&self) -> impl Iterator<Item = &MissingFact> {
        self.notes.iter().flat_map(|note| &note.missing_facts)
    }

    /// Why the run did not pass. If its process reported no cause, the verdict serves as the id.
    pub fn failure_cause(&self) -> Cause {
        let what = self.what.as_deref().unwrap_or_default();
        match (&self.cause, self.verdict) {
            (Some(cause), RunVerdict::Fail | RunVerdict::Crash) => cause.clone(),
            (None, RunVerdict::Fail) => Cause::of_text(what),
            (_, verdict) => {
                let (id, headline) = (verdict.as_str().to_owned(), what.to_owned());
                Cause { kind: CauseKind::Aborted, id, headline, ..Cause::default() }
            }
        }
    }

    /// Whether a simulated run has used up its budget of RPCs or of scheduling points. Such a run
    /// may take a thousand times as long as one that passes.
    pub fn is_over_budget(&self) -> bool {
        let is_budget =
            |cause: &Cause| cause.is(CauseId::MessageStorm) || cause.is(CauseId::Livelock);
        self.verdict == RunVerdict::Fail && self.cause.as_ref().is_some_and(is_budget)
    }

    /// One word for how the run ended. Failed checks, panics and hangs have different words.
    pub fn word(&self) -> String {
        match self.failure_cause().kind {
            _ if self.has_departed() => String::from("DEPARTED"),
            CauseKind::OpenTask => String::from("TODO"),
            CauseKind::Panic => String::from("PANIC"),
            CauseKind::Hang => String::from("HANG"),
            _ => self.verdict.to_string(),
        }
    }

    pub fn has_departed(&self) -> bool {
        self.record == Some(RunRecord::Departed)
    }

    /// The file with the record of a run on real threads, if it is kept.
    pub fn record_file(&self) -> Option<&Path> {
        match &self.record {
            Some(RunRecord::Kept { file }) => Some(file),
            _ => None,
        }
    }

    /// The open task that the run reached, with its place: `raft/src/log.rs:7: 2B: append`.
    pub fn open_task(&self) -> Option<String> {
        let cause = self.failure_cause();
        (cause.kind == CauseKind::OpenTask).then_some(cause.headline)
    }

    /// What went wrong, in a few words, as reports print it.
    pub fn in_brief(&self) -> String {
        match self.marked_claim() {
            Some((_, Some(time))) if self.failure_cause().is(CauseId::OperationSpeed) => {
                format!("operations are too slow: {time}")
            }
            Some((claim, _)) => claim,
            None => self.failure_cause().headline,
        }
    }

    /// If the message begins with a property, returns it and the evidence after it. The property is
    /// marked, because its name alone would read as if it held.
    fn marked_claim(&self) -> Option<(String, Option<&str>)> {
        let Cause { kind, id, headline, .. } = self.failure_cause();
        let is_property = |id: CauseId| id.claim() == headline && id.claims_a_property();
        let mark = match kind {
            CauseKind::BrokenRule => "broken",
            CauseKind::Check if CauseId::from_id(&id).is_some_and(is_property) => "not met",
            _ => return None,
        };
        Some((format!("{mark}: {headline}"), self.after_claim(&headline)))
    }

    /// The rest of the message, if it begins with this claim.
    pub(crate) fn after_claim(&self, claim: &str) -> Option<&str> {
        self.what.as_ref()?.strip_prefix(claim)?.strip_prefix(": ")
    }

    /// The key by which failures are grouped: the run's word, then [`Cause::key`].
    pub fn cause(&self) -> String {
        format!("{} {}", self.word(), self.failure_cause().key())
    }

    /// The reason to repeat this run, if a busy machine may explain its failure. A run that crashed
    /// or used up its memory is not repeated, because lateness does not excuse that.
    pub fn why_again(&self) -> Option<String> {
        let may_be_why = matches!(self.verdict, RunVerdict::Fail | RunVerdict::Timeout);
        let lateness = self.lateness.filter(|it| may_be_why && it.may_explain_failure())?;
        Some(lateness.to_string())
    }

    /// Whether the run is reported. All runs are, except those that passed or were stopped.
    pub fn is_reported(&self) -> bool {
        !matches!(self.verdict, RunVerdict::Pass | RunVerdict::Busy | RunVerdict::Stopped)
    }

    /// The length of the run, to compare it with other runs of its test. For a simulated run, this
    /// is the number of scheduling points, then the seed. On real threads, it is the time in
    /// microseconds, then the number of the run.
    pub fn length(&self) -> (u64, u64) {
        match &self.simulated {
            Some(simulated) => (simulated.points.unwrap_or(u64::MAX), self.seed),
            None => (self.wall.as_micros() as u64, self.number.into()),
        }
    }

    pub fn hash(&self) -> Option<u64> {
        self.simulated.as_ref()?.hash
    }

    pub fn reached(&self) -> Option<Reached> {
        self.simulated.as_ref()?.reached
    }

    /// How long the run took. In simulation, this is virtual time if it is known.
    pub fn seconds(&self) -> f64 {
        let simulated = self.simulated.as_ref().and_then(|it| it.virtual_seconds);
        simulated.unwrap_or(self.wall.as_secs_f64())
    }

    pub fn summary(&self) -> String {
        let Run { verdict, seed, what, .. } = self;
        let what = what.as_deref().unwrap_or("no reason was given");
        format!("{} with seed {seed} after {:.1} s: {what}", verdict.as_str(), self.seconds())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_verdict_has_one_word_for_people_and_programs() {
        for (verdict, word) in RunVerdict::ALL {
            assert_eq!(serde_json::to_value(verdict).expect("a word"), word);
            assert_eq!((verdict.as_str(), verdict.to_string()), (word, word.to_uppercase()));
        }
        let failures = RunVerdict::ALL.iter().filter(|(verdict, _)| verdict.is_failure());
        assert_eq!(failures.count(), 5);
    }

    #[test]
    fn a_failed_check_never_reads_as_if_its_property_held() {
        let failed = |id: CauseId| Run {
            verdict: RunVerdict::Fail,
            what: Some(format!("{}: each takes 40ms", id.claim())),
            cause: Some(Cause::new(CauseKind::Check, id, id.claim())),
            ..Run::default()
        };
        let [slow, unanswered, needless] =
            [CauseId::OperationSpeed, CauseId::ClerkAnswered, CauseId::NeedlessElections]
                .map(failed);
        assert_eq!(slow.in_brief(), "operations are too slow: each takes 40ms");
        assert_eq!(unanswered.in_brief(), "not met: every clerk is answered");
        assert_eq!(needless.in_brief(), "needless elections");
    }

    #[test]
    fn the_fields_that_old_results_lack_have_defaults() {
        let run: Run =
            serde_json::from_str(r#"{"verdict":"fail","what":"late","seed":7}"#).unwrap();
        assert_eq!((run.verdict, run.seconds()), (RunVerdict::Fail, 0.0));
        assert_eq!(run.summary(), "fail with seed 7 after 0.0 s: late");
    }
}
