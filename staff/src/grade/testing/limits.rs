//! The limits of a test that staff set in the environment. Grading clears the environment of the
//! tests, so it passes these variables on by name.

use crate::grade::rules::GradingRules;
use course::{Result, TestRequest};
use std::ffi::OsString;
use std::time::Duration;

const TIME_LIMIT: &str = "LAB_TIME_LIMIT";
const MEMORY: &str = "LAB_MEMORY_MIB";
const STACK: &str = "RUST_MIN_STACK";
const WATCHDOG: &str = "LAB_WATCHDOG";

pub(crate) const LIMIT_VARIABLES: [&str; 4] = [TIME_LIMIT, MEMORY, STACK, WATCHDOG];

#[derive(Debug, Default, PartialEq)]
pub(crate) struct TestLimits {
    /// The variables for the environment of the tests.
    pub variables: Vec<(&'static str, OsString)>,
    /// Tells the staff what became of each variable in their environment.
    pub notices: Vec<String>,
}

impl TestLimits {
    /// Reads the limits from an environment. `variable` looks up a name in it. The `time_limit` of
    /// the rules replaces that of the environment.
    pub(crate) fn read(
        rules: &GradingRules,
        variable: impl Fn(&str) -> Option<OsString>,
    ) -> Result<TestLimits> {
        let mut limits = TestLimits::default();
        for name in LIMIT_VARIABLES {
            let value = variable(name).unwrap_or_default();
            let value = value.to_string_lossy().trim().to_owned();
            if value.is_empty() {
                continue;
            }
            validate(name, &value)?;
            if name == TIME_LIMIT && rules.time_limit.is_some() {
                limits.notices.push(format!("{name} is ignored, because the rules set time_limit"));
            } else {
                limits.notices.push(format!("the tests run with {name}={value}"));
                limits.variables.push((name, value.into()));
            }
        }
        if let Some(seconds) = rules.time_limit {
            limits.variables.push((TIME_LIMIT, seconds.to_string().into()));
        }
        Ok(limits)
    }
}

/// Refuses a value that the tests would ignore, or that would fail every one of them.
fn validate(name: &str, value: &str) -> Result<()> {
    let is_seconds = |number: f64| Duration::try_from_secs_f64(number).is_ok();
    let wanted = match name {
        STACK if value.parse::<usize>().is_err() => "a whole number of bytes",
        WATCHDOG if !value.parse().is_ok_and(is_seconds) => "a number of seconds",
        _ => {
            let request =
                TestRequest::from_variables(|other| (other == name).then(|| value.into()));
            return Ok(request.map(drop).map_err(|invalid| invalid.problem)?);
        }
    };
    Err(format!("{name} is {value:?}, but must be {wanted}").into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::num::NonZeroU32;

    fn read(time_limit: u32, set: &[(&str, &str)]) -> Result<TestLimits> {
        let time_limit = NonZeroU32::new(time_limit);
        let rules = GradingRules { time_limit, ..GradingRules::default() };
        TestLimits::read(&rules, |name| Some(set.iter().find(|(set, _)| *set == name)?.1.into()))
    }

    #[test]
    fn each_limit_is_passed_on_and_the_rules_come_first() {
        let set = [(TIME_LIMIT, "1"), (MEMORY, "2"), (STACK, "1048576"), (WATCHDOG, "0.5")];
        let limits = read(0, &set).expect("valid limits");
        assert_eq!(limits.variables, set.map(|(name, value)| (name, value.into())));
        let limits = read(60, &set[..1]).expect("valid limits");
        assert_eq!(limits.variables, [(TIME_LIMIT, "60".into())]);
        assert_eq!(limits.notices, ["LAB_TIME_LIMIT is ignored, because the rules set time_limit"]);
        assert_eq!(read(0, &[(MEMORY, ""), ("SEED", "7")]), Ok(TestLimits::default()));
    }

    #[test]
    fn a_limit_that_is_not_a_number_is_refused() {
        for name in LIMIT_VARIABLES {
            let why = read(0, &[(name, "1G")]).expect_err("the value has a unit");
            assert!(why.message.starts_with(&format!("{name} is \"1G\", but must be a ")), "{why}");
        }
    }
}
