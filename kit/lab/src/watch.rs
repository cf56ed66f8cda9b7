//! `lab watch`: simulates tests again whenever a source file is saved, and shows the first failure.
//! For each key, it clears the screen and starts this program with other arguments.
//!
//! It finds saved files by polling their modification times. This works everywhere, even on network
//! file systems and in containers, where the system reports no events.

use crate::exit::{CommandError, Exit};
use crate::next;
use crate::progress::{Last, Progress};
use crate::report::terminal::KeyReader;
use crate::run::interrupt::Interrupt;
use crate::select::{check_all_in_part, select};
use crate::tasks::{sources, workspace};
use course::{Course, student_crates};
use rustix::process::{Pid, Signal, kill_process};
use std::env;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

/// How often to check the keys, the sources and the running program.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Explains the keys, below each result.
const KEY_HELP: &str =
    "r run again  n next failing test  h hint  l log  p picture  s stress  q quit";

/// Clears the screen and the scrollback buffer, and moves the cursor to the top.
const CLEAR_SCREEN: &str = "\x1b[2J\x1b[3J\x1b[H";

/// Watches the student's crates until the user quits.
///
/// Without words, it tests the first part that is not done.
pub fn watch(course: &Course, words: &[String], part: Option<&str>) -> Result<Exit, CommandError> {
    let present = [next::current_part(course)];
    let words = if words.is_empty() { &present } else { words };
    let tests = select(course, words)?;
    part.map_or(Ok(()), |part| check_all_in_part(course, part, &tests))?;
    let no_keys =
        course::translated("lab watch needs a terminal; make test-2A MODE=sim runs the tests once");
    let keys = KeyReader::begin().ok_or(no_keys)?;
    let interrupt = Interrupt::watch()?;
    let mut watch = Watch { course, words, running: None, hint_level: 0, failing: 0 };
    let mut saved = None;
    while interrupt.signal().is_none() {
        let now = last_saved(&workspace());
        let key = keys.pressed();
        if key == Some(b'q') {
            break;
        }
        match key {
            _ if now != saved => watch.test(watch.words.to_vec())?,
            Some(key) => watch.handle_key(key)?,
            None => {}
        }
        saved = now;
        watch.report_if_finished()?;
        sleep(POLL_INTERVAL);
    }
    watch.stop()?;
    Ok(Exit::Passed)
}

/// Returns the student's source file that was saved last, with its time.
fn last_saved(workspace: &Path) -> Option<(SystemTime, PathBuf)> {
    let files = student_crates().iter().flat_map(|name| sources(&workspace.join(name).join("src")));
    files.filter_map(|file| Some((fs::metadata(&file).ok()?.modified().ok()?, file))).max()
}

struct Watch<'w> {
    course: &'w Course,
    /// The tests to run when a file is saved.
    words: &'w [String],
    running: Option<(Child, Instant)>,
    /// The level of the hint that was shown last.
    hint_level: u32,
    /// How often the user asked for the next failing test.
    failing: usize,
}

impl Watch<'_> {
    fn handle_key(&mut self, key: u8) -> io::Result<()> {
        match key {
            b'r' => self.test(self.words.to_vec()),
            b'n' => {
                let failing = self.failing_tests();
                let Some(test) = failing.get(self.failing % failing.len().max(1)) else {
                    return Ok(());
                };
                self.failing += 1;
                self.test(vec![test.clone()])
            }
            b'h' => {
                self.hint_level = self.hint_level % 3 + 1;
                self.start(&["hint", "--level", &self.hint_level.to_string()], &[])
            }
            b'l' => self.start(&["log"], &[]),
            b'p' => self.start(&["picture"], &[]),
            b's' => self.start(&["stress", "--first"], self.words),
            _ => Ok(()),
        }
    }

    fn failing_tests(&self) -> Vec<String> {
        let progress = Progress::kept();
        let tests = select(self.course, self.words).unwrap_or_default();
        let names = tests.iter().map(|selected| selected.test.name.clone());
        names.filter(|name| matches!(progress.of(name), Some(Last::Failed { .. }))).collect()
    }

    fn test(&mut self, words: Vec<String>) -> io::Result<()> {
        self.hint_level = 0;
        self.start(&["test", "--mode=sim", "--first"], &words)
    }

    /// Stops the running program, then starts this program with other arguments.
    fn start(&mut self, command: &[&str], words: &[String]) -> io::Result<()> {
        self.stop()?;
        print!("{CLEAR_SCREEN}");
        io::stdout().flush()?;
        let mut lab = Command::new(env::current_exe()?);
        lab.args(command).args(words).stdin(Stdio::null());
        self.running = Some((lab.spawn()?, Instant::now()));
        Ok(())
    }

    /// Explains the keys when the running program has ended, and says how long it took.
    fn report_if_finished(&mut self) -> io::Result<()> {
        let Some((running, began)) = &mut self.running else { return Ok(()) };
        if running.try_wait()?.is_some() {
            println!("\n{:.1} s in total\n{KEY_HELP}", began.elapsed().as_secs_f64());
            self.running = None;
        }
        Ok(())
    }

    /// Ends the running program, which ends its tests, and waits for it.
    fn stop(&mut self) -> io::Result<()> {
        let Some((mut running, _)) = self.running.take() else { return Ok(()) };
        // The program may have ended by itself.
        let _ = kill_process(Pid::from_child(&running), Signal::TERM);
        running.wait().map(drop)
    }
}

#[test]
fn the_source_that_was_saved_last_is_found() {
    let tree = crate::sample::TempDirectory::new("watch");
    assert_eq!(last_saved(&tree), None);
    let save = |path: &str, second: u64| {
        let path = tree.join(path);
        fs::create_dir_all(path.parent().expect("a file's path")).expect("writable");
        let file = fs::File::create(&path).expect("writable");
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(second);
        file.set_modified(time).expect("the file belongs to this user");
        (time, path)
    };
    save("raft/src/lib.rs", 5);
    let last = save("kvraft/src/server/door.rs", 7);
    save("docs/raft.md", 9);
    save("raft/src/.lib.rs.swp", 9);
    save("raft/src/#lib.rs", 9);
    save("raft/src/notes.txt", 9);
    save("target/raft/src/lib.rs", 9);
    assert_eq!(last_saved(&tree), Some(last));
    let last = save("raft/src/lib.rs", 8);
    assert_eq!(last_saved(&tree), Some(last));
}
