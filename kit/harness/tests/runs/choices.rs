//! One run records its choices, another replays them, and shrinking finds a smaller run that fails
//! the same way.

use super::{Directory, FIGURES, seeds_of, simulate_as};
use course::{ChoicesFile, ChoicesHeader, RunVerdict, ShrinkResult, TestRequest};
use harness::Figures;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use std::sync::Arc;

/// Counts in a way that loses an update if a thread is interrupted between reading and writing.
/// Other threads only keep the scheduler busy.
fn loses_updates() -> Figures {
    let counter = Arc::new(Mutex::new(0));
    let quiet = Arc::new(Mutex::new(0));
    let count = |counter: Arc<Mutex<i32>>| {
        move || {
            for _ in 0..5 {
                let read = *counter.lock();
                *counter.lock() = read + 1;
                thread::sleep(Duration::from_millis(1));
            }
        }
    };
    let add = |counter: Arc<Mutex<i32>>| {
        move || {
            for _ in 0..20 {
                *counter.lock() += 1;
                thread::sleep(Duration::from_micros(250));
            }
        }
    };
    let mut threads: Vec<_> = (0..2).map(|_| thread::spawn(count(counter.clone()))).collect();
    threads.extend((0..4).map(|_| thread::spawn(add(quiet.clone()))));
    threads.into_iter().for_each(|thread| thread.join().unwrap());
    let counted = *counter.lock();
    assert!(counted == 10, "an update is lost: {counted} of 10");
    FIGURES
}

#[test]
fn who_follows_the_choices_of_a_run_does_the_same() {
    let directory = Directory::new();
    let path = directory.0.join("choices.txt");
    let noted = TestRequest { choices: Some(path.clone()), ..seeds_of("5..6") };
    let first = simulate_as(&noted, &[], loses_updates);
    let simulated = first.ended[0].simulated.clone().unwrap();
    let follows = TestRequest { follow: Some(path.clone()), ..seeds_of("5..6") };
    // The policy differs, but the choices leave nothing for it to decide.
    let again = simulate_as(&follows, &[("PREEMPT", "0")], loses_updates);
    let followed = again.ended[0].simulated.clone().unwrap();
    assert_eq!(followed.hash, simulated.hash);
    assert_eq!(followed.followed.as_deref(), Some("followed to its end"));

    let file = ChoicesFile::read(&path).unwrap();
    let header = ChoicesHeader { kit: String::from("1999.1"), ..file.header };
    ChoicesFile { header, ..file }.write(&path).unwrap();
    let of_earlier_version = simulate_as(&follows, &[], loses_updates);
    assert_eq!(of_earlier_version.ended[0].hash(), simulated.hash);
}

#[test]
fn a_failure_is_shrunk_to_the_interruptions_that_matter() {
    let directory = Directory::new();
    let shrink = TestRequest { shrink: Some(directory.0.clone()), ..seeds_of("0..1") };
    // With an interruption at every point, any seed fails.
    let left = simulate_as(&shrink, &[("PREEMPT", "1")], loses_updates);
    assert_eq!(left.seeds(RunVerdict::Fail), [0], "{}", left.output);
    let ShrinkResult { what, from, to, schedule, .. } =
        ShrinkResult::read(&directory.0.join("shrunk.json")).unwrap();
    assert!(what.contains("an update is lost: "), "{what}");
    assert!(from.preemptions > 20, "{from:?}");
    assert!(to.preemptions <= 2 && to.other_choices < 10 && to.late == 0, "{to:?} {schedule:?}");
    assert_eq!(schedule.len(), to.preemptions + to.other_choices);

    for (file, verdict) in [("choices.txt", RunVerdict::Fail), ("passing.txt", RunVerdict::Pass)] {
        let follow = directory.0.join(file);
        let header = ChoicesFile::read(&follow).unwrap().header;
        let seeds = format!("{}..{}", header.seed, header.seed + 1);
        let simulation = header.simulation().unwrap();
        let request = TestRequest { simulation, follow: Some(follow), ..seeds_of(&seeds) };
        let again = simulate_as(&request, &[], loses_updates);
        assert_eq!(again.ended[0].verdict, verdict, "{file}: {}", again.output);
    }
}

#[test]
fn a_seed_that_passes_is_not_shrunk() {
    let directory = Directory::new();
    let shrink = TestRequest { shrink: Some(directory.0.clone()), ..seeds_of("0..1") };
    let left = simulate_as(&shrink, &[], || FIGURES);
    assert_eq!(left.seeds(RunVerdict::Pass), [0]);
    assert!(!directory.0.join("shrunk.json").exists());
}
