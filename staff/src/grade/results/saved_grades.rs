//! The saved grades: a folder for each submission, and a table of the class.

use crate::grade::results::formats;
use crate::grade::results::own_files::OwnFiles;
use crate::grade::results::sheet::Grade;
use course::{DEFAULT_EDITION, Result};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The name of the table of a class, which is next to the students' folders.
pub(crate) const TABLE_FILE: &str = "grades.csv";

/// The version of `grade.json`. The earliest files name no version, and have the same format.
const FORMAT_VERSION: u32 = 1;

/// Reads a saved grade. The error continues a sentence that begins with the file's name.
pub(crate) fn load_grade(folder: &Path) -> Result<Grade> {
    let json = read_json(folder)?;
    match json.get("version").filter(|version| **version != FORMAT_VERSION) {
        Some(version) => {
            Err(format!("has version {version}, but this kit reads only {FORMAT_VERSION}").into())
        }
        None => Ok(serde_json::from_value(json).map_err(damaged)?),
    }
}

fn read_json(folder: &Path) -> Result<Value> {
    let text =
        fs::read(folder.join("grade.json")).map_err(|it| format!("cannot be read ({it})"))?;
    Ok(serde_json::from_slice(&text).map_err(damaged)?)
}

fn damaged(error: serde_json::Error) -> String {
    format!("is damaged ({error})")
}

/// Refuses a folder with grades of another edition, whose parts have the same names as ours.
pub(crate) fn check_edition(out: &Path) -> Result<()> {
    let ours = course::edition().name();
    for name in saved_names(out) {
        let Ok(json) = read_json(&out.join(&name)) else { continue };
        let edition = json["edition"].as_str().unwrap_or(DEFAULT_EDITION);
        if edition != ours {
            let found =
                format!("{} has a grade of the edition {edition}", out.join(name).display());
            return Err(format!(
                "{found}, not {ours}: grade with EDITION={edition}, or name another OUT"
            )
            .into());
        }
    }
    Ok(())
}

/// Returns the names of the grades in a folder, sorted.
fn saved_names(out: &Path) -> Vec<String> {
    let is_grade =
        |folder: &Path| ["grade.json", "grade.md"].iter().any(|file| folder.join(file).exists());
    let entries = fs::read_dir(out).into_iter().flatten().flatten();
    let folders = entries.filter(|entry| is_grade(&entry.path()));
    let mut names: Vec<String> =
        folders.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

/// Returns all grades in a folder. If one cannot be read, it has no parts, and its reason says why.
pub(crate) fn load_all(out: &Path) -> Vec<Grade> {
    let load = |name: String| match load_grade(&out.join(&name)) {
        Ok(grade) => Grade { name, ..grade },
        Err(why) => unreadable_grade(&name, &why.message),
    };
    saved_names(out).into_iter().map(load).collect()
}

/// Returns these grades, and the saved ones of other students.
pub(crate) fn merge_with_saved(saved: Vec<Grade>, grades: Vec<Grade>) -> Vec<Grade> {
    let named = saved.into_iter().chain(grades).map(|grade| (grade.name.clone(), grade));
    BTreeMap::from_iter(named).into_values().collect()
}

fn unreadable_grade(name: &str, why: &str) -> Grade {
    let reason = format!("{name}/grade.json {why}: grade {name} again, or remove that folder");
    Grade { name: name.to_owned(), reason: Some(reason), ..Grade::default() }
}

/// Writes the files of a student, and returns the copies of files that were in the way. `whole`
/// includes the parts of earlier commands. The files for Gradescope and similar services contain
/// only the `latest` parts, because each belongs to one assignment.
pub(crate) fn save_grade(folder: &Path, latest: &Grade, whole: &Grade) -> Result<Vec<PathBuf>> {
    let pretty = |value: &Value| format!("{value:#}\n");
    let mut files = OwnFiles::in_folder(folder);
    if load_grade(folder).is_err() {
        files.disown("grade.json");
    }
    // This file comes first, because the next command can make the others from it.
    let mut json = serde_json::to_value(whole).map_err(|error| error.to_string())?;
    json["version"] = FORMAT_VERSION.into();
    let edition = course::edition().name();
    if edition != DEFAULT_EDITION {
        json["edition"] = edition.into();
    }
    files.write("grade.json", pretty(&json))?;
    files.write("grade.md", formats::to_markdown(whole))?;
    files.write("junit.xml", formats::to_junit(latest)?)?;
    files.write("results.json", pretty(&formats::to_gradescope(latest)))?;
    Ok(files.copies)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::grade::results::class_table::to_csv;
    use crate::grade::results::sheet::NoResults;
    use crate::grade::rules::GradingRules;
    use crate::sample::Folder;
    use course::Course;

    fn grade(name: &str, part: &str) -> Grade {
        let rules = GradingRules::mit(vec![part.to_owned()]);
        let reason = NoResults::Refused(String::from("it has no sources"));
        Grade::not_run(name, &Course::load(), &rules, reason)
    }

    /// The table of a class has a row for each submission, whichever command graded it.
    #[test]
    fn a_second_command_keeps_the_rows_of_the_first() {
        let folder = Folder::with(&["notes/mine.txt"]);
        for earlier in [grade("alice", "2A"), grade("bob", "2A")] {
            save_grade(&folder.at(&earlier.name), &earlier, &earlier)
                .expect("the grade can be written");
        }
        let all = merge_with_saved(
            load_all(&folder.at("")),
            vec![grade("bob", "2B"), grade("carol", "2B")],
        );
        let expected = "name,points,possible,2A,2B,reason\n\
                        alice,0,100,0,,it has no sources\n\
                        bob,0,100,,0,it has no sources\n\
                        carol,0,100,,0,it has no sources\n";
        assert_eq!(to_csv(&Course::load(), &all, &Default::default()).as_deref(), Ok(expected));
    }

    #[test]
    fn a_grade_that_cannot_be_read_keeps_its_row_without_points() {
        let folder = Folder::with(&["cut/grade.json", "half/grade.md"]);
        folder.write("judy/grade.json", "{\"version\": 2}");
        let all = load_all(&folder.at(""));
        let table =
            to_csv(&Course::load(), &all, &Default::default()).expect("the table can be written");
        for row in [
            "\ncut,,,\"cut/grade.json is damaged (",
            "\nhalf,,,\"half/grade.json cannot be read (",
            "\njudy,,,\"judy/grade.json has version 2, but this kit reads only 1: grade judy again",
        ] {
            assert!(table.contains(row), "{table}");
        }
    }

    #[test]
    fn a_folder_with_a_grade_of_another_edition_is_refused() {
        let folder = Folder::with(&["cut/grade.json"]);
        folder.write("judy/grade.json", "{\"version\": 1}");
        assert_eq!(check_edition(&folder.at("")), Ok(()));
        folder.write("kim/grade.json", "{\"version\": 1, \"edition\": \"2026\"}");
        let error = check_edition(&folder.at("")).expect_err("the editions differ");
        assert!(error.message.contains("kim has a grade of the edition 2026, not 2023"), "{error}");
    }

    #[test]
    fn a_grade_that_cannot_be_read_is_kept_when_it_is_replaced() {
        let folder = Folder::with(&[]);
        let newer = "{\"version\": 2}";
        OwnFiles::in_folder(&folder.at("judy")).write("grade.json", newer).expect("writable");
        let grade = grade("judy", "2A");
        let copies = save_grade(&folder.at("judy"), &grade, &grade).expect("writable");
        assert_eq!(fs::read_to_string(&copies[0]).expect("readable"), newer);
    }
}
