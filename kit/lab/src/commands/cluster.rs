//! `lab cluster`: starts the learner's key/value service on this machine, if it is written.

use crate::commands::other_programs::Program;
use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::{Task, open};
use crate::run::select::parts_of;
use course::{Course, Error, Exit, MAKE, Part, PartKey, Result, edition, root};
use std::ffi::OsString;

/// The students' crates that `raftlab` can run.
const SERVICES: [&str; 2] = ["kvraft", "kvraft1"];

/// Returns the part that builds the service, if this edition has a cluster.
pub(crate) fn service_part(course: &Course) -> Option<&Part> {
    let part = parts_of(course).find(|part| SERVICES.contains(&part.student_crate()));
    part.filter(|_| edition().outline.has_package("raftlab"))
}

/// Builds the programs of a cluster, and replaces this process with the one that starts the others.
/// A later invocation deletes their links.
pub(crate) fn cluster(course: &Course, arguments: &[OsString]) -> Result<Exit> {
    labos::require_unix("a real cluster").map_err(Error::usage)?;
    let no_cluster = || format!("the edition {} has no cluster on real machines", edition().name());
    let service = service_part(course).ok_or_else(no_cluster).map_err(Error::usage)?;
    let is_question =
        |word: &OsString| matches!(word.to_str(), Some("-h" | "--help" | "-V" | "--version"));
    if !arguments.iter().any(is_question) {
        check_tasks(course, service)?;
    }
    // The features are the crates of the service, which for `kvraft1` include `kvsrv1`.
    let features = if service.student_crate() == "kvraft1" { "kvraft1,kvsrv1" } else { "kvraft" };
    let mut selection = vec!["--package", "raftlab"];
    // Whoever names a service gets all that the tree has.
    if !arguments.iter().any(|word| word.as_encoded_bytes().starts_with(b"--service")) {
        selection.extend(["--no-default-features", "--features", features]);
    }
    let mut cluster = Program::build_selected(&selection, "raftlab-cluster")?;
    // The user's options come last, and replace these.
    let data = edition().lasting_folder("cluster-data");
    crate::run::stored::rescue_cluster(&data)?;
    cluster.command.args(["--service", service.student_crate(), "--data"]).arg(data);
    let error = labos::process::replace_with(cluster.command.args(arguments));
    Err(cluster.cannot_start(&error))
}

/// Refuses a service that is not written. A working one may have a task in code that it does not
/// use, so one passed test turns the refusal into a notice.
fn check_tasks(course: &Course, service: &Part) -> Result<()> {
    let OpenParts { needed, others } = OpenParts::find(course, service, &open(root()));
    let progress = Progress::kept();
    let works = service.tests.iter().any(|test| progress.of(&test.name) == Some(&Last::Passed));
    if let Some(first) = needed.first().filter(|_| !works) {
        return Err(Error::usage(format!(
            "the cluster runs your {}, and needs {} first: {MAKE} watch-{first} shows the next \
             task",
            service.student_crate(),
            needed.join(", ")
        )));
    }
    for name in needed.iter().chain(&others) {
        eprintln!("NOTICE: {name} has open tasks, so a server may fail when it reaches one");
    }
    Ok(())
}

/// The names of the parts with open tasks in code that a cluster runs.
#[derive(Default)]
struct OpenParts<'c> {
    /// The service's first part, and those before it, if they have a `todo!`.
    needed: Vec<&'c str>,
    /// The service's snapshots, and parts with only comments as tasks.
    others: Vec<&'c str>,
}

impl<'c> OpenParts<'c> {
    fn find(course: &'c Course, service: &Part, open: &[Task]) -> OpenParts<'c> {
        let crates = service.student_crates();
        let is_run = |part: &&Part| {
            crates.contains(&part.student_crate())
                && ![PartKey::LOCK, PartKey::MEMBERS].contains(&part.key)
        };
        let mut parts = OpenParts::default();
        let mut is_needed = true;
        for part in parts_of(course).filter(is_run) {
            let tasks: Vec<&Task> = open.iter().filter(|task| task.part == part.name).collect();
            if is_needed && tasks.iter().any(|task| !task.is_comment) {
                parts.needed.push(&part.name);
            } else if !tasks.is_empty() {
                parts.others.push(&part.name);
            }
            is_needed &= part.key != service.key;
        }
        parts
    }
}

#[test]
fn a_cluster_needs_only_the_parts_that_every_request_runs() {
    let task = |part: &str| Task {
        part: part.into(),
        file: "lib.rs".into(),
        line: 1,
        what: String::new(),
        is_comment: part == "2C",
        names: Vec::new(),
    };
    let open = ["1A", "2B", "2C", "3A", "3B", "4A", "5A"].map(task);
    let course = Course::load();
    let parts = OpenParts::find(&course, service_part(&course).expect("3A"), &open);
    assert_eq!(parts.needed, ["2B", "3A"]);
    assert_eq!(parts.others, ["2C", "3B"]);
}
