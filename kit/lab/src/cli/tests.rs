//! Tests the parser alone. `tests/command_line/cases` also runs the commands, in `arguments.txt`
//! and `mistakes.txt`.

use super::{Command, help, parse};
use std::ffi::OsString;

fn parsed(line: &str) -> Result<Command, String> {
    parse(line.split_whitespace().map(OsString::from)).map_err(|wrong| wrong.to_string())
}

#[test]
fn help_is_where_one_looks_for_it() {
    for line in ["--help", "-h", "help", "help nothing"] {
        assert_eq!(parsed(line), Ok(Command::Help), "{line}");
    }
    for line in ["test --help", "test 2A -h", "test --runs=0 --help", "help test", "--help test"] {
        assert_eq!(parsed(line), Ok(Command::HelpOf("test")), "{line}");
    }
    assert_eq!(parsed("list"), Ok(Command::List));
    assert_eq!(parsed(""), Ok(Command::Next));
}

#[test]
fn the_overview_has_each_command_and_each_simulation_setting() {
    let commands = help::pages().map(|(name, _)| format!("\n  make {name}"));
    let settings = course::SETTINGS.iter().map(|it| format!("\n  {}={} ", it.name, it.example));
    for line in commands.chain(settings) {
        assert!(help::overview().contains(&line), "kit/lab/help.txt lacks {line}");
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
            assert!(parsed(line).is_ok(), "{line}: {:?}", parsed(line));
        }
    }
}

#[test]
fn help_fits_a_terminal() {
    for page in help::pages().map(|(name, _)| help::page(name)).chain([help::overview()]) {
        assert!(page.lines().all(|line| line.chars().count() <= 80), "{page}");
    }
}
