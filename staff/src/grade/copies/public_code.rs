//! Finds the files of a submission that are the kit's public solutions: the reference, or the
//! answers of `make learn`. That is for the staff to judge, so it changes no points.
//!
//! A file counts only if all its code equals a public file's. Students may well solve a short task
//! in the same words as we do, so such files must together have much code that was not handed out.

use crate::grade::copies::fingerprint::{Fingerprint, hash_of};
use course::{Course, Result};
use handout::files::root;
use handout::paste::paste_answer;
use handout::solutions::{self, Sources};
use handout::through::Through;
use handout::tree::{self, Tree};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// How many tokens the public files of a submission must have beyond the handout's. The check
/// `learners` shows that independent solutions stay below this: two that a model wrote have at most
/// 57, and our answers have at least 126 per crate.
pub(crate) const MIN_SOLVED_TOKENS: usize = 100;

const REFERENCE: &str = "the reference";
const ANSWERS: &str = "the answers";

#[derive(Default)]
pub struct PublicCode {
    /// The crates of the handout and of the public solutions, by a name for their folder.
    pub folders: Vec<(&'static str, Sources)>,
    known: BTreeMap<Fingerprint, PublicFile>,
    /// The reference's marks, which no handout has.
    marks: BTreeSet<String>,
    /// Most files of a class, and of the stages of a solution, are equal.
    by_hash: BTreeMap<u64, Fingerprint>,
}

struct PublicFile {
    solution: &'static str,
    /// How many more tokens it has than the handout's file.
    solved_tokens: usize,
}

impl PublicCode {
    /// Collects the reference after each part, and the answers after each step.
    pub fn collect(course: &Course, handed_out: &Through) -> Result<PublicCode> {
        let marked = solutions::marked_sources()?;
        let given = solutions::sources(&marked, handed_out)?;
        let marks = marked.values().flat_map(|text| marks_in(text)).map(String::from).collect();
        let mut public = PublicCode { marks, ..PublicCode::default() };
        public.add(REFERENCE, &marked, &given);
        let stages = Through::all(course);
        for through in &stages {
            public.add(REFERENCE, &solutions::sources(&marked, through)?, &given);
        }
        let mut answered = solutions::sources(&marked, &stages[0])?;
        for answer in solutions::answers(course, &marked)? {
            paste_answer(&mut answered, course.parts_named(&answer.part)[0], &answer)?;
            public.add(ANSWERS, &answered, &given);
        }
        public.folders = vec![
            ("skeleton/guided", given),
            (
                "skeleton/bare",
                tree::take_sources(&mut tree::read_crates(&root().join("staff/bare"))?),
            ),
            ("public/reference", solutions::sources(&marked, &handed_out.everything())?),
            ("public/answers", answered),
        ];
        Ok(public)
    }

    fn add(&mut self, solution: &'static str, sources: &Sources, given: &Sources) {
        for (path, text) in sources.iter().filter(|(path, text)| given.get(*path) != Some(text)) {
            let of_given = given.get(path).map(|text| self.fingerprint(text.as_bytes()));
            let fingerprint = self.fingerprint(text.as_bytes());
            let given_tokens = of_given.unwrap_or_default().token_count;
            let solved_tokens = fingerprint.token_count.saturating_sub(given_tokens);
            if solved_tokens > 0 {
                self.known.entry(fingerprint).or_insert(PublicFile { solution, solved_tokens });
            }
        }
    }

    fn fingerprint(&mut self, text: &[u8]) -> Fingerprint {
        *self.by_hash.entry(hash_of(text)).or_insert_with(|| Fingerprint::of(text))
    }

    /// Lists the public files among these sources, or returns `None` if there are none.
    pub fn find_in(&mut self, sources: &Tree) -> Option<String> {
        let mut found: BTreeMap<String, Vec<&PathBuf>> = BTreeMap::new();
        let mut solved_tokens = 0;
        for (path, text) in sources {
            let fingerprint = self.fingerprint(text);
            let finding = match self.known.get(&fingerprint) {
                Some(file) => {
                    solved_tokens += file.solved_tokens;
                    format!("the same code as {}", file.solution)
                }
                None if self.has_mark(text) => format!("the TASK or FROM marks of {REFERENCE}"),
                None => continue,
            };
            found.entry(finding).or_default().push(path);
        }
        let findings = found.iter().map(|(what, paths)| format!("{what} in {}", list(paths)));
        let is_telling =
            solved_tokens >= MIN_SOLVED_TOKENS || sources.values().any(|it| self.has_mark(it));
        is_telling.then(|| Vec::from_iter(findings).join("; and "))
    }

    fn has_mark(&self, text: &[u8]) -> bool {
        marks_in(&String::from_utf8_lossy(text)).any(|mark| self.marks.contains(mark))
    }
}

/// Returns the comments such as `// TASK 2A: vote`.
fn marks_in(text: &str) -> impl Iterator<Item = &str> {
    let is_mark = |line: &&str| line.starts_with("// TASK ") || line.starts_with("// FROM ");
    text.lines().map(str::trim_ascii).filter(is_mark).filter(|line| line.contains(':'))
}

fn list(paths: &[impl AsRef<Path>]) -> String {
    Vec::from_iter(paths.iter().map(|path| path.as_ref().display().to_string())).join(", ")
}
