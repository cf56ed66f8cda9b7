//! Prepares the staff's look for copied code: exports the graded sources for a tool that compares
//! them, and names the files that are public.

use crate::grade::copies::public_code::{MIN_SOLVED_TOKENS, PublicCode};
use crate::grade::results::sheet::Grade;
use crate::grade::students::rows::Work;
use crate::work_tree::remove;
use course::{Course, Part, Result};
use handout::files::write_file;
use handout::through::Through;
use handout::tree::Tree;
use std::collections::BTreeSet;
use std::path::Path;

/// No submission has a hidden name.
const FOLDER: &str = ".sources";

const ADVICE: &str = "copied code does not change the points, and the feedback does not mention \
                      it. If your handout included that code, add its THROUGH to make grade";

/// Returns what the handout may have contained: the parts before the first one that this command or
/// an earlier one has graded. Students who were given that code must not be accused of copying it.
pub(crate) fn never_graded(course: &Course, parts: &[&Part], saved: &[Grade]) -> Through {
    let is_saved = |part: &&Part| saved.iter().any(|grade| grade.part(&part.name).is_some());
    let graded = course.parts.iter().filter(is_saved).chain(parts.iter().copied());
    Through::before(course, &Vec::from_iter(graded))
}

/// Exports the crates that these parts use, and returns the notices about them.
pub(crate) fn prepare(
    works: &[Work],
    course: &Course,
    parts: &[&Part],
    handed_out: &Through,
    out: &Path,
) -> Result<Vec<String>> {
    let folder = out.join(FOLDER);
    let crates: BTreeSet<&str> = parts.iter().flat_map(|part| part.student_crates()).collect();
    let mut public = None;
    let mut notices = Vec::new();
    for Work { handed_in, rows } in works {
        let Ok(mut sources) = handed_in.submission().map(|it| it.sources) else { continue };
        sources.retain(|path, _| crates.iter().any(|name| path.starts_with(name)));
        export(&folder.join("students").join(&rows[0].name), &crates, &sources)?;
        // The members of a team would look like copies of each other.
        for row in &rows[1..] {
            export(&folder.join("students").join(&row.name), &crates, &Tree::new())?;
        }
        // Collecting the public code takes seconds, so it waits for a file that could be a copy.
        if public.is_none() && sources.values().any(|text| text.len() >= MIN_SOLVED_TOKENS) {
            public = Some(PublicCode::collect(course, handed_out)?);
        }
        if let Some(found) = public.as_mut().and_then(|public| public.find_in(&sources)) {
            let names: Vec<&str> = rows.iter().map(|row| row.name.as_str()).collect();
            notices.push(format!("{} handed in {found}", names.join(" and ")));
        }
    }
    for (name, sources) in public.into_iter().flat_map(|public| public.folders) {
        let sources = sources.into_iter().map(|(path, text)| (path, text.into_bytes())).collect();
        export(&folder.join(name), &crates, &sources)?;
    }
    if !notices.is_empty() {
        notices.push(ADVICE.to_owned());
    }
    Ok(notices)
}

/// Replaces these crates in a folder. Those of earlier deadlines stay.
fn export(folder: &Path, crates: &BTreeSet<&str>, sources: &Tree) -> Result<()> {
    for name in crates {
        remove(&folder.join(name))?;
        let mut files = sources.iter().filter(|(path, _)| path.starts_with(name));
        files.try_for_each(|(path, text)| write_file(&folder.join(path), text))?;
    }
    Ok(())
}
