//! Reads the message of a failed step test. The test belongs to the learner's crate, so its panic
//! is all that the runner gets.

use super::{CAUGHT_PANIC, UnitFailure};

/// The labels of `labrpc::step_test`.
const LABELS: [&str; 7] = [
    "cause:    ",
    "at:       ",
    "yours:    ",
    "expected: ",
    "harm:     ",
    "scenario: ",
    "when:     ",
];

/// The most lines that are shown of a message without labels.
const UNLABELLED_LINES: usize = 6;

/// The parts of what a step test has printed about its failure.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct StepMessage {
    /// Where the test has failed, as `file:line:column`.
    pub place: Option<String>,
    /// Where the learner's code or the test itself has panicked, as `file:line`.
    pub panicked_at: Option<String>,
    pub situation: Vec<String>,
    /// The learner's lines that the failure needs, and what has happened at each.
    pub causes: Vec<(String, String)>,
    /// The lines at which the failure only became visible, and what has happened at each.
    pub lines: Vec<(String, String)>,
    pub yours: Option<String>,
    pub expected: Option<String>,
    pub harm: Option<String>,
}

impl UnitFailure {
    /// Reads the message. A simulation lists its threads after the last label, and that list is
    /// left out.
    pub(crate) fn message(&self) -> StepMessage {
        let mut message = StepMessage::default();
        let mut lines = self.output.lines().filter(|line| !line.trim().is_empty()).peekable();
        let place = lines.next_if(|line| without_column(line).is_some());
        message.place = place.map(|place| place.trim_end_matches(':').to_owned());
        message.panicked_at = place.and_then(without_column);
        let mut last = None;
        for line in lines {
            let (label, text) = split_label(line).unzip();
            let text = text.unwrap_or(line).to_owned();
            last = label.map(|label| label.trim_end_matches([':', ' '])).or(last);
            match (label.is_some(), last) {
                (_, None) => message.situation.push(text),
                (true, Some("cause")) => message.causes.extend(place_and_text(&text)),
                (true, Some("at")) => message.lines.extend(place_and_text(&text)),
                // A value may continue on further lines.
                (_, Some("yours")) => append(&mut message.yours, text.trim()),
                (_, Some("expected")) => append(&mut message.expected, text.trim()),
                (true, Some("harm")) => message.harm = Some(text),
                _ => {}
            }
        }
        message.situation.truncate(if last.is_some() { usize::MAX } else { UNLABELLED_LINES });
        if let Some((_, caught)) = self.output.split_once(&format!("{CAUGHT_PANIC} at ")) {
            message.panicked_at = caught.split(' ').next().and_then(without_column);
        }
        message
    }

    /// Returns the rule that the test's name states.
    pub(crate) fn claim(&self) -> String {
        let name = self.test.rsplit("::").next().unwrap_or_default();
        let name = name.trim_start_matches("step_");
        name.trim_start_matches(|it: char| it.is_ascii_digit() || it == '_').replace('_', " ")
    }

    /// Whether the test has described the failure. A panic may be due to any step.
    pub(crate) fn is_explained(&self) -> bool {
        let has_labels = self.output.lines().any(|line| split_label(line).is_some());
        has_labels && !self.output.contains(CAUGHT_PANIC)
    }

    /// Returns the scenario that the message names.
    pub(crate) fn scenario(&self) -> Option<&str> {
        let (_, rest) = self.output.split_once("picture TEST=")?;
        rest.split(|letter: char| !letter.is_alphanumeric() && letter != '-').next()
    }
}

fn split_label(line: &str) -> Option<(&str, &str)> {
    LABELS.into_iter().find_map(|label| Some((label, line.trim_start().strip_prefix(label)?)))
}

/// Returns `file:line` for a panic's `file:line:column:`.
fn without_column(place: &str) -> Option<String> {
    let (line, column) = place.strip_suffix(':')?.rsplit_once(':')?;
    column.parse::<u32>().ok().map(|_| line.to_owned())
}

fn place_and_text(row: &str) -> Option<(String, String)> {
    row.split_once(": ").map(|(place, text)| (place.to_owned(), text.to_owned()))
}

fn append(value: &mut Option<String>, text: &str) {
    *value = Some(value.take().map_or(text.to_owned(), |start| format!("{start} {text}")));
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn read(output: &str) -> StepMessage {
        UnitFailure { output: output.to_owned(), ..UnitFailure::default() }.message()
    }

    #[test]
    fn a_message_is_read_up_to_its_last_label() {
        let message = read(
            "steps.rs:1:2:\nS0 locks.\ncause:    a.rs:57: calls `state`: twice\n\
             yours:    [1,\n 2]\nexpected: []\nharm:     It hangs.\nthreads",
        );
        let expected = StepMessage {
            place: Some("steps.rs:1:2".into()),
            panicked_at: Some("steps.rs:1".into()),
            situation: vec!["S0 locks.".into()],
            lines: Vec::new(),
            causes: vec![("a.rs:57".into(), "calls `state`: twice".into())],
            yours: Some("[1, 2]".into()),
            expected: Some("[]".into()),
            harm: Some("It hangs.".into()),
        };
        assert_eq!(message, expected);
        assert_eq!(read(&"line\n".repeat(9)).situation.len(), UNLABELLED_LINES);
    }

    #[test]
    fn a_caught_panic_has_the_line_of_the_solution() {
        let message = read("steps.rs:1:2:\nS0 merges.\nyours:    a panic at log.rs:7:9: no entry");
        assert_eq!(message.panicked_at.as_deref(), Some("log.rs:7"));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(0),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn any_situation_keeps_the_values_below_it(situation in "[a-z1é:. \n]{0,60}") {
            let message = read(&format!("a.rs:1:2:\n{situation}\nyours:    1\nexpected: 2"));
            prop_assert_eq!(message.yours.as_deref(), Some("1"));
            prop_assert_eq!(message.expected.as_deref(), Some("2"));
        }
    }
}
