//! Threads, locks and channels: real ones beside the crates that `labrt` wraps, and simulated ones
//! beside the other libraries that test every order of threads.

use crate::table::{nanoseconds, row};
use labrt::sim::{Backend, Policy, Schedule, simulate};
use labrt::world::Options;
use std::hint::black_box;
use std::time::Duration;

pub fn measure() {
    on_real_threads();
    #[cfg(feature = "simulators")]
    in_simulators();
    if let Some(megabytes) = blocked_threads() {
        println!("{:<52} {megabytes:>10.0} MB", "20,000 blocked simulated threads");
    }
}

fn on_real_threads() {
    const TIMES: u32 = 400_000;
    let (facade, bare) = (labrt::sync::Mutex::new(0u64), parking_lot::Mutex::new(0u64));
    row(
        "lock and unlock, real threads",
        "ns",
        || nanoseconds(TIMES, || (0..TIMES).for_each(|_| *black_box(&facade).lock() += 1)),
        &mut [("parking_lot", &mut || {
            Ok(nanoseconds(TIMES, || (0..TIMES).for_each(|_| *black_box(&bare).lock() += 1)))
        })],
    );
    let (facade, bare) = (labrt::channel::unbounded(), crossbeam_channel::unbounded());
    let ours = |number| {
        facade.0.send(black_box(number)).unwrap();
        black_box(facade.1.recv().unwrap());
    };
    let theirs = |number| {
        bare.0.send(black_box(number)).unwrap();
        black_box(bare.1.recv().unwrap());
    };
    row(
        "send and receive, real threads",
        "ns",
        || nanoseconds(TIMES, || (0..TIMES).for_each(ours)),
        &mut [("crossbeam-channel", &mut || {
            Ok(nanoseconds(TIMES, || (0..TIMES).for_each(theirs)))
        })],
    );
}

/// Two threads that yield to each other, and threads that are started one after another. Every
/// library has the same functions, in a module `thread`.
#[cfg(feature = "simulators")]
macro_rules! works {
    ($library:ident) => {
        (
            || {
                let other = $library::thread::spawn(|| {
                    (0..YIELDS / 2).for_each(|_| $library::thread::yield_now());
                });
                (0..YIELDS / 2).for_each(|_| $library::thread::yield_now());
                other.join().unwrap();
            },
            || (0..SPAWNED).for_each(|_| $library::thread::spawn(|| ()).join().unwrap()),
        )
    };
}

#[cfg(feature = "simulators")]
const YIELDS: u32 = 20_000;

#[cfg(feature = "simulators")]
const SPAWNED: u32 = 1000;

#[cfg(feature = "simulators")]
const RUNS: u32 = 300;

/// Runs one order of the threads in each library. Where the library lets us choose, the other
/// thread goes on after each yield.
#[cfg(feature = "simulators")]
fn in_simulators() {
    use shuttle::scheduler::RoundRobinScheduler;

    fn in_shuttle(work: impl Fn() + Send + Sync + 'static) {
        let mut config = shuttle::Config::new();
        config.max_steps = shuttle::MaxSteps::None;
        shuttle::Runner::new(RoundRobinScheduler::new(1), config).run(work);
    }
    fn in_loom(work: impl Fn() + Send + Sync + 'static) {
        let mut model = loom::model::Builder::new();
        model.max_branches = 10 * YIELDS as usize;
        model.max_permutations = Some(1);
        model.check(work);
    }
    let always = Policy::Random { preemption: 1.0 };
    let (ours, shuttles, looms) = (works!(labrt), works!(shuttle), works!(loom));
    row(
        "one simulated thread yields to another",
        "ns",
        || nanoseconds(YIELDS, || in_labrt(always, ours.0)),
        &mut [
            ("Shuttle", &mut || Ok(nanoseconds(YIELDS, || in_shuttle(shuttles.0)))),
            ("loom", &mut || Ok(nanoseconds(YIELDS, || in_loom(looms.0)))),
        ],
    );
    row(
        "start and join a simulated thread",
        "ns",
        || nanoseconds(SPAWNED, || in_labrt(always, ours.1)),
        &mut [
            ("Shuttle", &mut || Ok(nanoseconds(SPAWNED, || in_shuttle(shuttles.1)))),
            ("loom", &mut || Err("at most 4 threads".into())),
        ],
    );
    row(
        "one simulated run of an empty program",
        "ns",
        || nanoseconds(RUNS, || (0..RUNS).for_each(|_| in_labrt(always, || ()))),
        &mut [
            ("Shuttle", &mut || {
                Ok(nanoseconds(RUNS, || (0..RUNS).for_each(|_| in_shuttle(|| ()))))
            }),
            ("loom", &mut || Ok(nanoseconds(RUNS, || (0..RUNS).for_each(|_| in_loom(|| ()))))),
        ],
    );
}

fn in_labrt(policy: Policy, body: impl FnOnce() + Send + 'static) {
    let time_limit = Duration::from_secs(100_000);
    let options = Options { name: "bench".into(), seed: 1, time_limit };
    let schedule =
        Schedule { backend: Backend::Coroutines, policy: Some(policy), ..Schedule::default() };
    simulate(options, schedule, body).result.expect("the simulation failed");
}

/// Returns how many megabytes 20,000 blocked threads take, if the system tells.
fn blocked_threads() -> Option<f64> {
    let (sender, receiver) = std::sync::mpsc::channel();
    in_labrt(Policy::Random { preemption: 0.0 }, move || {
        let before = resident();
        for _ in 0..20_000 {
            labrt::thread::spawn(labrt::thread::park);
        }
        labrt::thread::sleep(Duration::from_millis(1));
        sender.send(resident().zip(before).map(|(now, before)| now - before)).unwrap();
    });
    receiver.recv().unwrap()
}

/// The memory in use, in megabytes, if the system reports it as Linux does.
fn resident() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kilobytes: f64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kilobytes * 1024.0 / 1e6)
}
