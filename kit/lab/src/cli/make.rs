//! Turns a target of the Makefile and its settings into a command line of `lab`. `MODE`, `LOG` and
//! the simulation settings need no option, because the runner reads them from the environment.

use super::options::Subcommand::{Events, Finish, Hint, Hunt, Log, Merge, Solution, Stress, Test};
use super::options::{ALL, BACKEND, MODE, Subcommand};
use crate::position::SEEDS;
use course::{Course, MAKE, Make, Outline, edition};
use std::ffi::OsString;

pub fn line(mut make: Make) -> Result<Vec<OsString>, String> {
    edition().check_setting(&make)?;
    if make.is_given("EDITION") && !edition().is_main() {
        eprintln!("NOTICE: the commands that are named below need{} too", edition().setting());
    }
    let target = make.target.clone();
    if let Some(parts) = edition().outline.targets.get(&target) {
        return line_of_mits_target(make, parts);
    }
    let (command, part) = target.split_once('-').unwrap_or((&target, ""));
    let always_simulates = ["sim", "beyond", "replay", "shrink", "hunt"].contains(&command);
    let on_real_threads = make.value("MODE").filter(|mode| *mode == "os" || *mode == "process");
    if let Some(mode) = on_real_threads.filter(|_| always_simulates) {
        let mode = mode.display();
        return Err(format!(
            "{MAKE} {command} always simulates: leave MODE={mode} out, or use {MAKE} test"
        ));
    }
    accept_other_counts(&mut make, command);
    match command {
        "finish" => {
            forward_options(make.add([command]), &[Finish]).add((!part.is_empty()).then_some(part))
        }
        "test" | "replay" | "shrink" => {
            add_selection(forward_options(make.add([command]), &[Test]), part)
        }
        "sim" => add_selection(add_simulation_options(&mut make).add(["--scenarios"]), part),
        // The options that only the other commands have are passed on too, and are refused.
        "hunt" => add_selection(forward_options(make.add([command]), &[Test, Stress, Hunt]), part),
        // WSL sets NAME in the environment, to the name of the computer.
        "keep" if make.is_given("NAME") => make.add([command]).path("NAME"),
        "beyond" if part.is_empty() => add_simulation_options(&mut make).add([&target]),
        "beyond" => add_selection(add_simulation_options(&mut make), &target),
        // The options that only `lab test` has are passed on too, so that they are refused.
        "stress" => add_selection(forward_options(make.add([command]), &[Test, Stress]), part),
        "watch" => add_selection(make.add([command]), part),
        "tasks" => make.add([command]).add((!part.is_empty()).then_some(part)),
        "hint" => forward_options(make.add([command]), &[Hint]).add_words("TEST"),
        "solution" => forward_options(make.add([command]), &[Solution])
            .add((!part.is_empty()).then_some(part)),
        "upgrade" if make.is_given("DIR") => {
            return Err(format!("run {MAKE} upgrade DIR=... in a newer clone of the kit"));
        }
        "merge" => forward_options(make.add([command]), &[Merge]).paths("FILES"),
        // The environment may name an assembler in AS.
        "events" if make.is_given("AS") => {
            forward_options(make.add([command]), &[Events]).paths("FILE")
        }
        "events" | "linear" => make.add([command]).paths("FILE"),
        "picture" => add_shown_run(make.add([command])),
        "log" => add_shown_run(forward_options(make.add([command]), &[Log])),
        "cluster" => make.add([command]).flags("FRESH").options("SPARE"),
        "chaos" => {
            let time = make.value("FOR").unwrap_or("1m".as_ref()).to_owned();
            make.add(["cluster", "--data=target/chaos", "--fresh", "--chaos"]);
            make.add([time]).options("SPARE")
        }
        "help" => make.add([command]),
        _ => make.add([&target]),
    };
    report_unused_settings(&make, command);
    Ok(make.line())
}

