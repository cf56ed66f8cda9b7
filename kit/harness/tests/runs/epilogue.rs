//! If threads of killed servers misbehave after a test's story, the test passes with a note. If
//! they misbehave before the story ends, the test fails.

use super::{FIGURES, simulate};
use course::RunVerdict;
use harness::{Figures, end_story, note_threads_left};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world;
use std::hint::spin_loop;
use std::sync::Arc;

const HOUR: Duration = Duration::from_secs(3600);

/// Starts a server's thread that misbehaves once `killed` is true. The seed chooses one of five
/// ways.
fn misbehave(killed: Arc<AtomicBool>) {
    let wait = move || {
        while !killed.load(Ordering::SeqCst) {
            thread::sleep(Duration::from_millis(10));
        }
    };
    let body = move || {
        wait();
        let lock = Mutex::new(());
        match world::seed() {
            0 => loop {
                drop(lock.lock());
            },
            1 => panic!("the channel is closed"),
            2 => drop((lock.lock(), lock.lock())),
            3 => thread::sleep(HOUR),
            _ => loop {
                spin_loop();
            },
        }
    };
    drop(thread::Builder::new().name("clerk").server("S1").spawn(body).unwrap());
}

#[test]
fn whatever_threads_do_after_the_story_is_a_note() {
    let left = simulate("0..5", || -> Figures {
        let killed = Arc::new(AtomicBool::new(false));
        misbehave(killed.clone());
        // The time limit is 20 s.
        thread::sleep(Duration::from_secs(15));
        end_story(FIGURES);
        killed.store(true, Ordering::SeqCst);
        note_threads_left();
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Pass), [0, 1, 2, 3, 4], "{}", left.output);
    let notes: Vec<_> = left
        .ended
        .iter()
        .map(|outcome| outcome.notes.iter().map(|note| &**note).collect::<Vec<_>>().join("\n"))
        .collect();
    let after = "after every server was killed, S1/clerk went on: ";
    for (note, what) in notes.iter().zip(["livelock: ", "panicked at ", "deadlock: "]) {
        assert!(note.starts_with(&format!("{after}{what}")), "{note}");
    }
    assert!(notes[..2].iter().all(|note| note.contains("runs/epilogue.rs:")), "{notes:?}");
    assert_eq!(notes[3], "");
    assert!(notes[4].contains("without reaching a scheduling point"), "{}", notes[4]);
    assert!(left.ended.iter().all(|outcome| outcome.figures.len() == 1));
}

#[test]
fn what_they_do_before_its_end_fails_the_test() {
    let left = simulate("0..3", || {
        let killed = Arc::new(AtomicBool::new(true));
        misbehave(killed);
        let began = Instant::now();
        while began.elapsed() < Duration::from_secs(1) {
            thread::sleep(Duration::from_millis(10));
        }
        end_story(FIGURES);
        FIGURES
    });
    assert_eq!(left.seeds(RunVerdict::Fail), [0, 1, 2], "{}", left.output);
}

/// The nearest case to a failure after the story: the last check fails.
#[test]
fn a_check_that_fails_just_before_the_end_counts() {
    let left = simulate("0..1", || {
        world::fail("a promise is broken");
        end_story(FIGURES);
        FIGURES
    });
    assert_eq!(left.ended[0].what.as_deref(), Some("a promise is broken"), "{}", left.output);
}
