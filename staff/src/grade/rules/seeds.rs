//! The file with the secret seeds of the recommended policy. Each part has its own, so that
//! publishing them tells nothing about a later deadline.

use super::recommended::FirstSeeds;
use crate::work_tree::set_mode;
use course::{Course, Part, Result, about};
use handout::files::replace_file;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::ops::Range;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// No submission has a hidden name.
const FILE: &str = ".seeds.toml";

/// Students try the seeds from 0 upwards, and never get this far. JavaScript and spreadsheets keep
/// 15 digits exactly.
const DRAWN: Range<u64> = 1_000_000_000..900_000_000_000_000;

/// Reads the seeds of these parts from the folder of the grades, and draws those that it lacks.
/// The parts in `graded` have been graded with seeds, so they must have theirs.
pub(crate) fn first_seeds(
    course: &Course,
    parts: &[&Part],
    graded: &[&str],
    out: &Path,
) -> Result<FirstSeeds> {
    let file = out.join(FILE);
    let text = match fs::read(&file) {
        Ok(bytes) => super::text::decode(&bytes),
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        Err(error) => return Err(about(&file)(error)),
    };
    let advice = "restore the file, or delete it and grade the whole class again with FORCE=1";
    let damaged = |error: toml::de::Error| format!("{}; {advice}", error.message());
    let mut seeds: FirstSeeds = toml::from_str(&text).map_err(damaged).map_err(about(&file))?;
    let is_part = |key: &str| course.parts.iter().any(|it| it.name == key && !it.is_beyond());
    if let Some(key) = seeds.keys().find(|key| !is_part(key)) {
        let advice = format!("give each part a line, such as `{} = 1234567890`", parts[0].name);
        return Err(
            format!("{}: {key:?} is not the name of a part: {advice}", file.display()).into()
        );
    }
    if let Some(lost) = graded.iter().find(|name| !seeds.contains_key(**name)) {
        return Err(format!("{} lacks the seed of {lost}: {advice}", file.display()).into());
    }
    let known = seeds.len();
    for part in parts {
        let random = getrandom::u64().map_err(|error| format!("cannot draw a seed: {error}"))?;
        seeds.entry(part.name.clone()).or_insert(DRAWN.start + random % (DRAWN.end - DRAWN.start));
    }
    if seeds.len() > known {
        // The new text gets the permissions of the file that it replaces.
        File::options().create(true).append(true).mode(0o600).open(&file).map_err(about(&file))?;
        let lines: String = seeds.iter().map(|(part, seed)| format!("{part} = {seed}\n")).collect();
        replace_file(&file, format!("# The first seed of each part. Keep it secret.\n{lines}"))?;
    }
    seeds.retain(|name, _| parts.iter().any(|part| part.name == *name));
    Ok(seeds)
}

/// Keeps other users of the machine out of everything that contains a seed.
pub(crate) fn protect(out: &Path, folders: &[&str]) -> Result<()> {
    for folder in folders.iter().map(|name| out.join(name)) {
        fs::create_dir_all(&folder).map_err(about(&folder))?;
        set_mode(&folder, 0o700)?;
    }
    let file = out.join(FILE);
    if file.exists() { set_mode(&file, 0o600) } else { Ok(()) }
}
