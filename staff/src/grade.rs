//! `staff grade PATH...`: grades submissions. The command puts the sources of each submission into
//! a clean handout and runs the tests there, in a sandbox. A policy decides which tests run, and
//! how many points the results are worth. If a submission hangs or does not
//! compile, its grade says so, and the next one is graded. If the kit or the machine is at fault,
//! the submission has no points, which differs from 0 points.
//!
//! The data passes through `uploads`, `students`, `testing` and `results`, in this order.

pub mod appeal;
mod copies;
mod names;
mod out_folder;
mod policy;
mod results;
mod rules;
#[cfg(test)]
mod sample;
mod sanitize;
mod spreadsheet;
mod stored;
mod students;
mod testing;
mod uploads;

pub use copies::public_code;
pub use rules::recommended;
pub(crate) use testing::limits;

use crate::isolation::{Confinement, Sandbox};
use copies::comparison;
use course::{Course, Error, Result, RunShare};
use handout::files::root;
use handout::through::Through;
use handout::tree::notices_of_left_out;
use limits::TestLimits;
use out_folder::Claim;
use policy::Kind;
use results::corrections::Corrections;
use results::exports::{Exports, Settings};
use results::falls::Baseline;
use results::gradebook::{GRADEBOOK_FILE, Gradebook};
use results::sheet::Grade;
use results::tables::Tables;
use results::{own_files, saved_grades};
use rules::GradingRules;
use sanitize::escape_control_characters;
use std::env;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use students::naming::{KnownNames, refuse_nameless};
use students::roster::Roster;
use students::rows::{self, Assigned, Row, RowFinder};
use testing::grader::{Graded, Grader};
use testing::profile;
use testing::restricted_handout::{kit_hash, restricted_handout};
use testing::tester::Setup;
use uploads::class::{self, Class};

#[derive(Debug, Default)]
pub struct Arguments {
    /// A folder or an archive for each submission, or a single one that contains them all.
    /// Without any, the command only applies the corrections and writes the tables.
    pub paths: Vec<PathBuf>,
    /// The parts or labs to grade, unless a file of rules names them.
    pub parts: Vec<String>,
    /// The name of a policy, or a file of rules.
    pub rules: Option<PathBuf>,
    /// The folder for the grades.
    pub out: Option<PathBuf>,
    /// How many submissions are graded at a time. `None` means one.
    pub jobs: Option<NonZeroUsize>,
    pub roster: Option<PathBuf>,
    /// The heading of the roster's column for the points.
    pub column: Option<String>,
    /// The only student to grade.
    pub student: Option<String>,
    /// Whether a submission is tested even if its saved grade is valid.
    pub is_forced: bool,
    /// The last part whose solution the handout contained.
    pub through: Option<String>,
    /// Whether the gradebook replaces grades that did not come from this folder.
    pub overwrites: bool,
    pub sandbox: Sandbox,
    /// The share of the uploads that this job grades.
    pub share: Option<RunShare>,
}

impl Arguments {
    /// Without `PARTS`, the same word names a file.
    pub(crate) fn named_policy(&self) -> Option<Kind> {
        Kind::named(self.rules.as_deref()?).filter(|_| !self.parts.is_empty())
    }

    /// [`policy::settle`] completes the rules, once the saved grades are known.
    fn rules(&self, course: &Course) -> Result<GradingRules> {
        match self.rules.as_deref().filter(|_| self.parts.is_empty()) {
            Some(file) if Kind::named(file).is_some() && !file.exists() => {
                Err(format!("RULES={} needs the parts too, such as PARTS=2A", file.display())
                    .into())
            }
            Some(file) => GradingRules::read(file, course),
            None => GradingRules::mit(self.parts.clone()).validated(course),
        }
    }

    fn read_roster(&self) -> Result<Option<Roster>> {
        self.roster.as_deref().map(Roster::read).transpose()
    }

    fn read_class(&self, roster: Option<&Roster>, out: &Path) -> Result<Class> {
        class::read(&self.paths, &|folder, entry| {
            let named = self.student.clone().map(|name| Row { name, student: None });
            let rows = saved_grades::load_all(out).iter().map(Row::of).chain(named).collect();
            KnownNames { roster, rows }.is_class_of_one(folder, entry)
        })
    }

    fn through(&self, course: &Course) -> Result<Option<Through>> {
        self.through.as_deref().map(|part| Through::part(course, part)).transpose()
    }

