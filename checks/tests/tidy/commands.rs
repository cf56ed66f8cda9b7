//! The commands that a page names must exist, and the help lists every command and setting.

use checks::tree::{Source, assert_tidy, read_text, root, sources};
use course::commands::{self, COMMANDS};
use course::settings::{self, Row};
use std::collections::BTreeSet;
use std::process::Command;

#[test]
fn the_commands_of_the_pages_exist() {
    let sources = sources();
    let rules = rules_of_make();
    let targets: Vec<&str> = targets(&rules).collect();
    let pages = sources.iter().filter(|source| source.is("md"));
    assert_tidy(pages.flat_map(|page| unknown_commands(page, &targets)).collect());
}

#[test]
fn the_makefiles_and_the_help_agree_with_the_tables() {
    let rules = rules_of_make();
    let targets: Vec<&str> = targets(&rules).collect();
    let read = |file| read_text(&root().join(file)).expect("the help exists");
    let help = read("docs/help-all.txt") + &read("staff/help.txt") + &read("checks/help.txt");
    let mut wrong = Vec::new();
    for command in COMMANDS.iter().filter(|command| command.is_target) {
        let name = command.name;
        if !exists(name, &targets) || exists(&format!("{name}-9Z"), &targets) != command.takes_part
        {
            wrong.push(format!("the makefiles and the table differ about {name}"));
        }
        if !help.contains(&format!("make {name}")) && !name.starts_with("help") {
            wrong.push(format!("the help lacks make {name}"));
        }
    }
    let names: BTreeSet<&str> = settings::rows().map(Row::name).collect();
    for name in &names {
        if !help.contains(&format!("{name}=")) {
            wrong.push(format!("the help lacks {name}"));
        }
    }
    for (name, _) in help.split([' ', '(']).filter_map(|word| word.split_once('=')) {
        if !names.contains(name) {
            wrong.push(format!("the table of settings lacks {name}"));
        }
    }
    for target in help.lines().filter(|line| line.starts_with("  make")).filter_map(command) {
        if commands::Command::of_target(target).is_none() && target != "raft1" {
            wrong.push(format!("the table of commands lacks {target}"));
        }
    }
    assert_tidy(wrong);
}

fn rules_of_make() -> Source {
    // This prints all rules, with their variables expanded.
    let mut make = Command::new("make");
    course::Make::clear(make.args(["-npq", ".DEFAULT"]).current_dir(root()));
    let rules = make.output().expect("cannot start make").stdout;
    Source::new("Makefile", &String::from_utf8_lossy(&rules))
}

fn targets(makefile: &Source) -> impl Iterator<Item = &str> {
    let rules = makefile.lines().filter_map(|(_, line)| line.split_once(':'));
    let rules = rules.filter(|(names, rest)| {
        names.starts_with(|it: char| it.is_ascii_lowercase()) && !rest.starts_with('=')
    });
    rules.flat_map(|(names, _)| names.split_whitespace())
}

/// Whether make has a command. The rule `test-%` also provides `test-2A`.
fn exists(command: &str, targets: &[&str]) -> bool {
    targets.iter().any(|target| match target.split_once('%') {
        Some((start, _)) => command.starts_with(start) && command.len() > start.len(),
        None => *target == command,
    })
}

fn unknown_commands(page: &Source, targets: &[&str]) -> Vec<String> {
    let named = named_commands(page).into_iter();
    let unknown = named.filter(|(_, command)| !exists(command, targets));
    let why = |command| format!("the Makefile has no `{command}`: see `make help`");
    unknown.map(|(line, command)| page.finding(line, why(command))).collect()
}

fn command(code: &str) -> Option<&str> {
    let code = code.trim_start().trim_start_matches("$ ");
    let command = code.strip_prefix("make ")?.split_whitespace().next()?;
    let is_target = command.starts_with(|it: char| it.is_ascii_lowercase())
        && command.chars().all(|it| it.is_ascii_alphanumeric() || it == '-');
    // A step of a scenario begins with "make the".
    (is_target && command != "the").then_some(command)
}

/// Returns the commands that a line names. Each follows `make` at the beginning of a span of code.
fn spans(line: &str) -> impl Iterator<Item = &str> {
    line.split('`').skip(1).step_by(2).filter_map(command)
}

/// Returns the commands that a page names, with their lines.
fn named_commands(page: &Source) -> Vec<(usize, &str)> {
    let mut named = Vec::new();
    for (first, lines) in page.code_blocks() {
        named.extend((first..).zip(lines).filter_map(|(at, line)| Some((at, command(line)?))));
    }
    for (number, line) in page.text_lines() {
        named.extend(spans(line).map(|command| (number, command)));
    }
    named
}

#[test]
fn a_command_that_does_not_exist_is_found_and_words_are_left_alone() {
    let makefile = "CARGO ?= cargo\nOPTIONS := x\n.PHONY: help\n\
        help:\n\t@echo a: b\nsim-%: force\n\t@x\nlist test test-:\nforce:\n";
    let makefile = Source::new("Makefile", makefile);
    let targets: Vec<&str> = targets(&makefile).collect();
    let unknown = |line: &str| {
        unknown_commands(&Source::new("docs/a.md", &format!("# A\n\n{line}\n")), &targets)
    };
    for line in ["Type `make sim2`.", "```console\n$ make sim2 SEED=3\n```", "`make sim-`"] {
        assert_eq!(unknown(line).len(), 1, "{line}");
    }
    let expected = "docs/a.md:3: the Makefile has no `tests`: see `make help`";
    assert_eq!(unknown("Type `make tests`."), [expected]);
    assert_tidy(unknown(
        "`make sim-2A SEEDS=3` and `make list`. These\nmake it run: `make TEST=x`, `make sim-*`",
    ));
}
