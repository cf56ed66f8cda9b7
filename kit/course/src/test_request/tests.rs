//! Checks that a request is read back as it was written to an environment. `mistakes.txt` in
//! kit/lab/tests/command_line/cases checks the error messages.

use super::{CHILD, HOST, InvalidRequest, MODE, Role, TestRequest, VariableReader};
use crate::{Mode, Seeds, Simulation};
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::process::Command;

fn read(variables: &[(&str, &str)]) -> Result<TestRequest, InvalidRequest> {
    TestRequest::from_variables(|name| {
        let found = variables.iter().find(|(known, _)| *known == name);
        found.map(|(_, value)| OsString::from(value))
    })
}

/// Passes the request through a process's environment, and returns what that process would read.
fn read_back(request: &TestRequest) -> TestRequest {
    let mut command = Command::new("none");
    request.apply_to(&mut command);
    let set: BTreeMap<_, _> = command.get_envs().filter_map(|(k, v)| Some((k, v?))).collect();
    let read = TestRequest::from_variables(|name| set.get(OsStr::new(name)).map(OsString::from));
    read.expect("what was written can be read")
}

fn all_settings() -> Simulation {
    let with = |all: Simulation, row: &crate::settings::Row| {
        let words = ["threads", "off", "1", "reliable", "steady"].into_iter();
        let mut values = words.flat_map(|word| row.read::<String>(word.as_ref()));
        all.with(
            row.name(),
            &values.find(|value| !value.is_empty()).expect("add a valid value to `words`"),
        )
    };
    crate::settings::OF_SIMULATION
        .iter()
        .fold(Simulation::default(), with)
        .with("PREEMPT", &(0.1 + 0.2).to_string())
}

fn full() -> TestRequest {
    TestRequest {
        role: Role::Child,
        hosts: None,
        mode: Mode::Sim,
        seeds: Some("7..9".parse().expect("a valid range of seeds")),
        time_limit_seconds: NonZeroU32::new(60),
        memory_mib: NonZeroU32::new(64),
        simulation: all_settings(),
        facts: crate::Facts::Required,
        events: true,
        views: crate::Views::Required,
        log_filter: Some("warn,raft=debug,labrpc=off".parse().expect("a valid filter")),
        log_file: Some(PathBuf::from("/a directory/log.txt")),
        result: Some(PathBuf::from("/outcome.json")),
        only_last: true,
        until_failure: true,
        plays_on: true,
        ends_repeats: true,
        every_seed: true,
        trace: Some(PathBuf::from("/trace.txt")),
        choices: Some(PathBuf::from("/choices.txt")),
        record: Some(PathBuf::from("/record.bin")),
        follow: Some(PathBuf::from("/earlier/choices.txt")),
        shrink: Some(PathBuf::from("/smaller")),
        race_points: Some(1000),
        paths: Some("paths".into()),
        scenario: Some(PathBuf::from("/scenario.txt")),
    }
}

#[test]
fn what_is_written_is_read_back() {
    let on_the_os = TestRequest { mode: Mode::Os, seeds: Some(Seeds::one(u64::MAX)), ..full() };
    let policies = [("PCT", "3"), ("POS", "1"), ("SURW", "4")].map(|(name, value)| TestRequest {
        simulation: all_settings().with(name, value),
        ..full()
    });
    let from_user = TestRequest {
        role: Role::Parent,
        seeds: Some(Seeds::one(7)),
        result: None,
        only_last: false,
        until_failure: false,
        plays_on: false,
        ends_repeats: false,
        trace: None,
        choices: None,
        record: None,
        follow: None,
        shrink: None,
        race_points: None,
        paths: None,
        ..full()
    };
    let nothing = TestRequest::default();
    let (hosts, mode) = (Some(String::from("S1")), Mode::Process);
    let host = TestRequest { role: Role::Host, hosts, mode, ..TestRequest::default() };
    for request in [full(), on_the_os, from_user, nothing, host].into_iter().chain(policies) {
        assert_eq!(read_back(&request), request);
    }
}

#[test]
fn a_process_is_not_asked_for_what_its_starter_was() {
    let mut command = Command::new("none");
    full().apply_to(&mut command);
    TestRequest::default().apply_to(&mut command);
    assert_eq!(command.get_envs().filter(|(_, value)| value.is_some()).count(), 0);
    let all = TestRequest::default().all_variables().count();
    assert_eq!(command.get_envs().count(), all, "inherited variables are removed");
}

