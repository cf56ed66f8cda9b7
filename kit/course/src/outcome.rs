//! The parts of a [`Run`](crate::Run) that only the test's process knows.

use crate::{Reached, WaitingThreads};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// A line for a passed test, as the course prints it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PassedLine {
    /// The course's title, with the part: "Test (2A): initial election".
    pub title: String,
    #[serde(flatten)]
    pub figures: Figures,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    #[serde(rename = "seconds", with = "seconds")]
    pub duration: Duration,
    pub servers: usize,
    /// The number of RPCs sent, answered or not.
    pub rpcs: u64,
    #[serde(flatten)]
    pub work: Work,
}

/// The columns that differ between labs. In JSON, the names of the fields tell them apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Work {
    Agreement {
        /// The total size of all requests and of the replies that arrived, in bytes.
        bytes: u64,
        /// The number of commands agreed on: the increase of the highest applied index.
        agreements: u64,
    },
    Service {
        operations: u64,
    },
}

impl Figures {
    pub fn line(self, title: &str) -> PassedLine {
        PassedLine { title: title.to_owned(), figures: self }
    }
}

impl PassedLine {
    /// The line that is printed before a passed line: "Test (2A): initial election ...".
    pub fn heading(title: &str) -> String {
        format!("{title} ...")
    }
}

/// Formats the course's line, `  ... Passed --` and the columns, without the heading.
impl fmt::Display for PassedLine {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Figures { duration, servers, rpcs, work } = &self.figures;
        let seconds = duration.as_secs_f64();
        write!(formatter, "  ... Passed --  {seconds:4.1}  {servers} ")?;
        match work {
            Work::Agreement { bytes, agreements } => {
                write!(formatter, "{rpcs:4} {bytes:7} {agreements:4}")
            }
            Work::Service { operations } => write!(formatter, "{rpcs:5} {operations:4}"),
        }
    }
}

/// The context of a test's failure, in addition to the message.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct FailedAt {
    /// When the test failed, in seconds since it began.
    pub seconds: f64,
    /// The first line of the message in its parts, if a check has failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evidence: Option<crate::Evidence>,
    /// The rest of the message, without its first line and the servers. It shows the evidence.
    pub shown_by: String,
    /// The servers as the test last saw them, one line per server.
    pub servers: String,
    /// The thread that detected the failure, such as `S1/ticker`.
    pub thread: String,
    /// The source line that detected the failure, usually in the test.
    pub place: Option<String>,
    /// The last known line of the student's code in that thread.
    pub your_line: Option<String>,
    /// The status of each leader's service, after the leader's name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leader_statuses: Vec<String>,
    /// The table of `waiting` as text, for other programs that read the outcome.
    pub threads: String,
    /// The threads and what they are waiting for, if that may be the reason.
    #[serde(default, skip_serializing_if = "WaitingThreads::is_empty")]
    pub waiting: WaitingThreads,
    /// A test without events tells the story of its failure itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub story: Option<ToldStory>,
}

/// The lines of a test's log that concern its failure.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ToldStory {
    pub heading: String,
    /// The oldest row is the first.
    pub rows: Vec<ToldRow>,
    /// The other servers of the test have nothing to do with the failure.
    pub servers: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ToldRow {
    pub seconds: f64,
    pub text: String,
    /// A small screen loses the rows from the highest rank down.
    pub rank: usize,
}

/// The figures of a simulated run. Most of them are unknown if the run crashed its process.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Simulated {
    /// Virtual time from the beginning of the run to its end, in seconds.
    pub virtual_seconds: Option<f64>,
    /// How many scheduling points the run passed.
    pub points: Option<u64>,
    /// The hash of all events. Runs with the same hash behaved identically.
    #[serde(default, with = "sixteen_digits")]
    pub hash: Option<u64>,
    /// How the scheduler chose threads and which threads were late, written as settings:
    /// `PREEMPT=0.3 LATE=off`.
    pub policy: Option<String>,
    /// How far the run followed the choices of an earlier run, if it was given any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub followed: Option<String>,
    /// The situations that the run reached. `None` if they are unknown because its messages report
    /// no facts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reached: Option<Reached>,
    /// How far a hunt played its scenario. `None` in other tests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub playback: Option<Playback>,
}

/// What happened to the steps of a hunt's scenario in one run. Steps are numbered from 1.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Playback {
    /// Which server plays which letter: `A is S2, B is S0`.
    pub roles: String,
    /// The last step that began. The final `settle` has the number after the last step.
    pub last_step: usize,
    pub steps_without_effect: Vec<usize>,
}

/// A duration as a number of seconds.
pub(crate) mod seconds {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
    use std::time::Duration;

    pub(crate) fn serialize<S: Serializer>(time: &Duration, to: S) -> Result<S::Ok, S::Error> {
        time.as_secs_f64().serialize(to)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Duration, D::Error> {
        Duration::try_from_secs_f64(f64::deserialize(from)?).map_err(de::Error::custom)
    }
}

/// Stores a 64-bit number as text, because not every JSON reader can represent it as a number.
mod sixteen_digits {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

    pub(super) fn serialize<S: Serializer>(hash: &Option<u64>, to: S) -> Result<S::Ok, S::Error> {
        hash.map(|hash| format!("{hash:016x}")).serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u64>, D::Error> {
        let digits = Option::<String>::deserialize(from)?;
        digits.map(|digits| u64::from_str_radix(&digits, 16).map_err(de::Error::custom)).transpose()
    }
}
