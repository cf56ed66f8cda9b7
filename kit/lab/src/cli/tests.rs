//! Tests the parser alone. `tests/command_line/cases` also runs the commands, in `arguments.txt`
//! and `mistakes.txt`.

use super::options::{self, Subcommand};
use super::{Command, help, parse};
use std::collections::BTreeSet;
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
        assert_eq!(parsed(line), Ok(Command::HelpPage("test")), "{line}");
    }
    assert_eq!(parsed("list"), Ok(Command::List));
    assert_eq!(parsed(""), Ok(Command::Next));
}

#[test]
fn the_overview_has_each_command_and_each_simulation_setting() {
    let commands = help::pages().map(|(name, _)| format!("\n  make {name}"));
    let settings = course::SETTINGS.iter().map(|it| format!("\n  {}={} ", it.name, it.example));
    for line in commands.chain(settings) {
        assert!(help::overview().contains(&line), "docs/help-all.txt lacks {line}");
    }
}

#[test]
fn the_pages_describe_the_options_of_the_table() {
    use Subcommand::{Events, Finish, Hint, Hunt, Log, Merge, Stress, Test};
    for (command, pages, not_described) in [
        (Test, "test replay", None),
        (Stress, "stress", Some(options::BACKEND.syntax.name)),
        (Hunt, "hunt", None),
        (Finish, "finish", None),
        (Merge, "merge", None),
        (Hint, "hint", None),
        (Events, "events", None),
        (Log, "log", None),
    ] {
        let text: String = pages.split(' ').map(help::page).collect();
        let words = text.split(|it: char| !it.is_alphabetic() && it != '-');
        let described = words.filter_map(|word| word.strip_prefix("--")).chain(not_described);
        // The page of `log` shows an option of make.
        let described: BTreeSet<&str> = described.filter(|name| *name != "silent").collect();
        let table = options::ALL.iter().filter(|option| option.commands.contains(&command));
        assert_eq!(described, table.map(|option| option.name).collect(), "{command:?}");
    }
}

#[test]
fn make_knows_the_setting_of_each_option() {
    for option in options::ALL.iter().filter(|option| !option.setting.is_empty()) {
        assert!(course::Make::settings().any(|it| it == option.setting), "{option:?}");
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
