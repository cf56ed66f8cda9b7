//! The text format of a record, and its methods.

use super::{ChoiceKind, Choices};

const RECORD: &str = "\
thread 00000000000000ff S1/ticker
thread 0000000000000001 test
interrupts 0 812.0 1
interrupts 1 3.0 1
next 1 7.2 0
wakes 0 9.0 1
takes 0 9.1 2
late 0 10.0 1500000
";

fn read(text: &str) -> Choices {
    text.parse().expect("a valid record of choices")
}

#[test]
fn a_record_is_read_as_it_was_written() {
    let choices = read(RECORD);
    assert_eq!(choices.to_string(), RECORD);
    assert_eq!((choices.len(), choices.preemptions(), choices.late()), (6, 1, 1));
    assert!(read("").is_empty());
}

#[test]
fn a_thread_that_went_on_when_it_was_its_turn_again_changes_nothing() {
    let choices = read(RECORD).without_idle();
    assert_eq!(choices.len(), 5);
    assert!(
        choices
            .list
            .iter()
            .all(|choice| choice.kind != ChoiceKind::Interrupts || choice.is_preemption())
    );
    assert_eq!(choices.retain(|number| number > 2).to_string().lines().count(), 4);
}

#[test]
fn what_is_no_record_is_refused_with_its_line() {
    for (line, what) in [
        ("interrupts 0 812.0", "no value"),
        ("interrupts 0 812 1", "no turn"),
        ("interrupts 2 812.0 1", "an unknown thread"),
        ("interrupts 0 812.0 2", "an unknown other thread"),
        ("sleeps 0 1.0 1", "an unknown kind"),
        ("late 0 1.0 1 1", "too much"),
        ("", "nothing"),
    ] {
        let text = format!("thread 1 a\nthread 2 b\n{line}\n");
        let problem = text.parse::<Choices>().expect_err(what);
        assert!(problem.starts_with("cannot read line 3 of the choices: "), "{problem}");
    }
}

#[test]
fn choices_are_told_in_words() {
    let words: Vec<String> = read(RECORD).in_words().collect();
    assert_eq!(words[0], "0.000000 s  S1/ticker is interrupted: test runs");
    assert_eq!(words[5], "0.000000 s  S1/ticker is late by 1.500 ms");
}
