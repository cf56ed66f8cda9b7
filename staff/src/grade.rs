//! `staff grade PATH...`: grades submissions. The command puts the sources of each submission into
//! a clean handout and runs the tests there, in a sandbox if possible. The course's table or a file
//! of rules decides how many points the results are worth. If a submission hangs or does not
//! compile, its grade says so, and the next one is graded.

mod class;
mod class_export;
mod compile_errors;
mod files;
mod forbidden_code;
mod formats;
mod grader;
mod name_encoding;
mod restricted_handout;
pub mod rules;
#[cfg(test)]
mod sample;
mod sanitize;
mod saved_grades;
mod sheet;
mod submission;

use crate::cli::Arguments;
use crate::handout::through::Through;
use crate::handout::tree;
use crate::problem::Problem;
use crate::work_tree::target_directory;
use class::Class;
use course::Course;
use grader::Grader;
use rules::GradingRules;
use staff::tree::{about, root};
use std::env;
use std::fs;
use std::num::NonZeroUsize;
use std::sync::Once;
use std::sync::atomic::AtomicUsize;

pub fn grade(course: &Course, arguments: &Arguments) -> Result<String, Problem> {
    let rules = match &arguments.rules {
        Some(file) => GradingRules::read(file, course),
        None => GradingRules::course_default(arguments.parts.clone()).validated(course),
    };
    let rules = rules.map_err(Problem::Usage)?;
    let mut class = class::read(&arguments.paths).map_err(Problem::Usage)?;
    let of_names = class.decode_names();
    let Class { students, notice } = class;
    for notice in [notice, of_names, rules.replaced_points_notice(course)].into_iter().flatten() {
        eprintln!("NOTICE: {notice}.");
    }
    let out = arguments.out.clone().unwrap_or_else(|| target_directory().join("grades"));
    fs::create_dir_all(&out).map_err(about(&out))?;
    let handout =
        restricted_handout::restrict_handout(tree::tree(&root(), &Through::nothing(course))?)?;
    let (ungraded_count, build_announcement) = (AtomicUsize::new(0), Once::new());
    let grader = Grader {
        course,
        rules: &rules,
        handout: &handout,
        output_folder: &out,
        ungraded_count,
        build_announcement,
    };
    let (grades, ungraded_count) =
        grader.grade_all(students, arguments.jobs.map_or(1, NonZeroUsize::get));
    let (count, table) = (grades.len(), out.join(saved_grades::TABLE_FILE));
    let grades = saved_grades::merge_with_saved(&out, grades);
    saved_grades::write_table(&table, course, &grades)?;
    let here = env::current_dir().unwrap_or_default();
    let table = table.strip_prefix(here).unwrap_or(&table).display();
    if ungraded_count > 0 {
        let advice = format!("see {table}, then run this again");
        return Err(format!(
            "{ungraded_count} of {count} submissions could not be graded: {advice}"
        )
        .into());
    }
    let unknown = grades.iter().filter(|grade| grade.is_unreadable());
    let reasons: Vec<&str> = unknown.filter_map(|grade| grade.reason.as_deref()).collect();
    if !reasons.is_empty() {
        return Err(format!("{table} has rows without points:\n{}", reasons.join("\n")).into());
    }
    let noun = if count == 1 { "submission" } else { "submissions" };
    Ok(format!("{count} {noun} graded: {table}"))
}

#[cfg(test)]
mod tests;
