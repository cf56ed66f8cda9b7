//! Finds the Git commands in the pages and in the kit's messages, and records which are typed.

use checks::tree::{Source, assert_tidy, sources};
use std::cell::Cell;
use std::path::{Path, PathBuf};

/// The files, besides pages, that contain text which the kit prints.
const MESSAGE_EXTENSIONS: [&str; 5] = ["mk", "rs", "sh", "toml", "txt"];

#[derive(Debug)]
pub struct GitCommand {
    path: PathBuf,
    /// The heading above the command. A message has none.
    heading: String,
    pub text: String,
    is_typed: Cell<bool>,
}

impl GitCommand {
    fn new(source: &Source, heading: &str, text: &str) -> GitCommand {
        GitCommand {
            path: source.path.clone(),
            heading: heading.to_owned(),
            text: text.split_whitespace().collect::<Vec<_>>().join(" "),
            is_typed: Cell::new(false),
        }
    }

    pub fn mark_as_typed(&self) {
        self.is_typed.set(true);
    }
}

pub struct Pages(Vec<GitCommand>);

impl Pages {
    pub fn read(sources: &[Source]) -> Pages {
        Pages(sources.iter().flat_map(commands_in).collect())
    }

    /// Returns the commands below a heading, in the order of the page.
    #[track_caller]
    pub fn section(&self, path: &str, heading: &str) -> Vec<&GitCommand> {
        let mut commands = self.of_file(Path::new(path));
        commands.retain(|command| command.heading == heading);
        assert!(!commands.is_empty(), "{path} has no Git command under \"{heading}\"");
        commands
    }

    fn of_file(&self, path: &Path) -> Vec<&GitCommand> {
        self.0.iter().filter(|command| command.path == path).collect()
    }

    /// Returns a finding for each command that no case has typed.
    pub fn untyped(&self) -> Vec<String> {
        let advice = "link to docs/setup.md, or add a case to checks/tests/git_commands";
        let untyped = self.0.iter().filter(|command| !self.is_covered(command));
        let finding = |command: &GitCommand| {
            format!("{}: no case types `{}`: {advice}", command.path.display(), command.text)
        };
        untyped.map(finding).collect()
    }

    /// A Chinese page is covered if it has exactly the commands of its original.
    fn is_covered(&self, command: &GitCommand) -> bool {
        let original: PathBuf = command.path.iter().filter(|name| *name != "zh").collect();
        if original == command.path {
            return command.is_typed.get();
        }
        let texts = |path| self.of_file(path).into_iter().map(|it| &it.text);
        texts(&command.path).eq(texts(&original))
    }
}

fn commands_in(source: &Source) -> Vec<GitCommand> {
    let is_test = source.path.with_extension("").iter().any(|name| name == "tests");
    // The changelog quotes the commands of earlier releases.
    if is_test || source.path.starts_with("checks") || source.path.ends_with("CHANGELOG.md") {
        Vec::new()
    } else if source.is("md") {
        commands_in_page(source)
    } else if MESSAGE_EXTENSIONS.iter().any(|extension| source.is(extension)) {
        commands_in_messages(source)
    } else {
        Vec::new()
    }
}

fn commands_in_page(page: &Source) -> Vec<GitCommand> {
    let mut commands = Vec::new();
    for (heading, text) in sections(page) {
        let text = text.replace("\\\n", " ");
        let code = code_in(&text).into_iter().filter(|code| start_of_git(code).is_some());
        commands.extend(code.map(|code| GitCommand::new(page, heading, code)));
    }
    commands
}

/// Returns each heading of a page with the text up to the next one.
fn sections(page: &Source) -> Vec<(&str, String)> {
    let mut headings = page.headings().peekable();
    let mut sections = vec![("", String::new())];
    for (number, line) in page.lines() {
        if let Some((_, _, heading)) = headings.next_if(|(at, ..)| *at == number) {
            sections.push((heading, String::new()));
        }
        let (_, text) = sections.last_mut().expect("there is a section");
        *text += &format!("{line}\n");
    }
    sections
}

/// Returns the spans of code in a text, and the lines of its code blocks without their prompts.
fn code_in(text: &str) -> Vec<&str> {
    let mut code = Vec::new();
    for (index, piece) in text.split("```").enumerate() {
        if index % 2 == 0 {
            code.extend(piece.split('`').skip(1).step_by(2));
        } else {
            code.extend(piece.lines().map(|line| line.trim_start().trim_start_matches("$ ")));
        }
    }
    code
}

fn commands_in_messages(source: &Source) -> Vec<GitCommand> {
    let is_comment = |line: &str| ["//", "#"].iter().any(|it| line.trim_start().starts_with(it));
    let command = |line: &str| {
        let text = line[start_of_git(line)?..].split(['`', '"']).next()?;
        Some(GitCommand::new(source, "", text))
    };
    source.text.lines().filter(|line| !is_comment(line)).filter_map(command).collect()
}

/// Returns the position of the word `git`, if a subcommand or an option follows it.
fn start_of_git(text: &str) -> Option<usize> {
    let is_in_word = |it: char| it.is_ascii_alphanumeric() || "-_./".contains(it);
    let begins_argument = |it: char| it.is_ascii_lowercase() || it == '-';
    text.match_indices("git").map(|(start, _)| start).find(|&start| {
        let rest = &text[start + "git".len()..];
        !text[..start].ends_with(is_in_word)
            && rest.starts_with(char::is_whitespace)
            && rest.trim_start().starts_with(begins_argument)
    })
}

#[test]
fn commands_are_found_in_spans_blocks_and_messages() {
    let page = "# A\n`git\nadd .`, `cargo install --git url`\n```sh\n$ cd a && git gc \\\n -q\n```";
    let messages = "// git log\nlet git = 1;\nprintln!(\"run git pull\");";
    let pages = Pages::read(&[Source::new("a.md", page), Source::new("a.rs", messages)]);
    let found = Vec::from_iter(pages.0.iter().map(|command| &command.text));
    assert_eq!(found, ["git add .", "cd a && git gc -q", "git pull"]);
}

#[test]
fn an_untyped_command_is_found_in_either_language() {
    let untyped = |chinese: &str| {
        let english = Source::new("docs/a.md", "# A\n`git gc`\n# B\n`git log`");
        let pages = Pages::read(&[english, Source::new("docs/zh/a.md", chinese)]);
        pages.section("docs/a.md", "A")[0].mark_as_typed();
        pages.untyped()
    };
    let same = untyped("`git gc` `git log`");
    assert!(matches!(&same[..], [it] if it.starts_with("docs/a.md: no case types `git log`")));
    assert!(untyped("`git restore .`")[1].starts_with("docs/zh/a.md: no case types"));
}

#[test]
fn each_part_says_how_to_save_and_to_undo() {
    let mut findings = Vec::new();
    for page in sources().iter().filter(|source| source.is_page_of_part()) {
        let is_chinese = page.path.iter().any(|name| name == "zh");
        let anchors = match is_chinese {
            true => ["提交你的工作", "撤销实验"],
            false => ["commit-your-work", "undo-an-experiment"],
        };
        let text = course::section(&page.text, "experiments").join("\n");
        let links = anchors.map(|anchor| format!("(setup.md#{anchor})"));
        let missing = links.iter().filter(|link| !text.contains(*link));
        findings.extend(missing.map(|it| page.finding(1, format!("\"Break it\" lacks {it}"))));
    }
    assert_tidy(findings);
}
