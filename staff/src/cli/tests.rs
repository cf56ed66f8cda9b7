//! Valid command lines are parsed, and the error for an invalid one names the mistake.

#[path = "../../../kit/lab/src/cli/tests/effects.rs"]
mod effects;

use super::*;
use course::Result;

fn parsed(line: &str) -> Result<Command> {
    parse(&Vec::from_iter(line.split_whitespace().map(OsString::from)), &|_| None)
}

#[test]
fn every_setting_has_its_recorded_effect() {
    effects::compare(
        "staff/src/cli/effects.txt",
        "exercise BUG=2 DIR=a,grade DIRS=a PARTS=2,appeal STUDENT=a",
        parse,
    );
}

#[test]
fn every_setting_has_its_recorded_effect_on_a_tree() {
    let calls = "learn DIR=a,handout DIR=a";
    effects::compare("staff/handout/src/effects.txt", calls, |words, environment| {
        Order::of(&Call::read(words, environment)?)
    });
}

#[test]
fn a_line_is_read_as_written() {
    let Ok(Command::Handout(plain)) = parsed("handout ../my-raft") else { panic!("no handout") };
    assert_eq!((plain.directory, plain.through, plain.has_git), ("../my-raft".into(), None, false));
    let Ok(Command::Handout(order)) = parsed("handout --git --through=2B ../my-raft") else {
        panic!("no handout")
    };
    assert_eq!((order.through.as_deref(), order.has_git), (Some("2B"), true));
    let Ok(Command::Exercise(exercise)) = parsed("exercise --bug 17 ../hunt") else {
        panic!("no exercise")
    };
    assert_eq!((exercise.bug, exercise.directory), (17, "../hunt".into()));
    for line in ["help", "--help", "-h", "handout --help"] {
        assert!(matches!(parsed(line), Ok(Command::Help)), "{line}");
    }
}

#[test]
fn each_command_of_the_checks_is_left_to_them() {
    for command in commands::COMMANDS.iter().filter(|it| it.program == Program::Checks) {
        for line in [format!("make {}", command.name), format!("{} --seeds 9 4", command.name)] {
            assert!(matches!(parsed(&line), Ok(Command::OfChecks)), "{line}");
        }
    }
}

#[test]
fn what_is_wrong_is_named() {
    for (line, expected) in [
        ("", "no command given: "),
        ("hand", "no such command: hand\n"),
        ("--full", "invalid option '--full'"),
        ("handout", "no directory given: "),
        ("handout a b", "unexpected argument \"b\""),
        ("handout --x", "invalid option '--x'"),
        ("handout a --through", "missing argument for option '--through'"),
        ("exercise ../hunt", "no bug given: "),
        ("exercise --bug 17", "no directory given: "),
        ("exercise --bug x ../hunt", "BUG (--bug) is \"x\", but must be the number of a bug"),
    ] {
        let wrong = parsed(line).expect_err(line);
        assert!(wrong.message.starts_with(expected), "{line}: {wrong}");
    }
}
