//! The program that the watch starts for each save and key, which is the runner itself.

use crate::report::language::say;
use course::{Call, Error, MAKE, Make, Result, root};
use sources::Originals;
use std::path::PathBuf;
use std::process::Command;
use std::{env, io};

/// What a program that the watch has started is for.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Purpose {
    Test,
    Finish,
    /// Plays a scenario, which is then drawn.
    Play,
    /// Shows a run, which it may have to repeat first.
    Show,
    /// Prints a hint or an answer. It needs no compiler.
    Advise,
}

impl Purpose {
    pub(crate) fn runs_tests(self) -> bool {
        matches!(self, Purpose::Test | Purpose::Finish | Purpose::Play)
    }
}

pub(crate) struct Program {
    /// It is looked up once, because another build may replace the file.
    file: PathBuf,
    /// The kit's files when the watch began. An upgrade changes them.
    kit: Vec<(PathBuf, String)>,
}

impl Program {
    pub(crate) fn current() -> io::Result<Program> {
        Ok(Program { file: env::current_exe()?, kit: Originals::read(root()).hashes })
    }

    /// Returns an error if the program is gone, or no longer fits the tree.
    pub(crate) fn command(&self) -> Result<Command> {
        let what = if !self.file.exists() {
            say!("the build was deleted", "构建结果被删除了")
        } else if Originals::read(root()).hashes != self.kit {
            say!("the kit was upgraded", "工具包被升级了")
        } else {
            // The program gets flags, with which it would obey the whole environment.
            let words = Vec::from_iter(env::args_os().skip(1));
            let mut command = Command::new(&self.file);
            for name in Make::settings().filter(|name| Call::ignores(&words, name)) {
                command.env_remove(name);
            }
            return Ok(command);
        };
        Err(Error::usage(say!(
            "{what} while the watch was running: start {MAKE} watch again",
            "watch 运行期间，{what}：请重新运行 {MAKE} watch"
        )))
    }
}
