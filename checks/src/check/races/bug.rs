//! Reads the patches in `checks/zoo/races`, and applies them.
//!
//! `Guilty` lists the two ends of a bug's gap in the patched files, as in `a.rs:7, a.rs:9-12`.
//! `Harm` describes a run that the bug has broken.

use super::marks::MarkedLine;
use crate::check::learners::{is_of_step_tests, patched, solution};
use crate::check::own_threads;
use checks::tree::{files_below, read_text, root};
use course::{Edition, Error, Part, Result};
use handout::solutions::Sources;
use staff::zoo::patch::Fields;
use std::ops::RangeInclusive;
use std::path::Path;

const FOLDER: &str = "checks/zoo/races";
const FIELDS: [&str; 5] = ["What", "Solution", "Command", "Guilty", "Harm"];

const WITH_ONE_LOCK: &str = "second, without step tests";
const WITH_EVENT_LOOP: &str = "second, with own-threads.diff and without step tests";

/// The correct solutions that a patch can name.
pub struct Designs {
    pub with_one_lock: Sources,
    with_event_loop: Sources,
}

pub struct Bug<'e> {
    pub name: String,
    pub part: &'e Part,
    /// The students' crates with the bug.
    pub sources: Sources,
    guilty: Vec<GuiltyLines>,
}

struct GuiltyLines {
    file: String,
    numbers: RangeInclusive<usize>,
}

pub fn all_names() -> Result<Vec<String>> {
    let files = files_below(&root().join(FOLDER), Path::is_dir, |_| false)?;
    let names = files.iter().filter_map(|file| file.to_str()?.strip_suffix(".patch"));
    let mut names: Vec<String> = names.map(String::from).collect();
    names.sort();
    Ok(names)
}

impl Designs {
    pub fn new(skeleton: &Sources, edition: &Edition) -> Result<Designs> {
        Ok(Designs {
            with_one_lock: without_step_tests(solution(skeleton, "second", edition)?),
            with_event_loop: without_step_tests(own_threads::whole_solution(skeleton, edition)?),
        })
    }

    fn named(&self, name: &str) -> Result<&Sources> {
        match name {
            WITH_ONE_LOCK => Ok(&self.with_one_lock),
            WITH_EVENT_LOOP => Ok(&self.with_event_loop),
            _ => Err(format!(
                "unknown solution {name:?}; write {WITH_ONE_LOCK:?} or {WITH_EVENT_LOOP:?}"
            )
            .into()),
        }
    }
}

fn without_step_tests(mut sources: Sources) -> Sources {
    sources.retain(|path, _| !is_of_step_tests(path));
    for text in sources.values_mut() {
        *text = text.replace("\n#[cfg(test)]\nmod steps;\n", "");
    }
    sources
}

impl<'e> Bug<'e> {
    /// Returns the bugs whose names begin with `prefix`.
    pub fn read_all(prefix: &str, designs: &Designs, edition: &'e Edition) -> Result<Vec<Bug<'e>>> {
        let mut bugs = Vec::new();
        for name in all_names()?.into_iter().filter(|name| name.starts_with(prefix)) {
            let file = format!("{FOLDER}/{name}.patch");
            let text = read_text(&root().join(&file))?;
            let bug = Bug::read(name, &text, designs, edition);
            bugs.push(bug.map_err(|problem| problem.at(&file))?);
        }
        Ok(bugs)
    }

    fn read(name: String, text: &str, designs: &Designs, edition: &'e Edition) -> Result<Bug<'e>> {
        let fields = Fields::read_with(text, &FIELDS)?;
        if let Some(missing) = FIELDS.iter().find(|field| fields.value(field).is_empty()) {
            return Err(Error::found(format!("the header has no field {missing:?}")));
        }
        let part = tested_part(fields.value("Command"), edition)?;
        let sources = patched(designs.named(fields.value("Solution"))?, text)?;
        let places = fields.value("Guilty").split(", ");
        let guilty = places.map(|place| GuiltyLines::find(place, &sources));
        let guilty = guilty.collect::<Result<_, _>>()?;
        Ok(Bug { name, part, sources, guilty })
    }

    pub fn is_guilty(&self, line: &MarkedLine) -> bool {
        let mut in_file = self.guilty.iter().filter(|guilty| guilty.file == line.file);
        in_file.any(|guilty| guilty.numbers.contains(&line.number))
    }
}

fn tested_part<'e>(command: &str, edition: &'e Edition) -> Result<&'e Part> {
    let name = command.strip_prefix("make test-");
    let part = edition.course.parts.iter().find(|part| Some(part.name.as_str()) == name);
    Ok(part.ok_or_else(|| format!("unknown command {command:?}; write one like `make test-2A`"))?)
}

impl GuiltyLines {
    /// Parses a place, whose lines must exist in `sources`.
    fn find(place: &str, sources: &Sources) -> Result<GuiltyLines> {
        let guilty = GuiltyLines::parse(place)
            .ok_or_else(|| format!("cannot read the lines {place:?}; write FILE:7 or FILE:7-9"))?;
        let length = sources.get(Path::new(&guilty.file)).map_or(0, |text| text.lines().count());
        let first = *guilty.numbers.start();
        let last = *guilty.numbers.end();
        if first == 0 || first > last || last > length {
            return Err(
                format!("the patched solution has no lines {place}; correct `Guilty`").into()
            );
        }
        Ok(guilty)
    }

    fn parse(place: &str) -> Option<GuiltyLines> {
        let (file, numbers) = place.split_once(':')?;
        let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
        let numbers = first.parse().ok()?..=last.parse().ok()?;
        Some(GuiltyLines { file: file.to_owned(), numbers })
    }
}

#[test]
fn guilty_lines_must_exist() {
    let sources = Sources::from([("a.rs".into(), "one\ntwo\nthree\n".into())]);
    let find = |place| GuiltyLines::find(place, &sources).map(|guilty| guilty.numbers);
    assert_eq!(find("a.rs:3"), Ok(3..=3));
    assert_eq!(find("a.rs:1-2"), Ok(1..=2));
    for wrong in ["a.rs", "a.rs:0", "a.rs:2-4", "a.rs:3-2", "b.rs:1"] {
        assert!(find(wrong).is_err(), "{wrong}");
    }
}
