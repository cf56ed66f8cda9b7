use super::*;

const MS: Duration = Duration::from_millis(1);

/// Measures wake-ups that are late by `lates`, in milliseconds. `cores` gives the CPU usage at a
/// time.
fn measured(lates: &[u32], cores: impl Fn(Duration) -> Option<CpuUsage>) -> WakeupDelays {
    let began = Instant::now();
    let mut measured = WakeUpStatistics::default();
    measured.end_period(began, cores(Duration::ZERO));
    let mut now = began;
    for late in lates {
        let due = now + SLEEP_INTERVAL;
        now = due + MS * *late;
        measured.record_wake_up(now, due, || cores(now - began));
    }
    measured.end_period(now, cores(now - began));
    measured.lateness()
}

#[test]
fn late_wakeups_are_counted_and_the_worst_is_kept() {
    let lateness = measured(&[0, 21, 3, 700, 20, 21], |_| None);
    let expected = WakeupDelays { worst_seconds: 0.7, late_wakeups: 3, others_share: None };
    assert_eq!(lateness, expected);
    assert!(!measured(&[20; 1000], |_| None).may_affect_test(), "20 ms are not yet late");
}

#[test]
fn only_seconds_with_late_wakeups_are_judged() {
    // Others use the core for the first two seconds, and this process afterwards.
    let cores = |time: Duration| {
        let ticks = time.as_millis() as u64;
        Some(CpuUsage { total: ticks, busy: ticks, own: ticks.saturating_sub(2000) })
    };
    let late_first: Vec<u32> = (0..900).map(|wakeup| if wakeup < 30 { 30 } else { 0 }).collect();
    let share = measured(&late_first, cores).others_share.unwrap();
    assert!(share > 0.9, "{share}");
    let late_last: Vec<u32> = late_first.into_iter().rev().collect();
    let share = measured(&late_last, cores).others_share.unwrap();
    assert!(share < 0.1, "{share}");
}

#[test]
fn lateness_is_no_excuse_for_what_is_proved_wrong() {
    let watch = LatenessMonitor::default();
    let mut measured = WakeUpStatistics { late_wakeups: 100, ..WakeUpStatistics::default() };
    measured.late_periods = CpuUsage { total: 100, busy: 100, own: 0 };
    assert!(measured.lateness().is_machine_busy());
    *watch.statistics.lock() = measured;
    let context = RunContext::default();
    context.mark_proved_wrong();
    assert_eq!(watch.lateness(&context), None);
}
