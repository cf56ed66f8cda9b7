//! The student's scenarios in the folder `scenarios`. Each file becomes a test of the course, which
//! the hunt of its part plays. `lab keep` adds the scenario of the last failure to the folder.

use crate::report::text::{printable, short};
use crate::run::artifacts::{RUNNING_PREFIX, cannot_write};
use crate::run::kept_runs;
use course::{Course, Error, MAKE, Result, SortedMap, SortedSet, edition, our_part, sorted};
use scenario::{Part, Scenario};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

pub(crate) const FOLDER: &str = "scenarios";

/// The folder of the scenarios that come with the kit.
const EXAMPLES_FOLDER: &str = "docs/scenarios";

/// The file in `target/lab` with the scenario that the last failed hunt reported.
pub(crate) const LAST_SHRUNK_FILE: &str = "last-scenario.txt";

const MAX_FILE_BYTES: u64 = 1 << 20;

const MAX_NAME_LENGTH: usize = 60;

/// The endings of the copies that editors and Git leave.
const BACKUP_ENDINGS: [&str; 7] = ["~", ".bak", ".old", ".orig", ".rej", ".save", ".swp"];

/// The part of a scenario, the name of its test, and its file.
type ValidFile = (Part, String, PathBuf);

/// A scenario file that cannot be played.
#[derive(Debug)]
pub(crate) struct InvalidFile {
    pub name: String,
    /// The part that the file names, if that much can be read.
    pub part: Option<&'static str>,
    /// `scenarios/late.txt:4: ..`
    pub problem: String,
}

/// Returns when each scenario was saved, and the name of its test.
pub(crate) fn save_times(workspace: &Path) -> Vec<(SystemTime, String)> {
    let mut times = Vec::new();
    for folder in [workspace.join(edition().own(FOLDER)), workspace.join(EXAMPLES_FOLDER)] {
        let mut files = Vec::new();
        find_files(&folder, &mut SortedSet::new(), &mut files, &mut Vec::new());
        sorted::sort(&mut files);
        for (file, name) in files.iter().zip(test_names(&folder, &files)) {
            times.extend(fs::metadata(file).and_then(|it| it.modified()).map(|time| (time, name)));
        }
    }
    times
}

/// Adds the valid scenarios of a workspace to the course, and returns the others.
pub(crate) fn add_to(course: &mut Course, workspace: &Path) -> Vec<InvalidFile> {
    let folder = workspace.join(edition().own(FOLDER));
    let mut files = Vec::new();
    let mut invalid = Vec::new();
    find_files(&folder, &mut SortedSet::new(), &mut files, &mut invalid);
    sorted::sort(&mut files);
    let mut valid = Vec::new();
    let mut used = SortedSet::new();
    for (file, name) in files.iter().zip(test_names(&folder, &files)) {
        let named = if !has_right_extension(file) {
            Err(String::from("the name of a scenario must end with .txt"))
        } else if !used.insert(name.clone()) {
            Err(format!("another scenario has the name {name}"))
        } else {
            check_name(course, &name).map_err(|error| error.message)
        };
        let named = named.map_err(|why| format!(" {why}; rename the file"));
        match named.and_then(|()| read(file)) {
            Ok(scenario) => valid.push((scenario.part, name, file.clone())),
            Err(problem) => invalid.push(InvalidFile::new(name, file, &problem)),
        }
    }
    if !edition().is_main() {
        let shared = workspace.join(FOLDER);
        valid.extend(playable_files(course, &shared, &mut used, &mut invalid));
        let earlier = crate::run::stored::folder_of_scenarios(workspace);
        valid.extend(playable_files(course, &earlier, &mut used, &mut invalid));
    }
    // A student's file takes the place of an example with the same name.
    let mut examples = Vec::new();
    let own = (!edition().is_main()).then(|| edition().own(EXAMPLES_FOLDER));
    for folder in own.into_iter().chain([EXAMPLES_FOLDER.into()]) {
        examples.extend(playable_files(
            course,
            &workspace.join(folder),
            &mut used,
            &mut Vec::new(),
        ));
    }
    for part in scenario::edition().parts() {
        course.add_scenarios(part.name, take_files_of(part, &mut valid));
    }
    for part in scenario::edition().parts() {
        course.add_examples(part.name, take_files_of(part, &mut examples));
    }
    invalid
}

