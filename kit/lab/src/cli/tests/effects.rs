//! Goes through every setting with every target, on the command line and in the environment, and
//! compares what it changes with a file. The tests of `staff` and `checks` use this too.
//!
//! In that file, each line has the targets for which a value has the same effects. The left of `|`
//! is for the command line, and the right for the environment. A dash means no effect.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::fmt::Debug;
use std::fs;

type Read<C, E> = fn(&[OsString], &dyn Fn(&str) -> Option<OsString>) -> Result<C, E>;

/// Every setting gets these values: a valid one for most, and one of another program.
const USUAL_VALUES: [&str; 2] = ["1", "other"];

const FURTHER_VALUES: &str = "ADVICE=0 ALONE=off BACKEND=threads BARE=no \
    CHECK=determinism CLOCK=steady COURSE=src DEADLINE=1h DIR=src EDITION=2023 \
    EVENTS=0 FILE=src FILES=src FIRST=0 FOLLOW=no FOR=90s FRESH=no FULL=no GIT=no HISTORIES=src \
    KEEP=no KEEP=yes KEPT=no LATE=off LEVEL=2 LOG=raft=debug MODE=both MODE=os MODE=sim N=3 \
    NAMES=votes-twice NETWORK=reliable OPTIMIZED=0 RECORD=src REORDER=links REPORTS=0 RESUME=no \
    RULES=required RUNS=3 SHARD=1/2 SLOW=off STEPS=book TEST=re_election_2a THROUGH=2B";

/// Reads `TARGET NAME=value...`, with one more setting in the environment. `+` stands for a space.
pub(super) fn call<C, E>(line: &str, inherited: &str, read: Read<C, E>) -> Result<C, E> {
    let names = line.split(' ').flat_map(|word| word.split('=').next());
    let words: Vec<OsString> = ["make"].into_iter().chain(names).map(OsString::from).collect();
    let settings = line.split(' ').chain([inherited]).filter_map(|word| word.split_once('='));
    let variables: BTreeMap<&str, &str> = settings.collect();
    read(&words, &|name| Some(variables.get(name)?.replace('+', " ").into()))
}

/// `calls` has a valid call of each target, separated by commas.
pub(super) fn compare<C: Debug, E: Debug>(file: &str, calls: &str, read: Read<C, E>) {
    let names = course::Make::settings().filter(|name| !name.starts_with("LAB_"));
    let usual = names.flat_map(|name| USUAL_VALUES.map(|value| format!("{name}={value}")));
    let settings: BTreeSet<_> = usual.chain(FURTHER_VALUES.split(' ').map(String::from)).collect();
    let mut effects: BTreeMap<(&str, String), Vec<&str>> = BTreeMap::new();
    for line in calls.split(',') {
        let before = format!("{:#?}", call(line, "", read).expect(line));
        for setting in &settings {
            let is_other = |word: &&str| word.split('=').next() != setting.split('=').next();
            let words: Vec<&str> = line.split(' ').filter(is_other).collect();
            let line = words.join(" ");
            let given = effect(&before, call(&format!("{line} {setting}"), "", read));
            let inherited = effect(&before, call(&line, setting, read));
            if given != "-" || inherited != "-" {
                let inherited = if inherited == given { "the same" } else { &inherited };
                effects
                    .entry((setting, format!("{given} | {inherited}")))
                    .or_default()
                    .push(words[0]);
            }
        }
    }
    let mut found = String::new();
    for ((setting, effect), targets) in effects {
        found += &format!("{setting} {}: {effect}\n", targets.join(" "));
    }
    let file = course::root().join(file);
    if std::env::var_os("REWRITE_EFFECTS").is_some() {
        fs::write(&file, &found).expect("writable");
    }
    let is_recorded = fs::read_to_string(&file).is_ok_and(|recorded| recorded == found);
    assert!(is_recorded, "{} is outdated: `make rewrite` shows what has changed", file.display());
}

/// Returns the lines of the command that are new.
fn effect<C: Debug, E>(before: &str, command: Result<C, E>) -> String {
    let Ok(command) = command else { return String::from("error") };
    let mut known: Vec<&str> = before.lines().map(str::trim).collect();
    let mut added = String::new();
    for line in format!("{command:#?}").lines().map(str::trim) {
        match known.iter().position(|old| *old == line) {
            Some(position) => _ = known.remove(position),
            None => added += line,
        }
    }
    if added.is_empty() {
        String::from("-")
    } else {
        added.trim_end_matches(',').replace(",)", ")")
    }
}