    fn settings_of_gradebook(&self) -> Settings {
        let text = |path: &PathBuf| path.to_string_lossy().into_owned();
        let settings = [
            ("PARTS", Some(self.parts.join(" ")).filter(|parts| !parts.is_empty())),
            ("RULES", self.rules.as_ref().map(text)),
            ("ROSTER", self.roster.as_ref().map(text)),
            ("COLUMN", self.column.clone()),
        ];
        settings.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
    }
}

pub fn grade(course: &Course, arguments: &Arguments) -> Result<String> {
    let mut rules = arguments.rules(course).map_err(Error::usage)?;
    let limits = TestLimits::read(&rules, |name| env::var_os(name)).map_err(Error::usage)?;
    let through = arguments.through(course).map_err(Error::usage)?;
    let parts = rules.graded_parts(course);
    let roster = arguments.read_roster().map_err(Error::usage)?;
    let gradebook =
        roster.as_ref().map(|it| Gradebook::new(it, &parts, arguments.column.as_deref()));
    let gradebook = gradebook.transpose().map_err(Error::usage)?;
    let out = out_folder::find(arguments.out.as_deref()).map_err(Error::usage)?;
    let class = arguments.read_class(roster.as_ref(), &out).map_err(Error::usage)?;

    out_folder::check(&out).map_err(Error::usage)?;
    let mut claim = Claim::new(&out, arguments.share.is_some())?;
    saved_grades::check_edition(&out).map_err(Error::usage)?;
    let exports = Exports::load(&out);
    let has_uploads = !arguments.paths.is_empty();
    let of_columns = gradebook.as_ref().map(|it| it.check_columns(course, &exports, has_uploads));
    let of_columns = of_columns.transpose().map_err(Error::usage)?;
    let saved = saved_grades::load_all(&out);
    let mut assigned =
        rows::assign(class, roster.as_ref(), &saved, &parts).map_err(Error::usage)?;
    let corrections = Corrections::read(&out, course, &assigned.all_rows(&saved));
    let corrections = corrections.map_err(Error::usage)?;
    select(&mut assigned, arguments, &saved).map_err(Error::usage)?;
    let Assigned { works, listed, mut notices } = assigned;
    notices.extend(rules.replaced_points_notice(course));
    notices.extend(of_columns.into_iter().flatten());
    notices.iter().chain(&limits.notices).for_each(print_notice);
    policy::settle(&mut rules, course, arguments, (&saved, &works), &out).map_err(Error::usage)?;
    let confinement =
        has_uploads.then(|| Confinement::find(&arguments.sandbox, &out)).transpose()?;
    let baseline = Baseline::begin(&out, &saved)?;
    claim.end_turn();

    let handout = restricted_handout(course)?;
    let setup = Setup {
        course,
        rules: &rules,
        limits: &limits,
        handout: &handout,
        kit_hash: &kit_hash(&handout),
        profile: profile::choose(course, &rules, &limits),
        confinement: confinement.unwrap_or(Confinement::Bubblewrap),
    };
    let grader = Grader::new(setup, &out, &corrections, arguments.is_forced, arguments.share);
    let graded = grader.grade_all(&works, arguments.jobs.map_or(1, NonZeroUsize::get));
    name_missing_files(&graded);
    if let Some(share) = arguments.share {
        return end_job(share, &graded);
    }

    let tables = Tables {
        course,
        rules: &rules,
        out: &out,
        parts: &parts,
        corrections: &corrections,
        gradebook,
        listed: &listed,
        settings: arguments.settings_of_gradebook(),
        overwrites: arguments.overwrites,
        baseline: &baseline,
    };
    let outcome = finish(&tables, &saved, graded);
    let through = through.unwrap_or_else(|| comparison::never_graded(course, &parts, &saved));
    print_copies(comparison::prepare(&works, course, &parts, &through, &out));
    outcome
}

fn print_copies(notices: Result<Vec<String>>) {
    let failed = |why| vec![format!("the search for copies of our solutions failed: {why}")];
    notices.unwrap_or_else(failed).iter().for_each(print_notice);
}

/// The kit may have failed for lack of a file, such as a new test that Git does not track.
fn name_missing_files(graded: &[Graded]) {
    if graded.iter().any(|student| !student.is_done) {
        notices_of_left_out(&root()).iter().flatten().for_each(|notice| eprintln!("{notice}"));
    }
}

