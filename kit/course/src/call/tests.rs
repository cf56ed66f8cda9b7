//! The rules that hold for all settings. `lab` and `staff` test what each one does.

use super::*;
use crate::commands::MITS_TARGET;
use crate::make::unknown_setting_notice;
use crate::settings::Inherited;
use crate::{Make, Result};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use std::env;

fn read(words: &[&str], name: &str, value: &str) -> Result<Call> {
    let words: Vec<OsString> = words.iter().map(OsString::from).collect();
    Call::read(&words, &|asked| (asked == name).then(|| value.into()))
}

fn given(target: &str, name: &str, value: &str) -> Result<Call> {
    read(&["make", target, name], name, value)
}

#[test]
fn every_switch_follows_one_rule() {
    let is_switch = |row: &&Row| (row.read)("1".as_ref()).is_ok_and(|value| value.is::<bool>());
    let switches = settings::rows().filter(is_switch).filter(|row| !row.name().is_empty());
    assert!(switches.clone().count() > 10);
    for row in switches {
        let target = COMMANDS.iter().find(|it| it.is_among(row.commands)).expect("in use").name;
        let value_in = |call: Call| call.last(row)?.content.downcast_ref::<bool>().copied();
        for (words, expected) in [("1 y YES true On", true), ("0 n No FALSE off", false)] {
            for word in words.split(' ') {
                assert_eq!(given(target, row.name(), word).map(value_in), Ok(Some(expected)));
            }
        }
        assert!(given(target, row.name(), "maybe").is_err(), "{}", row.id);
        assert_eq!(read(&["make", target], row.name(), "maybe").map(value_in), Ok(None));
    }
}

#[test]
fn only_these_settings_count_in_the_environment() {
    let released = "ALONE BACKEND BARE BUG CHECK CLIENT CLOCK COURSE DEADLINE DIR DIRS \
        EDITION EVENTS FILE FILES FIRST FOLLOW FOR FROM FULL GIT HISTORIES JOBS JSON KEEP \
        KEPT KEY LATE LEVEL LOG MODE N NAMES NETWORK OPTIMIZED OUT PARTS PCT POS PREEMPT RECORD \
        REORDER REPORTS RESUME RULES RUN RUNS RUST_LOG SEED SEEDS SERVERS SHARD SLOW SPARE STEPS \
        SURW TEST TO TOPICS";
    let inherited = settings::rows().filter(|row| row.inherited != Inherited::Never);
    let names: std::collections::BTreeSet<&str> = inherited.flat_map(Row::names).collect();
    assert_eq!(names, released.split(' ').collect());
}

#[test]
fn a_risky_setting_counts_only_on_the_command_line() {
    for (target, name, value) in [
        ("cluster", "FRESH", "1"),
        ("handout", "THROUGH", "2D"),
        ("sim-2A", "NETWORK", "reliable"),
        ("sim-2A", "LATE", "off"),
        ("test-2A", "RULES", "optional"),
        ("grade", "RULES", "mit"),
        ("grade", "SANDBOX", "optional"),
        ("grade", "OVERWRITE", "1"),
    ] {
        let counts = |call: Call| !call.values.is_empty() || call.variable(name).is_some();
        assert_eq!(given(target, name, value).map(counts), Ok(true), "{name}");
        assert_eq!(read(&["make", target], name, value).map(counts), Ok(false), "{name}");
    }
}

#[test]
fn the_tables_name_only_commands_that_exist_and_a_name_has_one_meaning_in_each() {
    let commands = || COMMANDS.iter().chain([&MITS_TARGET]);
    let lists = settings::rows().flat_map(|row| [row.commands, row.commands_of_flags]);
    for word in lists.chain(commands().map(|it| it.refuses)).flat_map(str::split_whitespace) {
        assert!(commands().any(|command| command.is_among(word)), "{word}");
    }
    for command in commands() {
        let names =
            settings::rows().filter(|it| command.is_among(it.commands)).flat_map(Row::names);
        let flags = settings::rows().filter(|it| it.has_flag_for(command)).flat_map(Row::flags);
        let mut seen = std::collections::BTreeSet::new();
        names.chain(flags).for_each(|word| assert!(seen.insert(word), "{} {word}", command.name));
    }
}

#[test]
fn the_environment_yields_to_the_command_line_and_is_ignored_as_a_whole() {
    let call = read(&["make", "sim-2A"], "TEST", "--seed 3 --other").expect("valid");
    assert_eq!(call.get(settings::SEED), None);
    let environment =
        |name: &str| Some([("N", "2"), ("RUNS", "3")].iter().find(|it| it.0 == name)?.1.into());
    let call = Call::read(&["make", "stress-2A", "RUNS"].map(OsString::from), &environment);
    assert_eq!(call.expect("valid").get(settings::N).map(u32::from), Some(3));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn no_variable_in_the_environment_stops_a_command_except_grading(
        command in select(COMMANDS),
        value in "[-0-9a-z=., é]{0,8}",
    ) {
        let environment = |_: &str| Some(OsString::from(&value));
        let read = Call::read(&["make".into(), command.name.into()], &environment);
        prop_assert!(read.is_ok() || command.is_strict || !command.is_target, "{:?}", read);
    }
}

#[test]
fn an_unknown_setting_gets_a_notice() {
    for (name, advice) in [
        ("SEDS", "did you mean SEEDS?"),
        ("seed", "did you mean SEED?"),
        ("JBOS", "did you mean JOBS?"),
        ("n", "did you mean N?"),
        ("DEBUG", "`make help-all` lists the settings"),
        ("V", "`make help-all` lists the settings"),
    ] {
        let expected = format!("NOTICE: unknown setting {name} is ignored; {advice}");
        assert_eq!(unknown_setting_notice(name), Some(expected));
    }
    for name in Make::settings().chain(["RUST_BACKTRACE", "CARGO_TARGET_DIR", "LAB_WATCHDOG"]) {
        assert_eq!(unknown_setting_notice(name), None);
    }
}

#[test]
fn a_file_may_have_any_name_and_the_shell_expands_other_texts() {
    let folder = env::temp_dir().join(format!("raftlab-paths-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("writable");
    let at = |name: &str| folder.join(name).display().to_string();
    let names = ["it's run 3 (n1 down).edn", "two words.edn"].map(at);
    names.iter().for_each(|name| std::fs::write(name, "").expect("writable"));
    let paths = |text: &str| given("linear", "FILE", text).expect("valid").words;
    let found = [&names[0], &names[1], &format!("'{}'*.edn", at(""))].map(|text| paths(text));
    std::fs::remove_dir_all(&folder).expect("writable");
    let names = names.map(OsString::from);
    assert_eq!(found, [&names[..1], &names[1..], &names[..]]);
    assert_eq!(paths("a.edn 'b c.edn'"), ["a.edn", "b c.edn"]);
    // The shell cannot read these. `staff grade` separates such paths itself.
    for text in ["a (1).edn", "class/Al Li (1) class/eve", "Sean O'Hara"] {
        assert_eq!(paths(text), [text]);
    }
    assert_eq!(paths(" "), [""; 0]);
}
