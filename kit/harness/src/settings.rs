//! The settings of the test that this process runs, and where its files are.

use crate::habits::{self, Usual};
use course::{Part, PartKey, TestRequest};
use labos::files::NULL_DEVICE;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

/// The settings of the test that this process runs. A host has none.
static CURRENT: OnceLock<TestSettings> = OnceLock::new();

pub(crate) struct TestSettings {
    pub(crate) test: String,
    /// The name of the test's function.
    pub(crate) function: String,
    part: Option<&'static Part>,
    pub(crate) request: TestRequest,
    pub(crate) requires_persistence: bool,
    pub(crate) usual: Usual,
    pub(crate) is_beyond_course: bool,
}

/// Sets the test that this process runs, and its settings.
pub(crate) fn install(test: &str, request: &TestRequest) {
    let listed = course::edition().course.test(test);
    let usual = listed.map(|(part, test)| Usual {
        rpcs: test.rpcs,
        points: test.scheduling_points,
        time: Duration::from_secs(test.seconds),
        has_service: part.package != "raft-tests",
    });
    habits::observe();
    let beyond = listed.is_some_and(|(part, _)| part.is_beyond());
    let persistence = asks_for_persistence(listed.map(|(part, _)| part));
    // A process runs one test. The harness's own tests run several, which need no settings.
    let _ = CURRENT.set(TestSettings {
        test: test.to_owned(),
        function: listed.map_or(test, |(_, test)| &test.function).to_owned(),
        part: listed.map(|(part, _)| part),
        request: request.clone(),
        requires_persistence: persistence,
        usual: usual.unwrap_or_default(),
        is_beyond_course: beyond,
    });
}

pub(crate) fn current() -> Option<&'static TestSettings> {
    CURRENT.get()
}

/// The part of the test that this process runs, if the course lists the test.
pub fn running_part() -> Option<&'static Part> {
    current()?.part
}

/// The file with the scenario that a hunt must play, if it was given one.
pub fn scenario_file() -> Option<&'static Path> {
    current()?.request.scenario.as_deref()
}

/// Whether the run is a film, which goes on past a broken rule.
pub(crate) fn plays_on() -> bool {
    current().is_some_and(|current| current.request.plays_on)
}

/// The simulation setting that keeps the hunt from starting a group of one server.
pub(crate) const ALONE: &str = "ALONE";

/// Whether a generated scenario may start a group of one server.
pub fn allows_lone_server() -> bool {
    current().is_none_or(|it| it.request.simulation.get(ALONE).is_none())
}

/// Whether a test of this part requires persistence.
fn asks_for_persistence(part: Option<&Part>) -> bool {
    part.is_none_or(|part| ![PartKey::ELECTION, PartKey::REPLICATION].contains(&part.key))
}

/// The path of a file next to the log, if there is a log. If the run does not pass, the runner
/// keeps the file together with the log.
pub fn beside(name: &str) -> Option<PathBuf> {
    current()?.request.log_file.as_ref().map(|log| sibling(log, name))
}

/// If the log is thrown away, so is the file next to it.
fn sibling(log: &Path, name: &str) -> PathBuf {
    let is_kept = log != Path::new(NULL_DEVICE) && log.is_file();
    if is_kept { log.with_file_name(name) } else { log.to_owned() }
}

#[test]
fn persistence_is_asked_for_from_2c_on_and_beyond_that() {
    for part in course::Course::load().parts {
        let before = part.name.ends_with("2A") || part.name.ends_with("2B");
        assert_eq!(asks_for_persistence(Some(&part)), !before, "{}", part.name);
    }
    assert!(asks_for_persistence(None), "a test that the course does not list");
}

#[test]
fn nothing_is_written_beside_a_log_that_is_thrown_away() {
    assert_eq!(sibling(Path::new(NULL_DEVICE), "events.jsonl"), Path::new(NULL_DEVICE));
    let log = std::env::current_exe().unwrap();
    assert_eq!(sibling(&log, "events.jsonl"), log.with_file_name("events.jsonl"));
}
