//! The same seed leads to the same events, whatever else the process does.

use std::io::{self, Write};
use std::sync::Arc;

use labrt::channel::{select, unbounded};
use labrt::sim::{Backend, Schedule, Simulated};
use labrt::thread;
use labrt::time::Duration;

use super::choices::{Beside, program};
use crate::schedules::{BACKENDS, scheduled, world};

fn run(seed: u64, beside: Beside) -> (u64, Vec<usize>) {
    let ended = world(seed, Backend::Coroutines, None, move || program(beside));
    (ended.hash, ended.result.unwrap())
}

#[test]
fn another_seed_does_something_else() {
    let hash = |seed| run(seed, Beside::Nothing).0;
    let hashes: std::collections::BTreeSet<_> = (0..200).map(hash).collect();
    assert_eq!(hashes.len(), 200);
}

#[test]
fn a_draw_in_one_thread_changes_nothing_elsewhere_and_telling_what_goes_on_nothing_at_all() {
    for seed in 0..50 {
        let [plain, draws, tells] =
            [Beside::Nothing, Beside::Draws, Beside::Tells].map(|beside| run(seed, beside));
        assert_eq!((&plain, &plain), (&draws, &tells), "seed {seed}");
    }
}

#[derive(Clone, Default)]
struct Text(Arc<parking_lot::Mutex<Vec<u8>>>);

impl Write for Text {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn traced(seed: u64, backend: Backend) -> (Simulated<Vec<usize>>, String) {
    let text = Text::default();
    let trace: Option<Box<dyn Write + Send>> = Some(Box::new(text.clone()));
    let schedule = Schedule { backend, trace, ..Schedule::default() };
    let ended = scheduled(seed, schedule, || program(Beside::Nothing));
    let text = String::from_utf8(std::mem::take(&mut *text.0.lock())).unwrap();
    (ended, text)
}

#[test]
fn a_trace_is_the_same_text_and_tells_each_event_with_its_line() {
    for seed in 0..10 {
        let (ended, text) = traced(seed, Backend::Coroutines);
        for backend in BACKENDS {
            assert_eq!(traced(seed, backend).1, text);
        }
        let plain = run(seed, Beside::Nothing);
        assert_eq!(ended.hash, plain.0, "a trace changes nothing");
        let of_points = text.lines().filter(|line| !line.contains(" Chosen "));
        assert_eq!(of_points.clone().count() as u64, ended.points);
        let sited = of_points.filter(|line| line.contains(".rs:"));
        assert_eq!(sited.count() as u64, ended.points);
        assert!(text.lines().zip(1..).all(|(line, n)| line.starts_with(&format!("{n} "))));
    }
    assert_ne!(traced(1, Backend::Coroutines).1, traced(2, Backend::Coroutines).1);
}

/// Nothing depends on the address of an object, although threads wait for addresses: a world that
/// reuses memory behaves the same as one that does not.
#[test]
fn addresses_make_no_difference() {
    let selects = |keep: bool| {
        let mut kept = Vec::new();
        for _ in 0..10 {
            let (sender, receiver) = unbounded();
            thread::scope(|scope| {
                for _ in 0..3 {
                    scope.spawn(|| {
                        // The same channel twice, which leaves an entry behind until the channel is
                        // dropped.
                        select! {
                            recv(receiver) -> number => number.unwrap(),
                            recv(receiver) -> number => number.unwrap(),
                        }
                    });
                }
                for number in 0..3 {
                    thread::sleep(Duration::from_micros(1));
                    sender.send(number).unwrap();
                }
            });
            drop((sender, receiver));
            if keep {
                // One of these blocks takes the channel's place.
                kept.extend((1..64).map(|words| vec![1_u64; words]));
            }
        }
    };
    for seed in 0..50 {
        let run = |keep| world(seed, Backend::Coroutines, None, move || selects(keep)).hash;
        assert_eq!(run(false), run(true), "seed {seed}");
    }
}
