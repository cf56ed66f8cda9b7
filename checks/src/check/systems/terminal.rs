//! Types into a program that runs in a terminal of its own, which `script` provides.

use super::command_in;
use crate::check::programs::cannot_start;
use course::{Error, Result};
use std::io::{self, Read, Write};
use std::path::Path;
use std::process::{Child, Stdio};

pub const CTRL_C: &str = "\x03";

pub struct Terminal(Child);

impl Terminal {
    pub fn start(tree: &Path, line: &str) -> Result<Terminal> {
        let mut script = command_in(tree, "script");
        script.arg("-qec").arg(format!("stty cols 120 rows 50; exec {line}")).arg("/dev/null");
        script.env_remove("COLUMNS").stdin(Stdio::piped()).stdout(Stdio::piped());
        Ok(Terminal(script.spawn().map_err(cannot_start(&script))?))
    }

    /// Reads until a word appears, and returns what it has read. Between words, a terminal may move
    /// its cursor in any way.
    pub fn wait_for(&mut self, word: &str) -> Result<String> {
        println!("waiting for {word}");
        let screen = self.0.stdout.as_mut().expect("the output is a pipe");
        let mut seen = Vec::new();
        let mut start_of_line = 0;
        while !seen.ends_with(word.as_bytes()) {
            let mut byte = [0];
            if screen.read_exact(&mut byte).is_err() {
                return Err(Error::found(format!("the program ended before {word}")));
            }
            seen.extend(byte);
            if byte == *b"\n" {
                let line = String::from_utf8_lossy(&seen[start_of_line..]);
                println!("{}", line.trim_end().escape_debug());
                start_of_line = seen.len();
            }
        }
        Ok(String::from_utf8_lossy(&seen).into_owned())
    }

    pub fn press(&mut self, keys: &str) -> Result<()> {
        let keyboard = self.0.stdin.as_mut().expect("the input is a pipe");
        Ok(keyboard.write_all(keys.as_bytes()).map_err(|error| error.to_string())?)
    }

    pub fn wait_for_end(mut self) -> Result<()> {
        let screen = self.0.stdout.as_mut().expect("the output is a pipe");
        let ended = io::copy(screen, &mut io::sink()).and_then(|_| self.0.wait());
        Ok(ended.map(drop).map_err(|error| error.to_string())?)
    }
}
