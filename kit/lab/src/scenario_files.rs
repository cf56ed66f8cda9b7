//! The student's scenarios in the folder `scenarios`. Each file becomes a test of the course, which
//! the hunt of its part plays. `lab keep` adds the scenario of the last failure to the folder.

use crate::exit::CommandError;
use crate::kept_runs;
use crate::run::artifacts::{RUNNING_PREFIX, cannot_write};
use crate::text::{printable, short};
use course::Course;
use scenario::{LineError, Part, Scenario};
use std::fs::{self, File};
use std::io::{ErrorKind, Read, Write};
use std::path::{Path, PathBuf};

const FOLDER: &str = "scenarios";

/// The file in `target/lab` with the scenario that the last failed hunt reported.
pub const LAST_SHRUNK_FILE: &str = "last-scenario.txt";

const MAX_FILE_BYTES: u64 = 1 << 20;

const MAX_NAME_LENGTH: usize = 60;

/// A scenario file that cannot be played.
#[derive(Debug)]
pub struct InvalidFile {
    pub name: String,
    /// The part that the file names, if that much can be read.
    pub part: Option<&'static str>,
    /// `scenarios/late.txt:4: ..`
    pub problem: String,
}

/// Adds the valid scenarios of a workspace to the course, and returns the others.
pub fn add_to(course: &mut Course, workspace: &Path) -> Vec<InvalidFile> {
    let entries = fs::read_dir(workspace.join(FOLDER)).into_iter().flatten().flatten();
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    let is_text = |file: &Path| file.extension().is_some_and(|it| it.eq_ignore_ascii_case("txt"));
    // A backup such as `late.txt.orig` has the extension in the middle of its name.
    let is_misnamed = |file: &Path| {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        !name.contains(".txt") && read(file).is_ok()
    };
    files.retain(|file| file.is_file() && (is_text(file) || is_misnamed(file)));
    files.sort();
    let (mut valid, mut invalid) = (Vec::new(), Vec::new());
    for file in files {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        // Editors keep temporary files next to those that they edit.
        if name.starts_with(['.', '#']) {
            continue;
        }
        let named = match is_text(&file) {
            true => check_name(course, &name),
            false => Err(String::from("the name of a scenario must end with .txt")),
        };
        let named = named.map_err(|why| format!(" {why}; rename the file"));
        match named.and_then(|()| read(&file)) {
            Ok(scenario) => valid.push((scenario.part, name, file)),
            Err(problem) => {
                let problem = printable(&format!("{}:{problem}", short(&file).display())).into();
                invalid.push(InvalidFile { name, part: part_named_in(&file), problem });
            }
        }
    }
    for part in Part::ALL {
        let files = valid.extract_if(.., |(of, ..)| *of == part);
        course.add_scenarios(part.name, files.map(|(_, name, file)| (name, file)).collect());
    }
    invalid
}

/// Reads a scenario. The error fits after the file's path and a colon.
pub fn read(file: &Path) -> Result<Scenario, String> {
    let bytes = read_start(file).map_err(|error| format!(" {error}"))?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        return Err(format!(" the file has more than {MAX_FILE_BYTES} bytes; shorten it"));
    }
    // UTF-16 without a byte order mark is valid UTF-8, but has zeros.
    let text = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let text = text.split('\0').next().unwrap_or_default();
    if text.len() < bytes.len() {
        let line = text.matches('\n').count() + 1;
        return Err(format!("{line}: the file is not UTF-8 text; save it as UTF-8"));
    }
    text.parse().map_err(|error: LineError| error.to_string())
}

fn read_start(file: &Path) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(file)?.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Finds the line `part 2C` in a file that may be invalid otherwise.
fn part_named_in(file: &Path) -> Option<&'static str> {
    let text = String::from_utf8_lossy(&read_start(file).ok()?).replace('\0', "").to_lowercase();
    let name = text.lines().find_map(|line| line.trim().strip_prefix("part "))?;
    Some(Part::named(name.split_whitespace().next()?)?.name)
}

/// A scenario's name is also that of a test, and of a folder in `target/lab`.
fn check_name(course: &Course, name: &str) -> Result<(), String> {
    let is_plain = name.starts_with(|it: char| it.is_ascii_alphanumeric())
        && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '-' || it == '_')
        && name.len() <= MAX_NAME_LENGTH;
    if !is_plain {
        return Err(format!(
            "{name:?} is not a valid name: use up to {MAX_NAME_LENGTH} letters, digits, - and _, \
             as in late-request"
        ));
    }
    let is_taken = course.test(name).is_some_and(|(_, test)| test.scenario.is_none())
        || !course.parts_named(name).is_empty()
        || name == "latest"
        || [RUNNING_PREFIX, "scenarios-"].iter().any(|prefix| name.starts_with(prefix));
    if is_taken { Err(format!("the kit uses the name {name} itself")) } else { Ok(()) }
}

/// Refuses a command that names an invalid scenario.
pub fn refuse_named(invalid: &[InvalidFile], words: &[String]) -> Result<(), String> {
    let named = invalid.iter().find(|file| words.contains(&file.name));
    named.map_or(Ok(()), |file| Err(file.problem.clone()))
}

