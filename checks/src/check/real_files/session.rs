//! The session on the page of 1A, in a learner's tree. The page supplies the commands, the change
//! of the application, and the output.

use super::{Victim, kill_in_first_map};
use crate::check::programs::{expect, run};
use checks::tree::read_text;
use course::{Error, Result, about};
use staff::work_tree::WorkTree;
use std::fs;
use std::process::Command;

const PAGE: &str = "docs/1a-mapreduce.md";
const WORD_COUNT: &str = "mr/examples/wc.rs";

/// Each row has a piece of word count, a mistake that replaces it, and a piece of the report.
const PANICS: [[&str; 3]; 3] = [
    ["String::from(\"1\")", "[\"\"; 4][word.len()].into()", "map panicked on the input b.txt"],
    // This panic has its location in `std`.
    ["String::from(\"1\")", "word.repeat(usize::MAX)", "map panicked on the input a.txt"],
    ["values.len()", "values[1]", "reduce panicked on the key \"tiger\""],
];

pub struct Session<'t> {
    place: &'t WorkTree,
    page: String,
    word_count: String,
}

impl Session<'_> {
    pub fn new(place: &WorkTree) -> Result<Session<'_>> {
        let page = read_text(&place.tree.join(PAGE))?;
        let word_count = read_text(&place.tree.join(WORD_COUNT))?;
        Ok(Session { place, page, word_count })
    }

    pub fn run_before_step_one(&self) -> Result<()> {
        if !self.word_count.contains(self.block_after("```rust")?) {
            return Err(Error::found(format!("the code in {PAGE} differs from {WORD_COUNT}")));
        }
        self.run_as_shown("make mapreduce", "only sequentially")?;
        self.write_own_app()?;
        self.run_as_shown("make mapreduce APP=longest", "only sequentially")
    }

    pub fn run_on_workers(&self) -> Result<()> {
        self.write_own_app()?;
        self.run_as_shown("make mapreduce APP=longest", "the output equals")?;
        let job = self.typed("make mapreduce APP=longest FILES=\"docs/2*.md\" PAUSE=8s")?;
        if !kill_in_first_map(job, Victim::Worker)? {
            return Err(Error::found("the session must survive a killed worker"));
        }
        Ok(())
    }

    pub fn make_mistakes(&self) -> Result<()> {
        expect(&mut self.shell("make mapreduce APP=grep"), false, "index, longest, wc")?;
        for [right, wrong, report] in PANICS {
            let said = self.run_mistake(right, wrong, report)?;
            let before = self.word_count.lines().take_while(|line| !line.contains(right));
            require(&said, &format!("panic at mr/examples/wrong.rs:{}:", before.count() + 1))?;
        }
        self.run_mistake("word.to_owned()", "text.to_owned()", "a line break for the input a.txt")?;
        self.run_mistake("values.len()", "missing", "your code does not compile")?;
        // The broken application does not affect the others.
        expect(&mut self.shell("make mapreduce APP=index"), true, "ant 2 0-a.txt,2-c.txt").map(drop)
    }

    fn run_mistake(&self, right: &str, wrong: &str, report: &str) -> Result<String> {
        let file = self.place.tree.join("mr/examples/wrong.rs");
        fs::write(&file, self.word_count.replace(right, wrong)).map_err(about(&file))?;
        expect(&mut self.shell("make mapreduce APP=wrong"), false, report)
    }

    fn write_own_app(&self) -> Result<()> {
        run(&mut self.typed("cp mr/examples/wc.rs mr/examples/longest.rs")?)?;
        let file = self.place.tree.join("mr/examples/longest.rs");
        let diff = self.block_after("```diff")?;
        let marked = |sign: char| diff.lines().filter_map(move |line| line.strip_prefix(sign));
        let changes = marked('-').zip(marked('+'));
        let text = changes.fold(read_text(&file)?, |text, (old, new)| text.replace(old, new));
        fs::write(&file, text).map_err(about(&file))
    }

    /// Runs a command, which must print these words and each line that the page shows.
    fn run_as_shown(&self, command: &str, words: &str) -> Result<()> {
        let said = expect(&mut self.shell(command), true, words)?;
        let mut shown = self.block_after(&format!("$ {command}"))?.lines();
        shown.try_for_each(|line| require(&said, &format!("{line}\n")))
    }

    /// Returns a command that must be on the page.
    fn typed(&self, command: &str) -> Result<Command> {
        self.block_after(&format!("$ {command}")).map(|_| self.shell(command))
    }

    fn shell(&self, command: &str) -> Command {
        let mut shell = self.place.command("sh");
        shell.args(["-c", command]);
        shell
    }

    /// Returns the rest of the page's code block with this line.
    fn block_after(&self, line: &str) -> Result<&str> {
        let parts = self.page.split_once(&format!("\n{line}\n"));
        let block = parts.and_then(|(_, rest)| rest.split("```").next());
        block.ok_or_else(|| Error::found(format!("{PAGE} lacks the line {line:?}")))
    }
}

fn require(said: &str, words: &str) -> Result<()> {
    if !said.contains(words) {
        return Err(Error::found(format!("the job must print {words:?}:\n{said}")));
    }
    Ok(())
}
