//! Tests the parser alone. `tests/command_line/cases` also runs the commands, in `arguments.txt`
//! and `mistakes.txt`.

mod effects;

use super::{Command, help, parse};
use course::commands::{self, COMMANDS, Program};
use course::{Environment, Result, edition, settings};
use std::collections::BTreeSet;
use std::ffi::OsString;

fn read(words: &[OsString], environment: Environment) -> Result<Command> {
    parse(words, environment, &edition().course, &[])
}

fn parsed(line: &str) -> Result<Command> {
    read(&Vec::from_iter(line.split_whitespace().map(OsString::from)), &|_| None)
}

#[test]
fn every_setting_has_its_recorded_effect() {
    let calls = "test-2A,sim-2A,beyond-2A,replay,shrink,stress-2A,hunt-2A,finish-2A,watch-2A,next,\
        hint,solution,tasks,list,keep NAME=a,merge FILES=a,events FILE=a,linear,log,picture,\
        cluster,chaos,book";
    effects::compare("kit/lab/src/cli/tests/effects.txt", calls, read);
}

#[test]
fn makes_words_and_flags_mean_the_same() {
    for (call, expected) in [
        ("test-2A", "test 2A"),
        ("test-", "test"),
        ("test TEST=a+b JOBS=3 KEEP=0 FIRST=1 SEED=", "test --jobs=3 --first a b"),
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
        ("replay TEST=a RECORD=c KEEP=1", "replay --choices=c --keep a"),
        ("shrink TEST=a SEED=417", "shrink --seed=417 a"),
        ("watch-2A", "watch 2A"),
        ("tasks-2A", "tasks 2A"),
        ("tasks", "tasks"),
        ("hint TEST=a LEVEL=2", "hint --level=2 a"),
        ("solution-2A STEP=3", "solution --step=3 2A"),
        ("merge FILES=a+b JSON=c", "merge --json=c a b"),
        ("events FILE=a", "events a"),
        ("log SERVERS=0,2 TOPICS=a FOLLOW=1", "log --servers=0,2 --topics=a --follow"),
        ("log CLIENT=3 KEY=a", "log --client=3 --key=a"),
        ("log FROM=1 TO=2 FILE=a", "log --from=1 --to=2 a"),
        ("linear FILE=a+b", "linear a b"),
        ("picture", "picture"),
        ("cluster FRESH=1 SPARE=2", "cluster --fresh --spare=2"),
        ("chaos", "cluster --data=target/chaos --fresh --chaos 60s"),
        ("next SEEDS=3", "next"),
    ] {
        assert_eq!(effects::call(call, "", read), parsed(expected), "{call}");
    }
}

#[test]
fn real_threads_in_a_simulation_and_an_unknown_edition_are_refused() {
    let error = |call| effects::call(call, "", read).expect_err(call).message;
    let refused = "make sim always simulates: leave MODE=os out, or use make test";
    assert_eq!(error("sim-2A MODE=os"), refused);
    assert!(error("test-3A EDITION=1999").contains("the editions are 2023 (the default), 2026"));
}

#[test]
fn help_is_where_one_looks_for_it() {
    for line in ["--help", "-h", "help", "help nothing"] {
        assert_eq!(parsed(line), Ok(Command::Help), "{line}");
    }
    for line in ["test --help", "test 2A -h", "test --runs=0 --help", "help test", "--help test"] {
        assert_eq!(parsed(line), Ok(Command::HelpPage("test")), "{line}");
    }
    assert_eq!(parsed("list"), Ok(Command::List));
    assert_eq!(parsed(""), Ok(Command::Next));
}

#[test]
fn each_command_with_flags_has_a_page() {
    let own = COMMANDS.iter().filter(|it| it.program == Program::Lab && it.has_flags);
    for command in own.filter(|it| it.is_target && it.name != "help") {
        assert!(help::pages().any(|(name, _)| name == command.name), "{}", command.name);
    }
}

#[test]
fn the_pages_describe_the_flags_of_the_table() {
    for pages in ["test replay", "stress", "hunt", "finish", "merge", "hint", "events", "log"] {
        let text: String = pages.split(' ').map(help::page).collect();
        let words = text.split(|it: char| !it.is_alphabetic() && it != '-');
        let mut described: BTreeSet<_> = words.filter_map(|it| it.strip_prefix("--")).collect();
        // The page of `log` shows an option of make, and that of `stress` omits the debugger.
        described.remove("silent");
        described.extend((pages == "stress").then_some("backend"));
        let commands = || pages.split(' ').filter_map(commands::Command::named);
        for row in settings::rows().filter(|row| commands().any(|it| row.has_flag_for(it))) {
            let count = row.flags().filter(|flag| described.remove(flag)).count();
            assert!(count > 0, "{pages} lacks {}", row.id);
        }
        assert_eq!(described, BTreeSet::new(), "{pages}");
    }
}

#[test]
fn examples_are_command_lines() {
    for (name, page) in help::pages() {
        let (_, examples) = page.split_once("\nExamples:\n").expect("a page has examples");
        for example in examples.lines() {
            let line = example.strip_prefix("  cargo lab ").expect("a command line");
            let line = line.split("  ").next().unwrap_or_default();
            assert!(line.starts_with(name), "{line}");
            // `without_make` passes an upgrade to another program.
            assert!(name == "upgrade" || parsed(line).is_ok(), "{line}: {:?}", parsed(line));
        }
    }
}

#[test]
fn the_short_help_fits_one_screen() {
    let help = course::edition().read_page("docs/help.txt".as_ref()).expect("a valid page");
    assert!(help.lines().count() <= 22 && help.lines().all(|line| line.len() <= 80), "{help}");
}

#[test]
fn help_fits_a_terminal() {
    for page in help::pages().map(|(name, _)| help::page(name)).chain([help::overview()]) {
        assert!(page.lines().all(|line| line.chars().count() <= 80), "{page}");
    }
}
