//! Simulated worlds for tests: a body, a seed, and every kind of schedule.

use labrt::sim::{Backend, LateKind, LatenessSettings, Policy, Schedule, Simulated, simulate};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{Failure, FailureKind, Options, run, threads_report};

/// One of each kind: preempting never, rarely, often or always, PCT with three depths, POS, and
/// SURW with all objects of interest and with some.
pub const POLICIES: [Policy; 10] = [
    Policy::Random { preemption: 0.0 },
    Policy::Random { preemption: 0.02 },
    Policy::Random { preemption: 0.3 },
    Policy::Random { preemption: 1.0 },
    Policy::Pct { depth: 1 },
    Policy::Pct { depth: 2 },
    Policy::Pct { depth: 3 },
    Policy::Pos,
    Policy::Surw { one_in: 1 },
    Policy::Surw { one_in: 4 },
];

pub const LIMIT: Duration = Duration::from_secs(120);

/// Runs a world with this seed. PCT spreads its changes over about as many points as a test's world
/// has.
pub fn scheduled<T: Send + 'static>(
    seed: u64,
    schedule: Schedule,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    let options = Options { name: "a_test".into(), seed, time_limit: LIMIT };
    simulate(options, Schedule { expected_points: 200, ..schedule }, body)
}

/// Runs a world with this seed, which chooses the policy if none is given.
pub fn world<T: Send + 'static>(
    seed: u64,
    backend: Backend,
    policy: Option<Policy>,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    scheduled(seed, Schedule { backend, policy, ..Schedule::default() }, body)
}

/// Runs a world with this seed, in which servers' threads are late according to `lateness`.
pub fn late_world<T: Send + 'static>(
    seed: u64,
    backend: Backend,
    lateness: LatenessSettings,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    scheduled(seed, Schedule { backend, lateness: Some(lateness), ..Schedule::default() }, body)
}

/// Runs a world on coroutines, where every thread can be ended, and checks that none is left.
pub fn clean<T: Send + 'static>(
    seed: u64,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    let ended = world(seed, Backend::Coroutines, None, body);
    assert!(ended.leaked.is_empty(), "seed {seed} leaks {:?}", ended.leaked);
    ended
}

/// Runs a world that must fail with this kind of failure, and returns the failure.
pub fn failure<T: Send + 'static>(
    kind: FailureKind,
    backend: Backend,
    body: impl FnOnce() -> T + Send + 'static,
) -> Failure {
    let ended = world(7, backend, Some(Policy::Random { preemption: 0.3 }), body);
    assert!(ended.leaked.is_empty(), "leaks {:?}", ended.leaked);
    let Err(failure) = ended.result else { panic!("the world must fail: {kind:?}") };
    assert_eq!(failure.kind, kind, "{failure}");
    failure
}

/// Like [`failure`], but runs the world on the OS and on both back ends, and it must fail soon.
pub fn failures(kind: FailureKind, body: impl FnOnce() + Copy + Send + 'static) -> [Failure; 3] {
    let options = Options { name: "a_test".into(), seed: 7, time_limit: LIMIT };
    let on_the_os = run(options, body).expect_err("the world must fail");
    assert_eq!(on_the_os.kind, kind, "{on_the_os}");
    let [coroutines, threads] = BACKENDS.map(|backend| failure(kind, backend, body));
    let failures = [on_the_os, coroutines, threads];
    for failure in &failures {
        assert!(failure.elapsed < Duration::from_secs(10), "it must fail at once: {failure}");
    }
    failures
}

/// A report lists a thread as stuck once it has waited for half a second.
pub const STUCK_AFTER: Duration = Duration::from_millis(600);

/// Waits until the report of the current world's threads contains `text`.
pub fn await_report(text: &str) {
    while !threads_report().contains(text) {
        thread::sleep(Duration::from_millis(1));
    }
}

pub const LATE_KINDS: [LateKind; 5] =
    [LateKind::Spawned, LateKind::Woken, LateKind::Relock, LateKind::Points, LateKind::Mixed];

pub const BACKENDS: [Backend; 2] = [Backend::Coroutines, Backend::Threads];