fn report_unused_settings(make: &Make, command: &str) {
    for name in make.unused_settings() {
        let advice = match (command, name) {
            ("test" | "sim" | "beyond", "N") => "another setting says how many",
            ("test" | "sim" | "beyond", "FOR") => &format!("use {MAKE} stress"),
            _ => &format!("`{MAKE} help-all` lists the settings of each command"),
        };
        eprintln!("NOTICE: {MAKE} {command} ignores {name}; {advice}");
    }
}

fn line_of_mits_target(mut make: Make, parts: &str) -> Result<Vec<OsString>, String> {
    if let Some(lab) = parts.strip_prefix(Outline::LEFT_OUT) {
        return Err(format!("this course leaves out {lab}; {MAKE} list shows its parts"));
    }
    let parts: Vec<&str> = parts.split_whitespace().collect();
    let tests = tests_to_run(&edition().course, &parts, &make.words("RUN"))?;
    Ok(forward_options(make.add(["test"]), &[Test]).add(tests).line())
}

/// Selects among these parts as MIT's `RUN="-run 3A|Basic"` does: by pieces of the names in Go.
fn tests_to_run(course: &Course, parts: &[&str], run: &[String]) -> Result<Vec<String>, String> {
    let words: Vec<&str> = run.iter().flat_map(|word| word.split('=')).collect();
    let pattern = match words[..] {
        [] => return Ok(parts.iter().map(|part| (*part).to_owned()).collect()),
        ["-run" | "--run", pattern] => pattern,
        _ => return Err(String::from("RUN must look like RUN=\"-run Basic\"")),
    };
    let pieces = || pattern.split('|').map(|piece| piece.trim_matches(['^', '$']));
    let is_selected = |test: &course::Test| pieces().any(|piece| test.name_in_go().contains(piece));
    let tests = parts.iter().flat_map(|name| course.parts_named(name)).flat_map(|part| &part.tests);
    let selected = tests.filter(|test| is_selected(test));
    let names: Vec<String> = selected.map(|test| test.name.clone()).collect();
    if pattern.contains(['.', '*', '+', '?', '(', '[', '\\']) {
        let advice = "give pieces of names, as in RUN=\"-run Basic|Rejoin\"";
        let problem = format!("RUN does not support patterns such as {pattern}: {advice}");
        if names.is_empty() {
            return Err(problem);
        }
        eprintln!("NOTICE: {problem}");
    }
    if names.is_empty() {
        let parts = parts.join(" ");
        return Err(format!("no test of {parts} matches {pattern}; {MAKE} list shows the tests"));
    }
    Ok(names)
}

/// `RUNS`, `SEEDS` and `N` all say how many. Only `make test` gives two of them different meanings:
/// its `SEEDS` also chooses simulation.
fn accept_other_counts(make: &mut Make, command: &str) {
    let simulates = match command {
        "test" => {
            make.value("MODE").is_some_and(|mode| mode == "sim") || make.value("CHECK").is_some()
        }
        _ => ["sim", "beyond"].contains(&command),
    };
    let (meant, others) = match command {
        _ if simulates && make.value("SEED").is_some() => return,
        // RUNS=1 is accepted in simulation, where it means once for each seed.
        _ if simulates && make.value("RUNS").is_some_and(|runs| runs == "1") => {
            ("SEEDS", &["N"][..])
        }
        _ if simulates => ("SEEDS", &["N", "RUNS"][..]),
        "test" if make.value("SEEDS").is_none() => ("RUNS", &["N"][..]),
        "hunt" | "stress" => ("N", &["RUNS", "SEEDS"][..]),
        _ => return,
    };
    others.iter().for_each(|given| make.use_instead(given, meant));
}

/// Adds the options of these commands whose settings are set.
fn forward_options<'m>(make: &'m mut Make, commands: &[Subcommand]) -> &'m mut Make {
    let not_forwarded = ["", MODE.syntax.setting, BACKEND.syntax.setting];
    let options = ALL.iter().filter(|option| !not_forwarded.contains(&option.setting));
    for option in options.filter(|option| commands.iter().any(|it| option.commands.contains(it))) {
        if is_meant_for_another_program(make, option.setting) {
            continue;
        }
        match option.takes_value {
            true => make.option(option.setting, option.name),
            false => make.flags(option.setting),
        };
    }
    make
}