#[test]
fn only_a_child_reads_what_a_starter_sets() {
    let meant_for_another = [("LAB_SEEDS", "9..5"), ("LAB_RESULT", "/outcome"), ("LAB_LAST", "1")];
    assert_eq!(read(&meant_for_another), Ok(TestRequest::default()));
}

#[test]
fn a_child_simulates_its_seeds_or_else_the_one_that_was_set_by_hand() {
    let seeds = |mode, more: &[(&str, &str)]| {
        let settings = [&[("LAB_CHILD", "1"), ("MODE", mode), ("LAB_SEED", "7")], more].concat();
        read(&settings).expect("a valid request").seeds.map(|seeds| seeds.to_string())
    };
    assert_eq!(seeds("sim", &[]).as_deref(), Some("7..8"));
    assert_eq!(seeds("sim", &[("LAB_SEEDS", "3..5")]).as_deref(), Some("3..5"));
    assert_eq!(seeds("os", &[("LAB_SEEDS", "3..5")]).as_deref(), Some("7..8"));
}

#[test]
fn rust_log_works_like_log() {
    let filter = |variables: &[(&str, &str)]| read(variables).expect("valid").log_filter;
    let debug = filter(&[("LOG", "raft=debug")]);
    assert!(debug.is_some());
    assert_eq!(filter(&[("RUST_LOG", "raft=debug")]), debug);
    assert_eq!(filter(&[("RUST_LOG", "warn"), ("LOG", "raft=debug")]), debug);
}

#[test]
fn what_is_set_to_nothing_is_not_set() {
    let names =
        TestRequest::default().all_variables().map(|(name, _)| (name, "")).collect::<Vec<_>>();
    assert_eq!(read(&names), Ok(TestRequest::default()));
}

#[test]
fn a_seed_is_run_again_under_what_changes_it() {
    let again: Vec<_> = full().seed_affecting_variables().map(|(name, _)| name).collect();
    let limits = ["LAB_TIME_LIMIT", "LAB_MEMORY_MIB", "RULES"];
    let simulation = ["PREEMPT", "LATE", "REORDER", "NETWORK", "SLOW", "ALONE", "CLOCK"];
    let rows = crate::settings::OF_SIMULATION.iter().map(|row| row.name());
    let later = Vec::from_iter(rows.skip_while(|name| *name != "CLOCK").skip(1));
    let later = Vec::from_iter(later.into_iter().filter(|name| again.contains(name)));
    assert_eq!(again, [&limits[..], &simulation, &later].concat());
}

#[test]
fn a_childs_seeds_are_a_range() {
    let child = [("LAB_CHILD", "1"), ("MODE", "sim"), ("LAB_SEEDS", "9..5")];
    let problem = read(&child).expect_err("the seeds are in the wrong order").problem;
    assert!(problem.starts_with("LAB_SEEDS: \"9..5\" is not a range of seeds: write"), "{problem}");
}

#[test]
fn the_rest_of_a_request_says_where_a_problem_is_to_be_reported() {
    let variables = [("LAB_CHILD", "1"), ("LAB_RESULT", "/outcome"), ("LAB_SEED", "x")];
    let unreadable = read(&[&variables[..], &[("MODE", "sim"), ("PCT", "0")]].concat());
    let InvalidRequest { problem, rest } = unreadable.expect_err("two settings are invalid");
    assert!(problem.starts_with("LAB_SEED is \"x\""), "not the first problem: {problem}");
    assert_eq!((rest.role, rest.mode), (Role::Child, Mode::Sim));
    assert_eq!((rest.result, rest.seeds), (Some(PathBuf::from("/outcome")), None));
}

#[cfg(unix)]
#[test]
fn a_path_need_not_be_text() {
    use std::os::unix::ffi::OsStringExt;
    let path = PathBuf::from(OsString::from_vec(vec![b'/', 0xff]));
    let request = TestRequest { role: Role::Child, result: Some(path), ..TestRequest::default() };
    assert_eq!(read_back(&request), request);
}

#[test]
fn only_a_parent_without_a_mode_takes_the_mode_of_its_test() {
    for (name, value, expected) in [
        (MODE, "", Mode::Sim),
        (MODE, "os", Mode::Os),
        (CHILD, "1", Mode::Os),
        (HOST, "S0", Mode::Os),
    ] {
        let variable = |asked: &str| (asked == name).then(|| OsString::from(value));
        let (request, _) = VariableReader::read(&variable, Mode::Sim);
        assert_eq!(request.map(|it| it.mode), Ok(expected), "{name}={value}");
    }
}
