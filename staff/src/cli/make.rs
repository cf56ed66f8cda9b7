//! Turns a target of `staff.mk` and its settings into a command line of `staff`.

use crate::grade::limits::LIMIT_VARIABLES;
use course::Make;
use std::ffi::OsString;

/// The targets that run some steps of the checks.
const STEP_TARGETS: [(&str, &str); 10] = [
    ("quick", "format clippy quick-tests"),
    ("unit-tests", "unit-tests library-tests"),
    ("packages", "packages example"),
    ("example", "example"),
    ("reports", "rewrite-reports"),
    ("check-sources", "clippy rustdoc other-targets"),
    ("check-seeds", "seeds"),
    ("check-reference", "seeds chaos processes real-threads"),
    ("check-handouts", "handouts"),
    ("check-zoo", "patches selftest variations bugs"),
];

pub fn to_command_line(mut make: Make) -> Vec<OsString> {
    let target = make.target.clone();
    match target.as_str() {
        "exercise" => make.add(["exercise"]).options("BUG").path("DIR"),
        "grade" => {
            let parts = make.words("PARTS").into_iter().map(|part| format!("--part={part}"));
            make.add(["grade"]).add(parts).options("RULES OUT JOBS").paths("DIRS");
            for name in ignored_by_grading(&make) {
                eprintln!(
                    "NOTICE: make grade ignores {name}; RULES=grade.toml sets how tests run."
                );
            }
            &mut make
        }
        "check-course" => make.add(["check-course"]).options("THROUGH SEEDS").flags("BARE FULL"),
        "selftest" | "reached" => make.add([&target]).options("SEEDS"),
        "zoo" => make.add(["zoo", "bugs"]).flags("KEPT").options("SEEDS").add_words("NAMES"),
        "zoo-several" => make.add(["zoo", "several"]).flags("KEPT").options("DIR SEEDS"),
        "zoo-explain" => {
            make.add(["zoo", "explain"]).flags("KEPT").options("DIR").add_words("NAMES")
        }
        "zoo-check" => make.add(["zoo", "check"]),
        "zoo-hunt" => make.add(["zoo", "hunt"]).flags("KEPT").add_words("NAMES"),
        "zoo-correct" | "zoo-alarms" | "zoo-reach" | "zoo-schedules" => {
            make.add(target.split('-')).options("SEEDS").add_words("NAMES")
        }
        "bench" => make.add(["bench"]).options("COURSE HISTORIES"),
        "sweep" => make.add(["sweep"]).options("FOR DEADLINE").add_words("STEPS"),
        "check" | "check-all" => add_check_options(&mut make, &target).add_words("STEPS"),
        _ => match STEP_TARGETS.iter().find(|(name, _)| *name == target) {
            Some((_, steps)) => add_check_options(&mut make, "check").add(steps.split(' ')),
            None => make.add([&target]),
        },
    };
    make.line()
}

/// Returns the settings on make's command line that have no effect on a grade.
fn ignored_by_grading(make: &Make) -> Vec<&'static str> {
    let used =
        [&["DIRS", "EDITION", "JOBS", "OUT", "PARTS", "RULES"][..], &LIMIT_VARIABLES].concat();
    Make::settings().filter(|name| make.is_given(name) && !used.contains(name)).collect()
}

fn add_check_options<'m>(make: &'m mut Make, command: &str) -> &'m mut Make {
    // `UNOPTIMIZED=`, without a value, is an earlier name of `OPTIMIZED=1`.
    let is_optimized = make.is_given("UNOPTIMIZED") && make.value("UNOPTIMIZED").is_none();
    make.add([command]).add(is_optimized.then_some("--optimized"));
    make.flags("FULL KEEP OPTIMIZED").options("DEADLINE JOBS JSON RUNS SEED")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::steps::STEPS;
    use crate::cli::parse;

    #[test]
    fn each_target_becomes_a_valid_command_line() {
        for (target, settings, expected) in [
            ("exercise", "BUG=17 DIR=a", "exercise|--bug=17|a"),
            ("grade", "DIRS=a+b PARTS=2A+3 JOBS=2", "grade|--part=2A|--part=3|--jobs=2|a|b"),
            ("grade", "DIRS=a RULES=r OUT=o", "grade|--rules=r|--out=o|a"),
            ("check-course", "FULL=1 SEEDS=3", "check-course|--seeds=3|--full"),
            ("reached", "SEEDS=3", "reached|--seeds=3"),
            ("zoo", "KEPT=1 NAMES=a+b", "zoo|bugs|--kept|a|b"),
            ("zoo-correct", "SEEDS=3", "zoo|correct|--seeds=3"),
            ("zoo-alarms", "SEEDS=3 NAMES=a", "zoo|alarms|--seeds=3|a"),
            ("zoo-explain", "KEPT=1 DIR=a", "zoo|explain|--kept|--dir=a"),
            ("bench", "COURSE=a", "bench|--course=a"),
            ("check-all", "FULL=1 STEPS=book+bugs", "check-all|--full|book|bugs"),
            ("sweep", "FOR=30m STEPS=bugs", "sweep|--for=30m|bugs"),
            ("unit-tests", "UNOPTIMIZED=", "check|--optimized|unit-tests|library-tests"),
            ("example", "JOBS=1 RUNS=2", "check|--jobs=1|--runs=2|example"),
        ] {
            let settings = settings.split(' ').filter_map(|setting| setting.split_once('='));
            let words = [target].into_iter().chain(settings.clone().map(|(name, _)| name));
            let words: Vec<OsString> = words.map(OsString::from).collect();
            let variables = settings.map(|(name, it)| (name.into(), it.replace('+', " ").into()));
            let line = to_command_line(Make::new(&words, variables.collect()));
            assert_eq!(line, expected.split('|').collect::<Vec<_>>());
            assert!(parse(line).is_ok(), "{expected}");
        }
    }

    #[test]
    fn grading_names_the_settings_that_it_ignores() {
        let words = ["grade", "DIRS", "SEEDS", "MODE", "LAB_MEMORY_MIB"].map(OsString::from);
        assert_eq!(ignored_by_grading(&Make::new(&words, [].into())), ["SEEDS", "MODE"]);
    }

    #[test]
    fn each_target_names_steps_that_exist() {
        for (target, steps) in STEP_TARGETS {
            let exists = |name| STEPS.iter().any(|step| step.name == name);
            assert!(steps.split(' ').all(exists), "{target}");
        }
    }
}
