//! The `LOG` setting, which selects the log lines to write: `LOG=raft=debug,labrpc=info`. The
//! runner parses it to report mistakes before any test runs, and the test's process applies it.

use log::LevelFilter;
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// The topic of the lines that a solution prints with `println!` and similar macros.
pub const PRINTED_TOPIC: &str = "print";

/// Levels by topic. A topic covers everything beneath it: `raft` covers `raft::election`, but not
/// `raft_tests`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogFilter {
    /// The level of topics that no rule covers.
    default_level: LevelFilter,
    rules: Vec<(String, LevelFilter)>,
}

/// By default, the log shows the steps of the test.
impl Default for LogFilter {
    fn default() -> LogFilter {
        LogFilter { default_level: LevelFilter::Info, rules: Vec::new() }
    }
}

impl LogFilter {
    /// A filter that accepts all lines of all topics.
    pub fn everything() -> LogFilter {
        LogFilter { default_level: LevelFilter::Trace, rules: Vec::new() }
    }

    /// The level of the longest rule that covers `topic`.
    pub fn level_for(&self, topic: &str) -> LevelFilter {
        let covering = self.rules.iter().filter(|(rule, _)| covers(rule, topic));
        covering.max_by_key(|(rule, _)| rule.len()).map_or(self.default_level, |(_, level)| *level)
    }

    pub fn unmatched_topic(&self, topics: &BTreeSet<String>) -> Option<&str> {
        let is_idle = |rule: &&str| !topics.iter().any(|topic| covers(rule, topic));
        self.rules.iter().map(|(rule, _)| rule.as_str()).find(is_idle)
    }

    pub fn most_verbose(&self) -> LevelFilter {
        self.rules.iter().map(|(_, level)| *level).fold(self.default_level, Ord::max)
    }
}

fn covers(rule: &str, topic: &str) -> bool {
    topic.strip_prefix(rule).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

impl FromStr for LogFilter {
    type Err = String;

    /// Reads `topic=level` and bare levels, separated by commas. A bare level applies to all topics
    /// without their own level.
    fn from_str(text: &str) -> Result<LogFilter, String> {
        let mut filter = LogFilter::default();
        for rule in text.split(',').map(str::trim).filter(|rule| !rule.is_empty()) {
            match rule.split_once('=') {
                Some((topic, level)) => {
                    filter.rules.push((topic.trim().to_string(), level_named(level, text)?));
                }
                None => filter.default_level = level_named(rule, text)?,
            }
        }
        Ok(filter)
    }
}

/// Prints the filter as the user would type it. The level of other topics is left out if it is the
/// default, unless there are no rules.
impl fmt::Display for LogFilter {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let level = |level: LevelFilter| level.as_str().to_lowercase();
        let rules = self.rules.iter().map(|(topic, rule)| format!("{topic}={}", level(*rule)));
        let other_topics =
            self.default_level != LogFilter::default().default_level || self.rules.is_empty();
        let other_topics = other_topics.then(|| level(self.default_level));
        let all: Vec<String> = other_topics.into_iter().chain(rules).collect();
        formatter.write_str(&all.join(","))
    }
}

fn level_named(name: &str, text: &str) -> Result<LevelFilter, String> {
    name.trim().parse().map_err(|_| {
        format!(
            "LOG={text}: {name:?} is not a level. Levels are off, error, warn, info, debug and \
             trace, as in LOG=raft=debug,labrpc=info"
        )
    })
}

#[test]
fn a_filter_has_topics_and_levels() {
    for text in ["", "debug", "raft=debug,labrpc=info", " raft = TRACE , warn,", "raft::log=off"] {
        assert!(text.parse::<LogFilter>().is_ok(), "{text}");
    }
}
