//! The step `new-tree`: the first minutes of the watch in a tree that has never been built, with
//! the real Cargo. The learner asks for a hint and an answer, and saves that answer, every 20 s.
//!
//! The step prints its times, but judges only the order of events.

use super::CheckRun;
use super::learner_tree::{edition_named, parts_of};
use super::programs::empty_folder;
use super::systems::terminal::Terminal;
use super::trees::learners_files;
use checks::tree::write_file;
use course::{Course, Error, Part, Result, Solutions};
use handout::editions;
use handout::paste::paste_answer;
use handout::solutions::Sources;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

const TIME_BETWEEN_SAVES: Duration = Duration::from_secs(20);

/// The end of each screen.
const KEYS: &str = "q quit ";

/// The runner or Cargo prints one of these if it waits for a lock.
const WAITS: [&str; 3] =
    ["Waiting for", "another Cargo", "Blocking waiting for file lock on build"];

pub fn all_editions(_: &Course) -> Result<Vec<String>> {
    Ok(editions::all()?.iter().map(|edition| edition.name().to_owned()).collect())
}

pub fn follow_watch(check: &CheckRun) -> Result<()> {
    let edition = edition_named(check.case)?;
    let part = parts_of(edition).find(|part| !part.on_request).expect("an edition has a part");
    let mut learner = Learner::new(edition.name(), part)?;
    let began = Instant::now();
    let mut watch = Terminal::start(&learner.tree, "env LC_ALL=C make watch")?;
    watch.wait_for(KEYS)?;
    let mut rows = vec![format!("the first screen: {:.1?}", began.elapsed())];
    let mut turns_during_build = 0;
    for step in 1.. {
        let turn = Instant::now();
        let has_build_begun = learner.tree.join("target/optimized").exists();
        watch.press("h")?;
        let hint = time_until_keys(&mut watch)?;
        watch.press("a")?;
        let answer = time_until_keys(&mut watch)?;
        learner.save(step)?;
        let verdict = time_until_keys(&mut watch)?;
        rows.push(format!("step {step}: hint {hint:.1?}, answer {answer:.1?}, save {verdict:.1?}"));
        if learner.has_optimized_build() {
            break;
        }
        turns_during_build += u32::from(has_build_begun);
        sleep(TIME_BETWEEN_SAVES.saturating_sub(turn.elapsed()).max(TIME_BETWEEN_SAVES / 4));
    }
    watch.press("q")?;
    watch.wait_for_end()?;
    println!("{}\nthe optimized build was there after {:.0?}", rows.join("\n"), began.elapsed());
    if turns_during_build == 0 {
        return Err(Error::found("no save got its verdict during the optimized build"));
    }
    Ok(())
}

fn time_until_keys(watch: &mut Terminal) -> Result<Duration> {
    let began = Instant::now();
    let screen = watch.wait_for(KEYS)?;
    match WAITS.iter().find(|words| screen.contains(*words)) {
        Some(words) => Err(Error::found(format!("the watch has printed {words:?}"))),
        None => Ok(began.elapsed()),
    }
}

struct Learner {
    tree: PathBuf,
    part: &'static Part,
    /// The sources of the part's crate.
    sources: Sources,
    solutions: Solutions,
}

impl Learner {
    fn new(edition: &str, part: &'static Part) -> Result<Learner> {
        let files = learners_files(edition, "")?;
        let tree = empty_folder("tmp/new-tree")?;
        let mut sources = Sources::new();
        for (path, bytes) in &files {
            write_file(&tree.join(path), bytes)?;
            if path.starts_with(Path::new(part.student_crate()).join("src")) {
                sources.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
            }
        }
        let solutions = Solutions::decode(&files[Path::new(Solutions::FILE)]);
        let solutions = solutions.ok_or(format!("{} is damaged", Solutions::FILE))?;
        Ok(Learner { tree, part, sources, solutions })
    }

    /// Saves the answer to a step. After the last step, adds a function.
    fn save(&mut self, step: usize) -> Result<()> {
        let before = self.sources.clone();
        let mut answers = self.solutions.answers.iter();
        match answers.find(|answer| answer.part == self.part.name && answer.step == step) {
            Some(answer) => paste_answer(&mut self.sources, self.part, answer)?,
            None => {
                let file = Path::new(self.part.student_crate()).join("src/lib.rs");
                *self.sources.entry(file).or_default() += &format!("\nfn added_{step}() {{}}\n");
            }
        }
        for (path, text) in self.sources.iter().filter(|(path, text)| before[*path] != **text) {
            fs::write(self.tree.join(path), text).map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    fn has_optimized_build(&self) -> bool {
        self.tree.join(format!("target/optimized/{}.optimized", self.part.package)).exists()
    }
}
