//! `staff grade PATH...`: grades submissions. The command puts the sources of each submission into
//! a clean handout and runs the tests there, in a sandbox if possible. The course's table or a file
//! of rules decides how many points the results are worth. If a submission hangs or does not
//! compile, its grade says so, and the next one is graded. If the kit or the machine is at fault,
//! the submission has no points, which differs from 0 points.

mod answers;
mod build_progress;
mod class;
mod class_export;
mod compile_errors;
mod compiler_output;
mod files;
mod forbidden_code;
mod formats;
mod grader;
pub(crate) mod limits;
mod machine_paths;
mod name_encoding;
mod own_files;
mod profile;
mod records;
mod restricted_handout;
mod rules;
#[cfg(test)]
mod sample;
mod sanitize;
mod saved_grades;
mod sheet;
mod submission;
mod tester;
mod upload_names;
mod uploads;

use crate::folder_lock::FolderLock;
use crate::work_tree::target_directory;
use course::Course;
use grader::{Graded, grade_all};
use handout::files::{normalize, root};
use handout::problem::Problem;
use handout::through::Through;
use handout::tree;
use limits::TestLimits;
use rules::GradingRules;
use sanitize::escape_control_characters;
use std::env;
use std::num::NonZeroUsize;
use std::path::{self, Path, PathBuf};
use tester::Setup;

#[derive(Debug)]
pub struct Arguments {
    /// A folder or an archive for each submission, or a single one that contains them all.
    pub paths: Vec<PathBuf>,
    /// The parts or labs to grade by the course's own rules.
    pub parts: Vec<String>,
    /// The file with other rules.
    pub rules: Option<PathBuf>,
    /// The folder for the grades.
    pub out: Option<PathBuf>,
    /// How many submissions are graded at a time. `None` means one.
    pub jobs: Option<NonZeroUsize>,
}

pub fn grade(course: &Course, arguments: &Arguments) -> Result<String, Problem> {
    let rules = match &arguments.rules {
        Some(file) => GradingRules::read(file, course),
        None => GradingRules::course_default(arguments.parts.clone()).validated(course),
    };
    let rules = rules.map_err(Problem::Usage)?;
    let limits = TestLimits::read(&rules, |name| env::var_os(name)).map_err(Problem::Usage)?;
    let mut class = class::read(&arguments.paths).map_err(Problem::Usage)?;
    let results = course::edition().results_in(&target_directory());
    let out = arguments.out.clone().unwrap_or_else(|| results.join("grades"));
    let of_folder = check_output_folder(&out, &target_directory()).map_err(Problem::Usage)?;
    let _lock = FolderLock::acquire(&out)?;
    saved_grades::check_edition(&out).map_err(Problem::Usage)?;
    let of_names = class.decode_names();
    class.adopt_saved_names(&saved_grades::saved_names(&out));
    let of_points = rules.replaced_points_notice(course);
    let notices = class.notices.iter().chain(&of_names).chain(&of_points).chain(&limits.notices);
    notices.for_each(print_notice);
    let handout =
        restricted_handout::restrict_handout(tree::tree(&root(), &Through::nothing(course))?)?;
    let setup = Setup { course, rules: &rules, limits: &limits, handout: &handout };
    let jobs = arguments.jobs.map_or(1, NonZeroUsize::get);
    let graded = grade_all(setup, &out, class.students, jobs);
    of_folder.iter().for_each(print_notice);
    finish(course, &out, graded)
}

fn print_notice(notice: impl AsRef<str>) {
    eprintln!("NOTICE: {}.", escape_control_characters(notice.as_ref()));
}

/// Refuses a folder that the kit deletes. Returns a notice for one that Cargo deletes.
fn check_output_folder(out: &Path, target: &Path) -> Result<Option<String>, String> {
    let absolute = out.canonicalize().or_else(|_| path::absolute(out)).unwrap_or_default();
    let absolute = normalize(&absolute);
    let out = shown(out).display();
    if absolute.starts_with(target.join("course")) {
        return Err(format!("OUT is {out}, where the kit deletes files: name another folder"));
    }
    let advice = "Set OUT to keep them elsewhere";
    let notice = format!("the grades are in {out}, which `cargo clean` deletes. {advice}");
    Ok(absolute.starts_with(target).then_some(notice))
}

/// Returns a path relative to the current folder, if it is inside.
fn shown(path: &Path) -> &Path {
    path.strip_prefix(env::current_dir().unwrap_or_default()).unwrap_or(path)
}

/// Writes the table of the class. Fails if a submission of this command has no points.
fn finish(course: &Course, out: &Path, graded: Vec<Graded>) -> Result<String, Problem> {
    let count = graded.len();
    let ungraded_count = graded.iter().filter(|student| !student.is_done).count();
    let mut copies: Vec<PathBuf> =
        graded.iter().flat_map(|student| student.copies.clone()).collect();
    let grades = graded.into_iter().map(|student| student.grade).collect();
    let grades = saved_grades::merge_with_saved(out, grades);
    copies.splice(..0, saved_grades::write_table(out, course, &grades)?);
    own_files::notice_of_copies(&copies).iter().for_each(print_notice);
    let table = out.join(saved_grades::TABLE_FILE);
    let table = shown(&table).display();
    let noun = if count == 1 { "submission" } else { "submissions" };
    if ungraded_count > 0 {
        let advice = format!("see {table}, then run this again");
        return Err(
            format!("{ungraded_count} of {count} {noun} could not be graded: {advice}").into()
        );
    }
    let unknown = grades.iter().filter(|grade| grade.is_unreadable());
    let reasons: Vec<&str> = unknown.filter_map(|grade| grade.reason.as_deref()).collect();
    if !reasons.is_empty() {
        return Err(format!("{table} has rows without points:\n{}", reasons.join("\n")).into());
    }
    Ok(format!("{count} {noun} graded: {table}"))
}

#[cfg(test)]
mod tests;
