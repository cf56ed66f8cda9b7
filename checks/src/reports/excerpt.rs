//! Chooses lines of the runner's output by their labels, so that a sample follows its report.
//!
//! An *entry* is a line with a label, and the lines that continue it. Commas separate the parts of
//! an excerpt. If several entries begin with the same words, a part means the last of them.
//!
//! | part | lines |
//! |---|---|
//! | `harm` | the entry that begins with these words |
//! | `error..again` | both entries, and all between them |
//! | `seconds -3` | the entry's first line, and its last three |
//! | `test +1` | the entry, and one more line, such as the row below a table's heading |

use course::Result;
use std::collections::BTreeSet;
use std::ops::Range;

/// Marks the lines that an excerpt leaves out.
const GAP: &str = "  ...\n";

/// Returns the chosen lines, in the order of the output.
pub fn excerpt(output: &str, parts: &str) -> Result<String> {
    let lines: Vec<&str> = output.lines().collect();
    let mut chosen = BTreeSet::new();
    for part in parts.split(", ") {
        chosen.extend(lines_of_part(&lines, part)?);
    }
    let mut text = String::new();
    for &index in &chosen {
        if !text.is_empty() && !chosen.contains(&(index - 1)) {
            text += GAP;
        }
        text.extend([lines[index], "\n"]);
    }
    Ok(text)
}

/// Replaces the quoted code with dots if it has a guess, which is a rule of the reference, or is in
/// a row of a path.
pub fn without_code(sample: &str) -> String {
    let has_guess = sample.contains("^ guess");
    let hidden = |line: &str| match line.split_once(" | ") {
        Some((number, code)) if has_guess && number.trim().parse::<u32>().is_ok() => {
            format!("{}...\n", line.strip_suffix(code.trim_start()).unwrap_or_default())
        }
        _ => match line.split_once("`: ") {
            Some((place, _)) if place.contains(".rs:") => format!("{place}`: ...\n"),
            _ => format!("{line}\n"),
        },
    };
    sample.lines().map(hidden).collect()
}

fn lines_of_part(lines: &[&str], part: &str) -> Result<Vec<usize>> {
    if let Some((first, last)) = part.split_once("..") {
        let range = entry(lines, first)?.start..entry(lines, last)?.end;
        if range.is_empty() {
            return Err(format!("`{last}` comes before `{first}`").into());
        }
        return Ok(range.collect());
    }
    if let Some((label, count)) = part.rsplit_once(" +") {
        let entry = entry(lines, label)?;
        let following = (entry.end..lines.len()).take(parse_count(count)?);
        return Ok(entry.chain(following).collect());
    }
    let Some((label, count)) = part.rsplit_once(" -") else {
        return Ok(entry(lines, part)?.collect());
    };
    let count = parse_count(count)?;
    let entry = entry(lines, label)?;
    let is_shown = |index: &usize| *index == entry.start || entry.end - index <= count;
    Ok(entry.clone().filter(is_shown).collect())
}

fn parse_count(count: &str) -> Result<usize> {
    Ok(count.parse().map_err(|_| format!("`{count}` is not a number of lines"))?)
}

/// Returns the lines of the last entry that begins with these words.
fn entry(lines: &[&str], words: &str) -> Result<Range<usize>> {
    let start = lines.iter().rposition(|line| begins_entry(line) && has_label(line, words));
    let start = start.ok_or_else(|| format!("no line begins with `{words}`"))?;
    let more = lines[start + 1..].iter().take_while(|line| !begins_entry(line)).count();
    Ok(start..start + 1 + more)
}

/// Whether a line begins with these whole words. The `=` of a remark does not count.
pub fn has_label(line: &str, words: &str) -> bool {
    let rest = line.trim_start_matches([' ', '=']).strip_prefix(words);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', ':']))
}

/// A line continues an entry if it is indented or quotes code, except for remarks and locations.
pub fn begins_entry(line: &str) -> bool {
    let is_code = line.starts_with("...")
        || line.split_once(" |").is_some_and(|(number, _)| number.parse::<u32>().is_ok());
    let is_marked = ["= ", "--> "].iter().any(|mark| line.trim_start().starts_with(mark));
    is_marked || !line.starts_with(' ') && !is_code
}
