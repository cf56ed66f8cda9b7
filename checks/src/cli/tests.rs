//! Valid command lines are parsed, and the error for an invalid one names the mistake.

#[path = "../../../kit/lab/src/cli/tests/effects.rs"]
mod effects;

use super::*;
use course::Result;

fn parsed(line: &str) -> Result<Arguments> {
    parse(&Vec::from_iter(line.split_whitespace().map(OsString::from)), &|_| None)
}

#[test]
fn every_setting_has_its_recorded_effect() {
    let calls = "check,check-all,quick,sweep,bench,\
        check-course,selftest,reached,zoo,zoo-check,zoo-correct,zoo-alarms,\
        zoo-hunt,zoo-verdicts,zoo-grades,zoo-explain,zoo-several";
    effects::compare("checks/src/cli/effects.txt", calls, parse);
}

#[test]
fn each_target_names_steps_that_exist() {
    for (target, _) in STEP_TARGETS {
        let names = effects::call(target, "", parse).expect(target).names;
        assert!(names.iter().all(|name| STEPS.iter().any(|step| step.name == name)), "{target}");
    }
}

#[test]
fn a_line_is_read_as_written() {
    let of = |command| Arguments { command, ..Arguments::default() };
    let with = |command, seeds| Arguments { seeds: NonZeroU32::new(seeds), ..of(command) };
    let through = |part: &str| Some(part.to_owned());
    let names = ["votes-twice", "vote-forgotten"].map(str::to_owned).into();
    for (line, expected) in [
        ("check-course", of(Command::CheckCourse)),
        (
            "check-course --full --seeds 50",
            Arguments { full: true, ..with(Command::CheckCourse, 50) },
        ),
        (
            "check-course --through 3A",
            Arguments { through: through("3A"), ..of(Command::CheckCourse) },
        ),
        ("reached", of(Command::Reached)),
        ("reached --seeds=3", with(Command::Reached, 3)),
        ("zoo check", of(Command::ZooCheck)),
        ("zoo correct --sample", Arguments { sample: true, ..of(Command::ZooCorrect) }),
        (
            "zoo bugs --seeds=200 votes-twice vote-forgotten",
            Arguments { names, ..with(Command::ZooBugs, 200) },
        ),
        ("selftest", of(Command::Selftest)),
        ("selftest --seeds=3", with(Command::Selftest, 3)),
        ("selftest --sample", Arguments { sample: true, ..of(Command::Selftest) }),
        ("help", of(Command::Help)),
        ("--help", of(Command::Help)),
        ("-h", of(Command::Help)),
        ("check-course -h", of(Command::Help)),
    ] {
        assert_eq!(parsed(line), Ok(expected), "{line}");
    }
}

#[test]
fn what_is_wrong_is_named() {
    for (line, expected) in [
        ("", "no command given: "),
        ("hand", "no such command: hand\n"),
        ("grade", "no such command: grade\n"),
        ("--full", "invalid option '--full'"),
        ("check-course 2A", "unexpected argument \"2A\""),
        ("check-course --seeds 0", "SEEDS (--seeds) is \"0\", but must be a whole number from 1 "),
        ("check-course --seeds x", "SEEDS (--seeds) is \"x\", but must be "),
        ("reached 2A", "unexpected argument \"2A\""),
        ("sweep --for 30", "FOR (--for) is \"30\", but must be a number of seconds, minutes or "),
        ("selftest x", "unexpected argument \"x\""),
        ("zoo", "no action given: use checks zoo check, "),
        ("zoo bug", "there is no action \"bug\": use checks zoo check, "),
        ("zoo votes-twice", "there is no action \"votes-twice\""),
        ("zoo bugs --seeds 0", "SEEDS (--seeds) is \"0\""),
        ("zoo bugs --full", "invalid option '--full'"),
    ] {
        let wrong = parsed(line).expect_err(line);
        assert!(wrong.message.starts_with(expected), "{line}: {wrong}");
    }
}