/// Whether a setting with a common name is only in the environment, and makes no sense here.
fn is_meant_for_another_program(make: &Make, name: &str) -> bool {
    let command = make.target.split('-').next().unwrap_or_default();
    let replays = ["replay", "shrink"].contains(&command);
    match name {
        _ if make.is_given(name) => false,
        "STEP" => true,
        "RECORD" | "CHOICES" => !replays,
        "REPORTS" if replays || ["hunt", "stress"].contains(&command) => true,
        "REPORTS" => make.value(name).is_some_and(|value| value != "0"),
        _ => false,
    }
}

/// Adds the run to show. `TEST` and `SEED` count only on make's command line, because in the
/// environment they are meant for running tests.
fn add_shown_run(make: &mut Make) -> &mut Make {
    if make.is_given("SEED") {
        make.options("SEED");
    }
    if make.is_given("TEST") { make.add_words("TEST") } else { make.paths("FILE") }
}

fn add_simulation_options(make: &mut Make) -> &mut Make {
    let has_seeds = make.value("SEED").or(make.value("SEEDS")).is_some();
    make.add(["test", "--mode=sim"]).add((!has_seeds).then(|| format!("--seeds={SEEDS}")));
    forward_options(make, &[Test])
}

/// Adds a part, or the tests in `TEST`. If both are given, the tests must belong to the part.
fn add_selection<'m>(make: &'m mut Make, part: &str) -> &'m mut Make {
    match (part, make.value("TEST")) {
        ("", _) => make.add_words("TEST"),
        (_, None) => make.add([part]),
        (_, Some(_)) => make.add([format!("--part={part}")]).add_words("TEST"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Translates `TARGET NAME=value...`, on a machine whose environment sets AS and NAME.
    fn translated(call: &str) -> Result<String, String> {
        let (target, settings) = call.split_once(' ').unwrap_or((call, ""));
        let settings: Vec<_> = settings.split(' ').filter_map(|it| it.split_once('=')).collect();
        let names = settings.iter().map(|(name, _)| *name);
        let words: Vec<OsString> = [target].into_iter().chain(names).map(OsString::from).collect();
        let variables = [("AS", "gas"), ("NAME", "DESKTOP-1")].into_iter().chain(settings);
        let variables =
            variables.map(|(name, value)| (name.into(), value.replace('+', " ").into()));
        let line = line(Make::new(&words, variables.collect()))?;
        Ok(line.iter().map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn each_target_becomes_a_command_line() {
        for (call, expected) in [
            ("test-2A", "test 2A"),
            ("test-", "test"),
            ("test TEST=a+b JOBS=0 KEEP=0 FIRST=1 SEED=", "test --jobs=0 --first a b"),
            ("test-3A TEST=speed_3a RUNS=2", "test --runs=2 --part=3A speed_3a"),
            ("test-beyond-2A OPTIMIZED=0", "test --optimized=0 beyond-2A"),
            ("sim-2", "test --mode=sim --seeds=100 --scenarios 2"),
            ("hunt-2C N=9 SEED=4 SHARD=1/2", "hunt --runs=9 --seed=4 --shard=1/2 2C"),
            ("finish-2B JOBS=2", "finish --jobs=2 2B"),
            ("finish", "finish"),
            ("sim-2 N=7", "test --mode=sim --seeds=7 --scenarios 2"),
            ("beyond-2 RUNS=7", "test --mode=sim --seeds=7 beyond-2"),
            ("test-2 MODE=sim RUNS=7", "test --seeds=7 2"),
            ("sim-2 RUNS=1", "test --mode=sim --seeds=100 --runs=1 --scenarios 2"),
            ("test-2 N=7", "test --runs=7 2"),
            ("test-2 N=7 RUNS=2", "test --runs=2 2"),
            ("hunt-2 SEEDS=7", "hunt --runs=7 2"),
            ("stress-2 RUNS=7", "stress --runs=7 2"),
            ("keep NAME=late", "keep late"),
            ("keep", "keep"),
            ("picture TEST=late", "picture late"),
            ("log TEST=a SEED=4 FROM=1", "log --from=1 --seed=4 a"),
            (
                "sim TEST=a SEED=4 CHECK=determinism",
                "test --mode=sim --seed=4 --check=determinism --scenarios a",
            ),
            ("beyond-2A SEEDS=3 JSON=a", "test --mode=sim --seeds=3 --json=a beyond-2A"),
            ("beyond-2 TEST=a SEED=1", "test --mode=sim --seed=1 --part=beyond-2 a"),
            ("beyond SEED=1", "test --mode=sim --seed=1 beyond"),
            (
                "stress-2C N=9 FOR=8h SHARD=2/4 RESUME=1",
                "stress --runs=9 --for=8h --shard=2/4 --resume 2C",
            ),
            ("replay TEST=a CHOICES=c KEEP=1", "replay --choices=c --keep a"),
            ("shrink TEST=a SEED=417", "shrink --seed=417 a"),
            ("watch-2A", "watch 2A"),
            ("tasks-2A", "tasks 2A"),
            ("tasks", "tasks"),
            ("hint TEST=a LEVEL=2", "hint --level=2 a"),
            ("solution-2A STEP=3", "solution --step=3 2A"),
            ("merge FILES=a+b JSON=c", "merge --json=c a b"),
            ("events FILE=a", "events a"),
            ("events FILE=a AS=shiviz", "events --as=shiviz a"),
            ("log SERVERS=0,2 TOPICS=a FOLLOW=1", "log --servers=0,2 --topics=a --follow"),
            ("log CLIENT=3 KEY=a", "log --client=3 --key=a"),
            ("log FROM=1 TO=2 FILE=a", "log --from=1 --to=2 a"),
            ("linear FILE=a+b", "linear a b"),
            ("picture", "picture"),
            ("cluster FRESH=1 SPARE=2", "cluster --fresh --spare=2"),
            ("chaos", "cluster --data=target/chaos --fresh --chaos 1m"),
            ("next SEEDS=3", "next"),
        ] {
            assert_eq!(translated(call).as_deref(), Ok(expected), "{call}");
        }
    }

    #[test]
    fn settings_of_other_programs_are_left_in_the_environment() {
        for (target, name, value, expected) in [
            ("test", "REPORTS", "build/reports", "test"),
            ("test", "REPORTS", "0", "test --reports=0"),
            ("hunt", "REPORTS", "0", "hunt"),
            ("test", "RECORD", "true", "test"),
            ("stress", "CHOICES", "a", "stress"),
            ("replay", "RECORD", "a", "replay --record=a"),
        ] {
            let make = Make::new(&[target.into()], [(name.into(), value.into())].into());
            assert_eq!(line(make), Ok(expected.split(' ').map(OsString::from).collect()));
        }
    }

    #[test]
    fn a_simulation_on_real_threads_is_refused() {
        let refused = "make sim always simulates: leave MODE=os out, or use make test";
        assert_eq!(translated("sim-2A MODE=os"), Err(refused.to_owned()));
        assert!(translated("replay MODE=process").is_err());
        assert!(translated("stress-2A MODE=os").is_ok());
    }

    #[test]
    fn another_edition_is_refused() {
        assert_eq!(translated("test-3A EDITION=2023"), Ok("test 3A".to_owned()));
        let refused = translated("test-3A EDITION=1999").expect_err("another edition");
        assert!(refused.contains("the editions are 2023 (the default), 2026"), "{refused}");
    }

    #[test]
    fn run_selects_tests_by_their_names_in_go() {
        let course = Course::load();
        let select = |run: &str| {
            let words: Vec<String> = run.split_whitespace().map(String::from).collect();
            tests_to_run(&course, &["2A", "2B"], &words).map(|names| names.join(" "))
        };
        assert_eq!(select(""), Ok("2A 2B".to_owned()));
        assert_eq!(select("-run=^TestReElection2A$"), Ok("re_election_2a".to_owned()));
        assert_eq!(select("-run Initial|Rejoin"), Ok("initial_election_2a rejoin_2b".to_owned()));
        assert!(select("-run Persist").is_err() && select("-race").is_err());
    }
}