/// Returns the valid scenarios in a folder whose names are not used yet.
fn playable_files(
    course: &Course,
    folder: &Path,
    used: &mut SortedSet<String>,
    invalid: &mut Vec<InvalidFile>,
) -> Vec<ValidFile> {
    let mut files = Vec::new();
    find_files(folder, &mut SortedSet::new(), &mut files, &mut Vec::new());
    sorted::sort(&mut files);
    let mut playable = Vec::new();
    for (name, file) in test_names(folder, &files).into_iter().zip(files) {
        match read(&file) {
            _ if used.contains(&name) || check_name(course, &name).is_err() => {}
            Ok(scenario) => {
                used.insert(name.clone());
                playable.push((scenario.part, name, file));
            }
            Err(problem) if names_this_edition(&file) => {
                invalid.push(InvalidFile::new(name, &file, &problem))
            }
            Err(_) => {}
        }
    }
    playable
}

/// Each edition reports the faults of its own files.
fn names_this_edition(file: &Path) -> bool {
    let suffix = edition().suffix();
    read_start(file).is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains(&*suffix))
}

fn take_files_of(part: &Part, files: &mut Vec<ValidFile>) -> Vec<(String, PathBuf)> {
    files.extract_if(.., |(of, ..)| of == part).map(|(_, name, file)| (name, file)).collect()
}

impl InvalidFile {
    /// `problem` fits after the file's path and a colon.
    fn new(name: String, file: &Path, problem: &str) -> InvalidFile {
        let part =
            read_start(file).ok().and_then(|bytes| scenario::edition().part_named_in(&bytes));
        let problem = printable(&format!("{}:{problem}", short(file).display())).into();
        InvalidFile { name, part: part.map(|part| part.name), problem }
    }
}

/// Collects the files below a folder that are meant as scenarios. Links may lead to a folder again,
/// so `visited` has the folders that were searched.
fn find_files(
    folder: &Path,
    visited: &mut SortedSet<PathBuf>,
    files: &mut Vec<PathBuf>,
    invalid: &mut Vec<InvalidFile>,
) {
    if !labos::files::canonical(folder).is_ok_and(|folder| visited.insert(folder)) {
        return;
    }
    let entries = match fs::read_dir(folder) {
        Ok(entries) => entries.flatten(),
        Err(error) => {
            return invalid.push(InvalidFile::new(String::new(), folder, &format!(" {error}")));
        }
    };
    for entry in entries {
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().to_lowercase();
        // Editors keep temporary files next to those that they edit.
        if name.starts_with(['.', '#']) || BACKUP_ENDINGS.iter().any(|end| name.ends_with(end)) {
            continue;
        }
        let is_scenario =
            || read_start(&path).is_ok_and(|bytes| scenario::edition().is_scenario(&bytes));
        if path.is_dir() {
            find_files(&path, visited, files, invalid);
        } else if name.ends_with(".txt") || is_scenario() {
            files.push(path);
        }
    }
}

fn has_right_extension(file: &Path) -> bool {
    file.extension().is_none_or(|extension| extension.eq_ignore_ascii_case("txt"))
}

/// Returns the name of each file's test. This is the file's name, after those of its subfolders if
/// another file has the same name: `late`, or `2A-late`.
fn test_names(folder: &Path, files: &[PathBuf]) -> Vec<String> {
    let stem = |file: &Path| {
        let stem = file.file_stem().unwrap_or_default().to_string_lossy();
        // Notepad adds `.txt` to a name that has it already.
        stem.trim_end_matches(".txt").to_owned()
    };
    let mut counts: SortedMap<String, usize> = SortedMap::new();
    for file in files {
        *counts.entry(stem(file)).or_default() += 1;
    }
    let name = |file: &PathBuf| {
        let mut name = stem(file);
        if counts[&name] > 1 {
            let path = file.strip_prefix(folder).unwrap_or(file).with_file_name(&name);
            name = labos::files::with_slashes(&path).to_string_lossy().replace('/', "-");
        }
        if hides_part(&name) { format!("scenario-{name}") } else { name }
    };
    files.iter().map(name).collect()
}

/// Whether commands take this word for a part, as in `make test-3C`. A single small letter is more
/// likely the name of a scenario.
fn hides_part(name: &str) -> bool {
    let is_small_letter = matches!(name.as_bytes(), [b'a'..=b'z']);
    let part = ["beyond-", "hunt-"].iter().find_map(|prefix| name.strip_prefix(prefix));
    our_part(part.unwrap_or(name)).is_some() && !is_small_letter
}

