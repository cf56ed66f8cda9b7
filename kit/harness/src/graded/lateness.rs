//! Measures how late the machine wakes threads while a test runs on real threads: a correct
//! solution may fail if other programs keep the machine too busy.
//!
//! A thread of the harness, which computes nothing, repeatedly sleeps for 20 ms. If it wakes late,
//! a student's threads wake late, too. A scheduler may favor such a thread over one that yields, as
//! locks and channels do before they block. So the thread also yields after some of its sleeps.
//!
//! Late threads alone do not mean that the machine is to blame, because a solution that spins keeps
//! its own threads waiting. So for each second with a late wake-up, the harness checks which
//! processes used the cores: this process or others.

use crate::run_context::RunContext;
use course::{LATE_WAKEUP_DELAY, MissedLimit, Result, WakeupDelays};
use labos::usage::{self, CpuUsage};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use std::sync::Arc;

/// How long the watching thread sleeps. Waking it 50 times a second costs 0.05 % of a core.
const SLEEP_INTERVAL: Duration = Duration::from_millis(20);

/// The thread yields ten times per second, about as often as an idle server sends a message.
const SLEEPS_PER_YIELD: u64 = 5;

/// How often the CPU usage is read. The system counts it in hundredths of a second.
const CPU_SAMPLE_PERIOD: Duration = Duration::from_secs(1);

#[derive(Clone, Default)]
pub(super) struct LatenessMonitor {
    statistics: Arc<Mutex<WakeUpStatistics>>,
    /// Whether the servers run in child processes, whose load is then the test's own.
    has_children: bool,
}

#[derive(Default)]
struct WakeUpStatistics {
    worst: Duration,
    /// Each late wake-up, with its delay. There are at most 25 per second.
    late_wakeups: Vec<(Instant, Duration)>,
    /// When the current period began, and the CPU usage up to then. `None` before the first period.
    period: Option<(Instant, Reading)>,
    late_in_period: bool,
    /// The CPU usage during the periods with late wake-ups.
    late_periods: CpuUsage,
    /// The length of those periods, and this process's CPU time in them, per core.
    late_time: Duration,
    own_time: Option<Duration>,
    last_wake_up: Option<Instant>,
}

/// What the system reports about the use of its cores so far.
#[derive(Clone, Copy, Default)]
struct Reading {
    cores: Option<CpuUsage>,
    /// The CPU time of this process, divided by the number of cores.
    own: Option<Duration>,
}

impl Reading {
    fn now(has_children: bool) -> Reading {
        if has_children {
            return Reading { cores: CpuUsage::with_children(), own: None };
        }
        let own = usage::cpu_time().and_then(|time| time.checked_div(usage::cores()?));
        Reading { cores: CpuUsage::now(), own }
    }
}

impl LatenessMonitor {
    pub(super) fn start(has_children: bool) -> Result<LatenessMonitor> {
        let watch = LatenessMonitor { has_children, ..LatenessMonitor::default() };
        let read = move || Reading::now(has_children);
        watch.statistics.lock().end_period(Instant::now(), read());
        let measured = watch.statistics.clone();
        let measure = move || {
            for number in 0_u64.. {
                thread::sleep(SLEEP_INTERVAL);
                if number.is_multiple_of(SLEEPS_PER_YIELD) {
                    thread::yield_now();
                }
                measured.lock().record_wake_up(Instant::now(), read);
            }
        };
        let started = thread::Builder::new().name("lateness").spawn(measure);
        started
            .map(|_| watch)
            .map_err(|error| format!("cannot measure how late threads wake: {error}").into())
    }

    /// The lateness so far, if it matters and may explain a failure. `check` has failed the world.
    pub(super) fn lateness(
        &self,
        context: &RunContext,
        check: Option<usize>,
    ) -> Option<WakeupDelays> {
        if context.is_proved_wrong() {
            return None;
        }
        let mut measured = self.statistics.lock();
        // After a pause, the test may fail before the watching thread has woken.
        let read = || Reading::now(self.has_children);
        measured.record_wake_up(Instant::now(), read);
        measured.end_period(Instant::now(), read());
        let missed_limit = context.missed_limit(check).map(|limit| measured.during_last(limit));
        Some(WakeupDelays { missed_limit, ..measured.lateness() })
            .filter(WakeupDelays::may_affect_test)
    }
}

impl WakeUpStatistics {
    fn record_wake_up(&mut self, now: Instant, read: impl Fn() -> Reading) {
        let due = self.last_wake_up.replace(now).unwrap_or(now) + SLEEP_INTERVAL;
        let late = now.saturating_duration_since(due);
        self.worst = self.worst.max(late);
        if late > LATE_WAKEUP_DELAY {
            self.late_wakeups.push((now, late));
            self.late_in_period = true;
        }
        match self.period {
            Some((began, _)) if now.duration_since(began) < CPU_SAMPLE_PERIOD => {}
            _ => self.end_period(now, read()),
        }
    }

    fn end_period(&mut self, now: Instant, after: Reading) {
        if let Some((began, before)) = self.period.filter(|_| self.late_in_period) {
            if let Some((before, after)) = before.cores.zip(after.cores) {
                self.late_periods.add(&before, &after);
            }
            self.late_time += now.duration_since(began);
            if let Some((before, after)) = before.own.zip(after.own) {
                *self.own_time.get_or_insert_default() += after.saturating_sub(before);
            }
        }
        self.late_in_period = false;
        self.period = Some((now, after));
        self.last_wake_up.get_or_insert(now);
    }

    /// Adds up the delays during a wait that has just reached its limit.
    fn during_last(&self, limit: Duration) -> MissedLimit {
        let ended = self.last_wake_up.unwrap_or_else(Instant::now);
        let recent = self.late_wakeups.iter().filter(|(at, _)| ended.duration_since(*at) <= limit);
        let late: Duration = recent.map(|(_, delay)| *delay).sum();
        MissedLimit { seconds: limit.as_secs_f64(), late_seconds: late.as_secs_f64() }
    }

    fn lateness(&self) -> WakeupDelays {
        let share = |time: Duration| {
            (!self.late_time.is_zero()).then(|| time.div_duration_f64(self.late_time))
        };
        WakeupDelays {
            worst_seconds: self.worst.as_secs_f64(),
            late_wakeups: self.late_wakeups.len() as u64,
            others_share: self.late_periods.others_share(),
            own_share: self.own_time.and_then(share).or(self.late_periods.own_share()),
            delay_share: share(self.late_wakeups.iter().map(|(_, delay)| *delay).sum()),
            missed_limit: None,
        }
    }
}

#[cfg(test)]
mod tests;
