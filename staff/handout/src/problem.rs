//! The reasons why a `staff` command fails, and the exit codes, which have the same meaning as
//! those of `lab`.

use serde::{Deserialize, Serialize};

/// The exit code if the kit or the machine is at fault.
pub const KIT_FAULT: u8 = 4;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Problem {
    /// The tree is wrong.
    Found(String),
    /// The tree could not be made, read or run.
    NotChecked(String),
    /// The command line asks for something that does not exist or is not possible.
    Usage(String),
}

impl Problem {
    pub fn message(&self) -> &str {
        let (Problem::Found(what) | Problem::NotChecked(what) | Problem::Usage(what)) = self;
        what
    }

    /// Puts the place where the problem came up in front of its message.
    pub fn at(mut self, place: &str) -> Problem {
        let (Problem::Found(what) | Problem::NotChecked(what) | Problem::Usage(what)) = &mut self;
        *what = format!("{place}: {what}");
        self
    }

    /// Adds text to the end of the message.
    pub fn and(mut self, more: &str) -> Problem {
        let (Problem::Found(what) | Problem::NotChecked(what) | Problem::Usage(what)) = &mut self;
        what.push_str(more);
        self
    }

    /// Returns the findings of a check as an error, or `Ok` if there are none.
    pub fn of(found: &[String]) -> Result<(), Problem> {
        if found.is_empty() { Ok(()) } else { Err(Problem::Found(found.join("; "))) }
    }
}

impl From<String> for Problem {
    fn from(problem: String) -> Problem {
        Problem::NotChecked(problem)
    }
}

/// Prints what a command did, or why it failed. Returns the exit code.
pub fn print_outcome(result: Result<String, Problem>) -> u8 {
    match result {
        Ok(done) => {
            println!("{done}");
            0
        }
        Err(Problem::Found(problem)) => {
            println!("FAIL  {problem}");
            1
        }
        Err(Problem::NotChecked(problem)) => {
            eprintln!("error: {problem}");
            KIT_FAULT
        }
        Err(Problem::Usage(problem)) => {
            eprintln!("error: {problem}");
            64
        }
    }
}
