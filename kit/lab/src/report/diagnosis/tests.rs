//! How a diagnosis is drawn, and which lines it may quote.

use super::*;
use crate::report::color::Colors;
use crate::report::screen::Screen;
use crate::sample::line_with;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const ELECTION: &str = "raft/src/election.rs";

fn drawn(diagnosis: &Diagnosis, height: usize) -> String {
    diagnosis.draw(Colors::plain(), Screen { width: 80, height, wraps_at: None })
}

fn line_in(text: &str, number: usize) -> SourceLine {
    SourceLine::in_text(String::from("lib.rs"), text, number).expect("the text has that line")
}

#[test]
fn the_location_follows_the_headline_and_has_the_true_column() {
    let place = line_with(ELECTION, "let granted = request.term");
    let mut diagnosis = Diagnosis::new("word ".repeat(40));
    diagnosis.quote(&place, Reason::Guess, "");
    let text = drawn(&diagnosis, 24);
    let lines = Vec::from_iter(text.lines());
    assert!(lines[0].starts_with("error: word"), "{text}");
    assert_eq!(lines[1].trim(), format!("--> {place}:9"), "{text}");
    assert!(text.contains("| ^^^ guess, in `on_request_vote`\n"), "{text}");
    assert!(text.contains("request.last_log_term);\n"), "the whole statement is shown: {text}");
    diagnosis.is_warning = true;
    assert!(drawn(&diagnosis, 24).starts_with("warning: word"));
}

#[test]
fn only_the_learners_own_sources_are_quoted() {
    let absolute = format!("{}/raft/src/lib.rs:1", course::root().display());
    for place in [
        "labrpc/src/lib.rs:1",
        "tests/raft-tests/src/lib.rs:1",
        "raft/src/steps.rs:1",
        "raft/src/steps/part_2a.rs:1",
        "raft/src/../../labrpc/src/lib.rs:1",
        "vendor/bytes/src/bytes.rs:1",
        &absolute,
        "raft/src/lib.rs:0",
        "raft/src/lib.rs:99999",
        "raft/src/missing.rs:1",
    ] {
        assert_eq!(SourceLine::at(place), None, "{place}");
    }
    assert!(SourceLine::at("raft/src/lib.rs:1").is_some());
}

#[test]
fn a_line_knows_its_function_and_its_statement() {
    let text = "\
impl A {
    fn early() {}
    pub(crate) fn long(
        &self,
    ) -> bool {
        fn inner() {}
        // fn comment
        let sum = one
            + two;
        {
            guard.work();
        }
        sum > 1
    }
    const B: u8 = 1;
}";
    let functions = [2, 8, 9, 11, 12, 13, 14, 15].map(|number| line_in(text, number).function);
    let functions = functions.map(Option::unwrap_or_default);
    assert_eq!(functions, ["early", "long", "long", "long", "long", "long", "long", ""]);
    let statements = [8, 12, 13].map(|number| line_in(text, number).statement);
    assert_eq!(statements, [8..=9, 11..=12, 13..=13]);
}

#[test]
fn a_small_screen_keeps_the_most_important_rows_in_their_order() {
    let mut section = Section::new("the story");
    for rank in [1, 4, 3, 2, 0] {
        section.rows.push(Row { text: format!("row {rank}"), rank, ..Row::default() });
    }
    let diagnosis = Diagnosis { sections: vec![section], ..Diagnosis::new("lost") };
    assert_eq!(
        drawn(&diagnosis, 5),
        "error: lost\n = the story\n     row 1\n     row 2\n     row 0\n"
    );
}

#[test]
fn a_long_list_does_not_push_out_the_others() {
    let mut diagnosis = Diagnosis::new("lost");
    diagnosis.sections.push(Section::new("the story").with_lines(["row"; 50]));
    diagnosis.remark(Label::Note, "a note");
    diagnosis.remark(Label::Harm, "a harm");
    let text = drawn(&diagnosis, 8);
    assert!(text.ends_with("row\n = harm: a harm\n = note: a note\n"), "{text}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(0),
        failure_persistence: None,
        ..ProptestConfig::with_cases(64)
    })]

    #[test]
    fn any_text_has_lines(text in "(fn |[{}();/ \t\u{3000}é\r\n]|x){0,40}", number in 0..9usize) {
        if let Some(line) = SourceLine::in_text(String::new(), &text, number) {
            prop_assert!(line.statement.contains(&number));
            prop_assert!(*line.statement.end() <= text.lines().count());
            let word = source::first_word(&text, number).expect("the line exists");
            prop_assert!(text.get(word).is_some());
        }
    }

    #[test]
    fn any_diagnosis_fits_and_ends_with_its_whole_commands(
        texts in prop::collection::vec("(word |长|\x1b\\[2J|\n){0,60}", 1..9),
        width in 40..130usize,
        height in 14..30usize,
    ) {
        let mut diagnosis = Diagnosis::new("lost");
        diagnosis.quote(&line_with(ELECTION, "let granted"), Reason::Cause, "it decides");
        diagnosis.sections.push(Section::new(&texts[0]).with_lines(&texts));
        texts.iter().for_each(|text| diagnosis.remark(Label::Note, text));
        diagnosis.again = Some(String::from("make replay TEST=a_test SEED=1"));
        let screen = Screen { width, height, wraps_at: None };
        let text = diagnosis.draw(Colors::plain(), screen);
        prop_assert!(screen.rows(&text) <= height, "{}", text);
        prop_assert!(!text.contains('\x1b'), "{}", text);
        prop_assert!(text.ends_with("\nagain  make replay TEST=a_test SEED=1\n"), "{}", text);
    }
}
