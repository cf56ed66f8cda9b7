//! The list of expected failures, `checks/originals.toml`.

use serde::Deserialize;

/// How a test fails.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureMode {
    ToCompile,
    OnRealThreads,
    Simulated,
    /// Used only in the list: the test fails with some seeds, so it may also pass.
    WithSomeSeeds,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExpectedFailures {
    /// The version whose tests of std the list describes, such as `1.95`.
    pub rust: String,
    group: Vec<FailureGroup>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FailureGroup {
    fails: Vec<FailureMode>,
    reason: String,
    /// Names, in which one `*` can stand for any text.
    tests: Vec<String>,
}

impl ExpectedFailures {
    pub fn contains(&self, test: &str, how: FailureMode) -> bool {
        let covers = |it: &FailureMode| {
            *it == how || (*it, how) == (FailureMode::WithSomeSeeds, FailureMode::Simulated)
        };
        let groups = self.group.iter().filter(|group| group.fails.iter().any(covers));
        groups.flat_map(|group| &group.tests).any(|pattern| matches_pattern(pattern, test))
    }

    /// Returns a notice for each entry that matches no test, or a test that does not fail that way.
    pub fn outdated_entries(
        &self,
        tests: &[&str],
        failed: impl Fn(&str, FailureMode) -> bool,
    ) -> Vec<String> {
        let mut notices = Vec::new();
        for FailureGroup { fails, reason, tests: patterns } in &self.group {
            for pattern in patterns {
                let mut matching =
                    tests.iter().filter(|test| matches_pattern(pattern, test)).peekable();
                if matching.peek().is_none() {
                    notices.push(format!("no test is named {pattern}"));
                }
                let is_news = |test, how| how != FailureMode::WithSomeSeeds && !failed(test, how);
                let passing = matching.filter(|test| fails.iter().any(|how| is_news(test, *how)));
                let reason = reason.replace('\n', " ");
                notices.extend(passing.map(|test| format!("{test} passes, despite \"{reason}\"")));
            }
        }
        notices
    }
}

fn matches_pattern(pattern: &str, test: &str) -> bool {
    let around =
        |(start, end)| test.strip_prefix::<&str>(start).is_some_and(|it| it.ends_with(end));
    pattern.split_once('*').map_or(pattern == test, around)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_covers_only_its_tests_and_its_way_to_fail() {
        let list = "rust = '1.95'\n\
            [[group]]\nfails = ['to-compile']\nreason = 'r'\ntests = ['a::*_x', 'gone']\n\
            [[group]]\nfails = ['with-some-seeds']\nreason = 's'\ntests = ['b']";
        let list: ExpectedFailures = toml::from_str(list).expect("a list");
        assert!(
            list.contains("a::1_x", FailureMode::ToCompile)
                && list.contains("b", FailureMode::Simulated)
        );
        assert!(!list.contains("a::1_y", FailureMode::ToCompile));
        assert!(!list.contains("b", FailureMode::OnRealThreads));
        let notices = list.outdated_entries(&["a::1_x", "a::2_x", "b"], |test, _| test == "a::1_x");
        assert_eq!(notices, ["a::2_x passes, despite \"r\"", "no test is named gone"]);
    }
}
