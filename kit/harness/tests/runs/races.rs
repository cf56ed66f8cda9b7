//! The search for a race names the caller's lines, and never blames a pause that is not needed.

use super::{Directory, FIGURES, seeds_of, simulate_as};
use course::{ActionKind, Race, RaceSearch, TestRequest, ThreadAction};
use harness::Figures;
use labrt::sync::{Condvar, Mutex, MutexGuard};
use labrt::thread;
use std::fs;
use std::sync::Arc;
use std::time::Duration;

pub(super) const ENOUGH_POINTS: u64 = 1_000_000;
const MAX_SEEDS: usize = 6;

#[derive(Default)]
struct Server {
    is_deposed: Mutex<bool>,
    changed: Condvar,
}

impl Server {
    fn lock(&self) -> MutexGuard<'_, bool> {
        self.is_deposed.lock()
    }

    fn leads(&self) -> bool {
        !*self.lock()
    }

    fn append(&self) {
        assert!(!*self.lock(), "a follower appends");
    }

    fn step_down(&self) {
        *self.lock() = true;
        self.changed.notify_all();
    }

    fn start(&self) {
        if self.leads() {
            self.append();
        }
    }

    fn wait_until_deposed(&self) {
        if self.leads() {
            self.changed.wait(&mut self.lock());
        }
    }
}

fn while_stepping_down(work: fn(&Server)) -> Figures {
    let server = Arc::new(Server::default());
    let other = server.clone();
    let handler = thread::spawn(move || other.step_down());
    work(&server);
    handler.join().unwrap();
    FIGURES
}

/// Returns the answers for the first seeds that fail.
pub(super) fn search(points: u64, scenario: fn() -> Figures) -> Vec<Option<RaceSearch>> {
    search_with(&[("PREEMPT", "0.5")], points, scenario)
}

