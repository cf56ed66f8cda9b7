//! The saved grades: a folder for each submission, and a table of the class.

use crate::grade::formats;
use crate::grade::sheet::Grade;
use course::Course;
use serde_json::Value;
use staff::tree::write_file;
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::path::Path;

/// The name of the table of a class, which is next to the students' folders.
pub const TABLE_FILE: &str = "grades.csv";

/// The version of `grade.json`. The earliest files name no version, and have the same format.
const FORMAT_VERSION: u32 = 1;

/// Returns the saved grade of a submission. Returns `None` if some tests were not run, so that the
/// submission is graded again.
pub fn load_complete_grade(folder: &Path) -> Option<Grade> {
    let grade = load_grade(folder).ok()?;
    let is_whole = grade.reason.is_none() && grade.parts.iter().all(|part| part.reason.is_none());
    is_whole.then_some(grade)
}

/// Reads a saved grade. The error continues a sentence that begins with the file's name.
fn load_grade(folder: &Path) -> Result<Grade, String> {
    let text =
        fs::read(folder.join("grade.json")).map_err(|it| format!("cannot be read ({it})"))?;
    let damaged = |error| format!("is damaged ({error})");
    let json: Value = serde_json::from_slice(&text).map_err(damaged)?;
    match json.get("version").filter(|version| **version != FORMAT_VERSION) {
        Some(version) => {
            Err(format!("has version {version}, but this kit reads only {FORMAT_VERSION}"))
        }
        None => serde_json::from_value(json).map_err(damaged),
    }
}

/// Returns these grades, and those of other submissions that an earlier command saved in the
/// folder. If a saved grade cannot be read, it has no parts, and its reason says why.
pub fn merge_with_saved(out: &Path, mut grades: Vec<Grade>) -> Vec<Grade> {
    let graded: BTreeSet<OsString> = grades.iter().map(|it| it.name.clone().into()).collect();
    for entry in fs::read_dir(out).into_iter().flatten().flatten() {
        let (folder, name) = (entry.path(), entry.file_name());
        let is_grade = ["grade.json", "grade.md"].iter().any(|file| folder.join(file).exists());
        if is_grade && !graded.contains(&name) {
            grades.push(
                load_grade(&folder)
                    .unwrap_or_else(|why| unreadable_grade(&name.to_string_lossy(), &why)),
            );
        }
    }
    grades.sort_by(|one, other| one.name.cmp(&other.name));
    grades
}

fn unreadable_grade(name: &str, why: &str) -> Grade {
    let reason = format!("{name}/grade.json {why}: grade {name} again, or remove that folder");
    Grade { name: name.to_owned(), reason: Some(reason), ..Grade::default() }
}

/// Writes the table of a class. Without a byte order mark, Excel does not read it as UTF-8.
pub fn write_table(path: &Path, course: &Course, grades: &[Grade]) -> Result<(), String> {
    write_file(path, format!("\u{feff}{}", formats::to_csv(course, grades)?))
}

pub fn save_grade(folder: &Path, grade: &Grade) -> Result<(), String> {
    let pretty = |value: &Value| format!("{value:#}\n");
    write_file(&folder.join("grade.md"), formats::to_markdown(grade))?;
    write_file(&folder.join("junit.xml"), formats::to_junit(grade)?)?;
    write_file(&folder.join("results.json"), pretty(&formats::to_gradescope(grade)))?;
    write_file(&folder.join("classroom.txt"), formats::to_classroom(grade))?;
    // This file comes last, so if it exists, the grade is complete.
    let mut json = serde_json::to_value(grade).map_err(|error| error.to_string())?;
    json["version"] = FORMAT_VERSION.into();
    write_file(&folder.join("grade.json"), pretty(&json))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::grade::rules::GradingRules;
    use crate::sample::Folder;

    fn grade(name: &str, part: &str) -> Grade {
        let rules = GradingRules::course_default(vec![part.to_owned()]);
        Grade::not_run(name, &Course::load(), &rules, String::from("it has no sources"))
    }

    /// The table of a class has a row for each submission, whichever command graded it.
    #[test]
    fn a_second_command_keeps_the_rows_of_the_first() {
        let folder = Folder::with(&["notes/mine.txt"]);
        for earlier in [grade("alice", "2A"), grade("bob", "2A")] {
            save_grade(&folder.at(&earlier.name), &earlier).expect("the grade can be written");
        }
        let all = merge_with_saved(&folder.at(""), vec![grade("bob", "2B"), grade("carol", "2B")]);
        let expected = "name,points,possible,2A,2B,reason\n\
                        alice,0,100,0,,it has no sources\n\
                        bob,0,100,,0,it has no sources\n\
                        carol,0,100,,0,it has no sources\n";
        assert_eq!(formats::to_csv(&Course::load(), &all).as_deref(), Ok(expected));
    }

    #[test]
    fn a_grade_that_cannot_be_read_keeps_its_row_without_points() {
        let folder = Folder::with(&["cut/grade.json", "half/grade.md"]);
        folder.write("judy/grade.json", "{\"version\": 2}");
        let all = merge_with_saved(&folder.at(""), Vec::new());
        let table = formats::to_csv(&Course::load(), &all).expect("the table can be written");
        for row in [
            "\ncut,,,\"cut/grade.json is damaged (",
            "\nhalf,,,\"half/grade.json cannot be read (",
            "\njudy,,,\"judy/grade.json has version 2, but this kit reads only 1: grade judy again",
        ] {
            assert!(table.contains(row), "{table}");
        }
    }

    #[test]
    fn the_table_begins_with_a_byte_order_mark() {
        let folder = Folder::with(&[]);
        let file = folder.at("grades.csv");
        write_table(&file, &Course::load(), &[grade("张三", "2A")]).expect("writable");
        assert!(fs::read(file).expect("readable").starts_with(b"\xef\xbb\xbfname,"));
    }
}
