//! Finds the lines and the functions that a planted bug has changed.

use handout::tree::Tree;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// What a bug has changed in one file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Guilt {
    pub file: PathBuf,
    /// The lines that were added, and those that follow removed ones.
    pub lines: BTreeSet<usize>,
    /// The functions that gained or lost a line.
    pub functions: BTreeSet<String>,
}

/// Compares the sources with a bug to those without it. Comments and imports do not count.
pub fn of(correct: &Tree, wrong: &Tree) -> Vec<Guilt> {
    let changed = wrong.iter().filter(|(path, text)| correct.get(*path) != Some(text));
    let guilt = changed.map(|(path, text)| {
        let before = correct.get(path).map_or(&[][..], Vec::as_slice);
        in_file(path.clone(), &String::from_utf8_lossy(before), &String::from_utf8_lossy(text))
    });
    guilt.filter(|guilt| !guilt.lines.is_empty()).collect()
}

fn in_file(file: PathBuf, correct: &str, wrong: &str) -> Guilt {
    let old = code_lines(correct);
    let new = code_lines(wrong);
    // `common[i][j]` is the number of lines that `old[i..]` and `new[j..]` have in common.
    let mut common = vec![vec![0_usize; new.len() + 1]; old.len() + 1];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            common[i][j] = match old[i].1 == new[j].1 {
                true => common[i + 1][j + 1] + 1,
                false => common[i + 1][j].max(common[i][j + 1]),
            };
        }
    }

    let mut guilt = Guilt { file, lines: BTreeSet::new(), functions: BTreeSet::new() };
    let mut i = 0;
    let mut j = 0;
    while i < old.len() || j < new.len() {
        if i < old.len() && j < new.len() && old[i].1 == new[j].1 {
            i += 1;
            j += 1;
        } else if j == new.len() || i < old.len() && common[i + 1][j] >= common[i][j + 1] {
            guilt.lines.extend(new.get(j).or(new.last()).map(|line| line.0));
            guilt.functions.extend(function_at(correct, old[i].0));
            i += 1;
        } else {
            guilt.lines.insert(new[j].0);
            guilt.functions.extend(function_at(wrong, new[j].0));
            j += 1;
        }
    }
    let remains = |name: &String| wrong.lines().any(|line| function_name(line) == Some(name));
    guilt.functions.retain(remains);
    guilt
}

/// Returns the lines that do something, with their numbers from 1.
fn code_lines(text: &str) -> Vec<(usize, &str)> {
    let is_code =
        |line: &str| !line.is_empty() && !line.starts_with("//") && !line.starts_with("use ");
    (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| is_code(line)).collect()
}

/// Returns the name of the innermost function around a line of formatted code.
pub fn function_at(text: &str, number: usize) -> Option<String> {
    let mut open: Vec<(usize, &str)> = Vec::new();
    for (here, line) in (1..=number).zip(text.lines()) {
        let code = line.trim();
        let indent = line.len() - line.trim_start().len();
        open.extend(function_name(line).map(|name| (indent, name)));
        if here < number && code.ends_with(['}', ';']) {
            open.pop_if(|function| function.0 == indent);
        }
    }
    open.pop().map(|function| function.1.to_owned())
}

/// Returns the name of the function that begins on this line.
fn function_name(line: &str) -> Option<&str> {
    let is_qualifier = |word: &&str| word.starts_with("pub") || *word == "const";
    let mut words = line.split_whitespace().skip_while(is_qualifier);
    words.next().filter(|word| *word == "fn")?;
    words.next()?.split(['(', '<']).next()
}

#[cfg(test)]
mod tests {
    use super::*;

    const CORRECT: &str = "\
use a::B;
const LIMIT: u64 = 3;
impl State {
    pub(crate) fn vote(
        &mut self,
    ) -> bool {
        self.check();
        self.save();
    }

    fn check<T>(&self) {
        self.term > 0
    }
}
";

    #[test]
    fn a_line_belongs_to_the_function_around_it() {
        let names: Vec<_> = (1..=14).map(|line| function_at(CORRECT, line)).collect();
        let names: Vec<&str> = names.iter().map(|name| name.as_deref().unwrap_or("-")).collect();
        assert_eq!(names.join(" "), "- - - vote vote vote vote vote vote - check check check -");
    }

    #[test]
    fn changed_and_removed_code_is_guilty_but_no_comment_and_no_import() {
        let check = "    fn check<T>(&self) {\n        self.term > 0\n    }\n";
        for (wrong, lines, functions) in [
            (CORRECT.replace("> 0", ">= 0"), &[12][..], &["check"][..]),
            (CORRECT.replace("        self.save();\n", ""), &[8], &["vote"]),
            (CORRECT.replace("= 3", "= 4"), &[2], &[]),
            (CORRECT.replace("use a::B;", "// Why.\n\nuse a::C;"), &[], &[]),
            (CORRECT.replace(check, "").replace("self.check();", ""), &[8, 11], &["vote"]),
        ] {
            let guilt = in_file(PathBuf::new(), CORRECT, &wrong);
            assert_eq!(Vec::from_iter(guilt.lines), lines, "{wrong}");
            assert_eq!(Vec::from_iter(guilt.functions), functions, "{wrong}");
        }
    }
}