pub(super) fn search_with(
    settings: &[(&'static str, &str)],
    points: u64,
    scenario: fn() -> Figures,
) -> Vec<Option<RaceSearch>> {
    let failed = simulate_as(&seeds_of("0..40"), settings, scenario);
    let seeds = failed.seeds(course::RunVerdict::Fail);
    assert!(seeds.len() >= 2, "{}", failed.output);
    let examine = |seed: &u64| {
        let directory = Directory::new();
        let result = Some(directory.0.join("outcome.json"));
        let seeds = seeds_of(&format!("{seed}..{}", seed + 1));
        let request = TestRequest { race_points: Some(points), result, ..seeds };
        let left = simulate_as(&request, settings, scenario);
        assert!(left.status.success(), "{}", left.output);
        let answer = fs::read(directory.0.join(RaceSearch::FILE)).ok()?;
        Some(serde_json::from_slice(&answer).unwrap())
    };
    seeds.iter().take(MAX_SEEDS).map(examine).collect()
}

pub(super) fn races(scenario: fn() -> Figures) -> impl Iterator<Item = Race> {
    search(ENOUGH_POINTS, scenario).into_iter().map(|answer| match answer {
        Some(RaceSearch::Found(race)) => *race,
        other => panic!("no race was found: {other:?}"),
    })
}

/// The text of an action's line.
pub(super) fn code(action: &ThreadAction) -> &'static str {
    let (file, line) = action.place.rsplit_once(':').unwrap();
    let is_here = file.ends_with("races.rs");
    let text = if is_here { include_str!("races.rs") } else { include_str!("race_designs.rs") };
    text.lines().nth(line.parse::<usize>().unwrap() - 1).unwrap().trim()
}

#[test]
fn a_check_and_an_act_under_two_locks_are_shown_at_the_callers_lines() {
    for race in races(|| while_stepping_down(Server::start)) {
        assert_eq!(race.after.function, "start");
        assert_eq!(code(&race.before), "if self.leads() {");
        assert_eq!(code(&race.meanwhile[0]), "*self.lock() = true;");
        assert_eq!(code(&race.after), "self.append();");
    }
}

#[test]
fn a_lost_wake_up_ends_in_a_wait() {
    for race in races(|| while_stepping_down(Server::wait_until_deposed)) {
        assert_eq!(race.after.function, "wait_until_deposed");
        assert_eq!(race.after.kind, ActionKind::Wait);
    }
}

#[test]
fn a_missing_check_is_not_a_race_although_the_schedule_decides() {
    let answers = search(ENOUGH_POINTS, || while_stepping_down(Server::append));
    assert!(!answers.iter().any(is_found));
}

#[test]
fn a_harmless_gap_is_not_blamed_for_another_bug() {
    let scenario = || {
        while_stepping_down(|server| {
            server.leads();
            server.leads();
            panic!("another bug");
        })
    };
    assert!(search(ENOUGH_POINTS, scenario).iter().all(Option::is_none));
}

#[test]
fn a_gap_is_not_blamed_if_one_lock_around_it_would_fix_nothing() {
    let scenario = || {
        while_stepping_down(|server| {
            server.leads();
            server.append();
        })
    };
    assert!(!search(ENOUGH_POINTS, scenario).iter().any(is_found));
}

pub(super) fn is_found(answer: &Option<RaceSearch>) -> bool {
    matches!(answer, Some(RaceSearch::Found(_)))
}

/// A submit that registers only after it has started its command, as in a service.
#[derive(Default)]
struct Service {
    is_started: Mutex<bool>,
    started: Condvar,
    is_registered: Mutex<bool>,
}

impl Service {
    fn start(&self) {
        let mut is_started = self.is_started.lock();
        *is_started = true;
        self.started.notify_all();
    }

    fn submit(&self) {
        self.start();
        *self.is_registered.lock() = false;
        *self.is_registered.lock() = true;
    }

    fn apply(&self) -> bool {
        self.started.wait_while(&mut self.is_started.lock(), |is_started| !*is_started);
        *self.is_registered.lock()
    }
}

#[test]
fn a_race_begins_at_the_call_that_another_lock_protects() {
    let scenario = || {
        let service = Arc::new(Service::default());
        let other = service.clone();
        let applier = thread::spawn(move || other.apply());
        thread::sleep(Duration::from_millis(50));
        let handler = thread::Builder::new().server("S0").spawn(move || service.submit());
        handler.unwrap().join().unwrap();
        assert!(applier.join().unwrap(), "nobody waits for the command");
        FIGURES
    };
    let mut ends = Vec::new();
    // These settings pause the thread only between its two last locks.
    for answer in search_with(&[("PREEMPT", "0"), ("LATE", "relock")], ENOUGH_POINTS, scenario) {
        if let Some(RaceSearch::Found(race)) = answer {
            assert_eq!(code(&race.before), "self.start();");
            ends.push(code(&race.after));
        }
    }
    assert!(ends.contains(&"*self.is_registered.lock() = true;"), "{ends:?}");
}

#[test]
fn a_search_without_enough_work_claims_nothing() {
    for answer in search(8_000, || while_stepping_down(Server::start)) {
        assert!(matches!(answer, Some(RaceSearch::Unfinished | RaceSearch::OnePause(_))));
    }
}

/// Runs itself again in a copy of this program from which the debug lines are removed.
#[cfg(target_os = "linux")]
#[test]
fn without_debug_lines_the_pause_is_shown_at_the_lines_of_its_locks() {
    use std::{env, process::Command};
    const IS_STRIPPED: &str = "IS_STRIPPED";
    if env::var_os(IS_STRIPPED).is_none() {
        let directory = Directory::new();
        let copy = directory.0.join("stripped");
        let mut strip = Command::new("strip");
        strip.arg("--strip-debug").arg("-o").arg(&copy).arg(env::current_exe().unwrap());
        assert!(strip.status().unwrap().success());
        let mut test = Command::new(copy);
        let output = test.args(["--exact", &super::test_name()]).env(IS_STRIPPED, "1").output();
        let text = String::from_utf8(output.unwrap().stdout).unwrap();
        return assert!(text.contains("1 passed"), "{text}");
    }
    let scenario = || {
        let number = Mutex::new(0);
        let add = || {
            let seen = *number.lock();
            *number.lock() = seen + 1;
        };
        thread::scope(|scope| _ = [scope.spawn(add), scope.spawn(add)]);
        assert_eq!(number.into_inner(), 2);
        FIGURES
    };
    for answer in search(ENOUGH_POINTS, scenario) {
        let Some(RaceSearch::WithoutLines(pause)) = answer else { panic!("{answer:?}") };
        assert_eq!(code(&pause.before), "let seen = *number.lock();");
        assert_eq!(code(&pause.after), "*number.lock() = seen + 1;");
    }
}