/// The scenario that a hunt has shrunk, unless another scenario has failed since.
fn last_failed_scenario() -> Result<PathBuf, CommandError> {
    let shrunk = kept_runs::folder()?.join(LAST_SHRUNK_FILE);
    let modified = |file: &Path| fs::metadata(file).and_then(|it| it.modified()).ok();
    let failed = kept_runs::latest().ok().map(|run| run.join(scenario::FILE_NAME));
    Ok(failed.filter(|it| modified(it) > modified(&shrunk)).unwrap_or(shrunk))
}

/// Copies the scenario of the last failure to the student's folder. Returns the text to print.
pub fn keep(course: &Course, name: &str, workspace: &Path) -> Result<String, CommandError> {
    let name = name.strip_suffix(".txt").unwrap_or(name);
    check_name(course, name)?;
    let last = last_failed_scenario()?;
    let (Ok(text), Ok(scenario)) = (fs::read(&last), read(&last)) else {
        let nothing = "nothing to keep: a hunt must fail first, as in make hunt-2B";
        return Err(String::from(nothing).into());
    };
    let (folder, part) = (workspace.join(FOLDER), scenario.part.name);
    let file = folder.join(format!("{name}.txt"));
    let path = short(&file).display().to_string();
    fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
    match File::create_new(&file).and_then(|mut file| file.write_all(&text)) {
        Ok(()) => Ok(format!(
            "kept {path}; commit it with your code\nmake sim-{part} plays it from now on, and \
             make sim TEST={name} plays it alone\n"
        )),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {
            Err(format!("{path} already exists: choose another NAME, or delete the file").into())
        }
        Err(error) => Err(cannot_write(&file, &error).into()),
    }
}

#[test]
fn a_file_becomes_a_test_or_has_its_line_and_cause() {
    let tree = crate::sample::TempDirectory::new("scenario-files");
    fs::create_dir_all(tree.join(FOLDER)).expect("writable");
    let text = "raftlab scenario 1\npart 2B\nstart 3 servers\nelect A\n";
    let utf_16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let changed = |old, new| text.replace(old, new).into_bytes();
    for (name, bytes) in [
        ("crlf", changed("\n", "\r\n")),
        ("bom", changed("raftlab", "\u{feff}raftlab")),
        (".#editor", Vec::new()),
        ("a-typo", changed("elect", "elcet")),
        ("b-role", changed("A\n", "F\n")),
        ("c-version", changed(" 1", " 2")),
        ("d-step", changed("elect", "crash")),
        ("e-utf-16", utf_16(&format!("\u{feff}{text}"))),
        ("f-utf-16", utf_16(text)),
        ("g-empty", Vec::new()),
        ("h name", text.into()),
        ("rejoin_2b", text.into()),
    ] {
        fs::write(tree.join(format!("{FOLDER}/{name}.txt")), bytes).expect("writable");
    }
    let mut course = Course::load();
    let invalid = add_to(&mut course, &tree);
    let tests = course.parts_named("scenarios-2B")[0].tests.iter();
    assert_eq!(tests.map(|test| &*test.name).collect::<Vec<_>>(), ["bom", "crlf"]);
    let problems = [
        "4: no step begins with `elcet`",
        "4: no server plays F",
        "1: this kit reads version 1",
        "4: part 2B cannot play",
        "1: the file is not UTF-8",
        "1: the file is not UTF-8",
        "1: a scenario must begin",
        " \"h name\" is not a valid name",
        " the kit uses the name",
    ];
    assert_eq!(invalid.len(), problems.len());
    for (file, problem) in invalid.iter().zip(problems) {
        assert!(file.problem.contains(&format!("{}.txt:{problem}", file.name)), "{file:?}");
        assert_eq!(file.part, (file.name != "g-empty").then_some("2B"), "{file:?}");
    }
}

#[test]
fn a_scenario_without_the_extension_is_named_and_other_files_are_not() {
    let tree = crate::sample::TempDirectory::new("scenario-extensions");
    fs::create_dir_all(tree.join(FOLDER)).expect("writable");
    let text = "raftlab scenario 1\npart 2B\nstart 3 servers\n";
    let files = [("a", text), ("b.TXT", text), ("c.txt~", text), ("README.md", "part 2B is hard")];
    for (name, text) in files {
        fs::write(tree.join(FOLDER).join(name), text).expect("writable");
    }
    let mut course = Course::load();
    let invalid = add_to(&mut course, &tree);
    assert!(matches!(&invalid[..], [it] if it.problem.contains("a: the name")), "{invalid:?}");
    assert!(course.test("b").is_some());
}

#[test]
fn the_guide_lists_every_step() {
    for page in ["docs/hunt.md", "docs/zh/hunt.md"] {
        let text = fs::read_to_string(course::root().join(page)).expect("readable");
        let table = text.lines().skip_while(|line| *line != "<!-- steps -->");
        let rows = table.skip_while(|line| !line.starts_with("| `"));
        let steps = rows.map_while(|row| row.strip_prefix("| `")?.split('`').next());
        assert_eq!(steps.collect::<Vec<_>>(), scenario::Step::TEMPLATES, "{page}");
    }
}