/// Reads a scenario. The error fits after the file's path and a colon.
pub(crate) fn read(file: &Path) -> Result<Scenario, String> {
    let bytes = read_start(file).map_err(|error| format!(" {error}"))?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        return Err(format!(" the file has more than {MAX_FILE_BYTES} bytes; shorten it"));
    }
    scenario::edition()
        .read(&edition().adopt_scenario(file, bytes))
        .map_err(|error| error.to_string())
}

fn read_start(file: &Path) -> io::Result<Vec<u8>> {
    // Opening a named pipe would wait for a writer.
    if !fs::metadata(file)?.is_file() {
        return Err(io::Error::other("this is not a regular file"));
    }
    let mut bytes = Vec::new();
    File::open(file)?.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// A scenario's name is also that of a test, and of a folder in `target/lab`. Commands must be able
/// to name it without quotes.
fn check_name(course: &Course, name: &str) -> Result<()> {
    if name.contains(char::REPLACEMENT_CHARACTER) {
        return Err(Error::usage("the name is not UTF-8"));
    }
    let is_allowed = |character: char| {
        let is_visible = !character.is_whitespace() && !character.is_control();
        character.is_alphanumeric()
            || "-_".contains(character)
            || !character.is_ascii() && is_visible
    };
    let is_plain = name.starts_with(char::is_alphanumeric)
        && name.chars().all(is_allowed)
        && name.chars().count() <= MAX_NAME_LENGTH;
    if !is_plain {
        return Err(Error::usage(format!(
            "{name:?} is not a valid name: use up to {MAX_NAME_LENGTH} letters, digits, - and _, \
             as in late-request"
        )));
    }
    if labos::files::is_device_name(name) {
        return Err(Error::usage(format!("this system uses the name {name} for a device")));
    }
    let is_taken = course.test(name).is_some_and(|(_, test)| test.scenario.is_none())
        || !course.parts_named(name).is_empty()
        || hides_part(name)
        || name == "latest"
        || [RUNNING_PREFIX, "scenarios-"].iter().any(|prefix| name.starts_with(prefix));
    if is_taken {
        Err(Error::usage(format!("the kit uses the name {name} itself")))
    } else {
        Ok(())
    }
}

/// Refuses a command that names an invalid scenario.
pub(crate) fn refuse_named(invalid: &[InvalidFile], words: &[String]) -> Result<()> {
    let named = invalid.iter().find(|file| words.contains(&file.name));
    named.map_or(Ok(()), |file| Err(Error::usage(file.problem.clone())))
}

/// The scenario that a hunt has shrunk, unless another scenario has failed since.
fn last_failed_scenario() -> Result<PathBuf> {
    let shrunk = kept_runs::folder()?.join(LAST_SHRUNK_FILE);
    let modified = |file: &Path| fs::metadata(file).and_then(|it| it.modified()).ok();
    let failed = kept_runs::latest().ok().map(|run| run.join(scenario::FILE_NAME));
    Ok(failed.filter(|it| modified(it) > modified(&shrunk)).unwrap_or(shrunk))
}

/// Copies the scenario of the last failure to the student's folder. Returns the text to print.
pub(crate) fn keep(course: &Course, name: &str, workspace: &Path) -> Result<String> {
    let name = name.strip_suffix(".txt").unwrap_or(name);
    check_name(course, name)?;
    let last = last_failed_scenario()?;
    if !last.exists() {
        let nothing = course::translated(&format!(
            "nothing to keep: a hunt must fail first, as in {MAKE} hunt-2B"
        ));
        return Err(Error::usage(nothing));
    }
    let unreadable = |problem| format!("cannot keep {}:{problem}", short(&last).display());
    let scenario = read(&last).map_err(unreadable).map_err(Error::usage)?;
    let text =
        fs::read(&last).map_err(|error| unreadable(format!(" {error}"))).map_err(Error::usage)?;
    let (folder, part) = (workspace.join(edition().own(FOLDER)), scenario.part.name);
    let file = folder.join(format!("{name}.txt"));
    let path = short(&file).display().to_string();
    fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
    match File::create_new(&file).and_then(|mut file| file.write_all(&text)) {
        Ok(()) => Ok(format!(
            "kept {path}; commit it with your code (docs/setup.md#commit-your-work)\n\
             {MAKE} sim-{part} plays it from now on, and {MAKE} sim TEST={name} plays it alone\n"
        )),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Err(Error::usage(format!(
            "{path} already exists: choose another NAME, or delete the file"
        ))),
        Err(error) => Err(cannot_write(&file, &error).into()),
    }
}

#[cfg(test)]
mod tests;