fn notice_of_busy_machine(graded: &[Graded]) -> Option<String> {
    let count: usize = graded.iter().map(|student| student.disturbed_runs).sum();
    let runs = if count == 1 { "1 run was".to_owned() } else { format!("{count} runs were") };
    (count > 0).then(|| {
        format!(
            "the machine was busy: {runs} disturbed. If no repetition could settle the points, \
             the part is not graded, and the same command tests it again. Use an idle machine, \
             and JOBS=1"
        )
    })
}

/// A job leaves the files of the whole class to the command that merges the results.
fn end_job(share: RunShare, graded: &[Graded]) -> Result<String> {
    notice_of_busy_machine(graded).iter().for_each(print_notice);
    let copies = Vec::from_iter(graded.iter().flat_map(|student| student.copies.clone()));
    own_files::notice_of_copies(&copies).iter().for_each(print_notice);
    let done = graded.iter().filter(|student| student.is_done).count();
    let count = format!("job {share} has graded {done} of its {} submissions", graded.len());
    if done < graded.len() {
        return Err(format!("{count}: remove the causes above, and repeat this command").into());
    }
    Ok(format!("{count}. After the last job, repeat this command without SHARD and FORCE."))
}

/// Keeps only the submission of the student whom the command names, if it names one.
fn select(assigned: &mut Assigned, arguments: &Arguments, saved: &[Grade]) -> Result<()> {
    if assigned.works.is_empty() && saved.is_empty() {
        return Err("no submission given, and OUT has no grades: set DIRS".into());
    }
    let Some(student) = &arguments.student else { return refuse_nameless(&assigned.works, saved) };
    let rows = assigned.all_rows(saved);
    let name = &RowFinder::new(&rows).find(student)?.name;
    assigned.works.retain(|work| work.rows.iter().any(|row| row.name == *name));
    if assigned.works.is_empty() {
        return Err(format!("DIRS has no upload of {name}").into());
    }
    refuse_nameless(&assigned.works, saved)
}

fn print_notice(notice: impl AsRef<str>) {
    eprintln!("NOTICE: {}.", escape_control_characters(notice.as_ref()));
}

/// Returns a notice that ends with a list, unless the list is empty.
fn notice_of_list(what: &str, items: impl IntoIterator<Item = String>) -> Option<String> {
    let items = Vec::from_iter(items);
    (!items.is_empty()).then(|| format!("{what}: {}", items.join("; ")))
}

/// Returns a path relative to the current folder, if it is inside.
fn shown(path: &Path) -> &Path {
    path.strip_prefix(env::current_dir().unwrap_or_default()).unwrap_or(path)
}

/// Writes the tables of the class. Fails if a submission of this command has no points.
fn finish(tables: &Tables, saved: &[Grade], graded: Vec<Graded>) -> Result<String> {
    let count = graded.len();
    notice_of_busy_machine(&graded).iter().for_each(print_notice);
    let ungraded_count = graded.iter().filter(|student| !student.is_done).count();
    let mut copies: Vec<PathBuf> =
        graded.iter().flat_map(|student| student.copies.clone()).collect();
    let grades = graded.into_iter().map(|student| student.grade).collect();
    let grades = saved_grades::merge_with_saved(saved.to_vec(), grades);
    let written = tables.write(saved, &grades)?;
    copies.splice(..0, written.copies);
    written.notices.iter().chain(&own_files::notice_of_copies(&copies)).for_each(print_notice);
    tables.baseline.end();
    if let Some(refusal) = written.refusal {
        return Err(Error::usage(refusal));
    }
    if let Some(gradebook) = &tables.gradebook {
        let file = tables.out.join(GRADEBOOK_FILE);
        println!("{} has {}", shown(&file).display(), gradebook.summary());
    }
    let table = tables.out.join(saved_grades::TABLE_FILE);
    let table = shown(&table).display();
    let noun = if count == 1 { "submission" } else { "submissions" };
    if ungraded_count > 0 {
        let advice = format!("remove the causes that {table} names, and repeat this command");
        return Err(
            format!("{ungraded_count} of {count} {noun} could not be graded: {advice}").into()
        );
    }
    let unknown = grades.iter().filter(|grade| grade.is_unreadable());
    let reasons: Vec<&str> = unknown.filter_map(|grade| grade.reason.as_deref()).collect();
    if !reasons.is_empty() {
        return Err(format!("{table} has rows without points:\n{}", reasons.join("\n")).into());
    }
    if count == 0 {
        return Ok(format!("no uploads were tested, and the saved grades are in {table}"));
    }
    Ok(format!("{count} {noun} graded: {table}"))
}

#[cfg(test)]
mod tests;
