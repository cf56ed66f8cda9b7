use super::*;

const MS: Duration = Duration::from_millis(1);

/// Measures wake-ups that are late by `lates`, in milliseconds. `cores` gives the CPU usage at a
/// time.
fn measured(lates: &[u32], cores: impl Fn(Duration) -> Reading) -> WakeupDelays {
    let began = Instant::now();
    let mut measured = WakeUpStatistics::default();
    measured.end_period(began, cores(Duration::ZERO));
    let mut now = began;
    for late in lates {
        now += SLEEP_INTERVAL + MS * *late;
        measured.record_wake_up(now, || cores(now - began));
    }
    measured.end_period(now, cores(now - began));
    measured.lateness()
}

#[test]
fn late_wakeups_are_counted_and_the_worst_is_kept() {
    let lateness = measured(&[0, 21, 3, 700, 20, 21], |_| Reading::default());
    let expected = WakeupDelays { worst_seconds: 0.7, late_wakeups: 3, ..WakeupDelays::default() };
    assert_eq!(WakeupDelays { delay_share: None, ..lateness }, expected);
    assert!(lateness.delay_share.is_some_and(|share| share > 0.5), "{lateness:?}");
    assert!(
        !measured(&[20; 1000], |_| Reading::default()).may_affect_test(),
        "20 ms are not yet late"
    );
}

#[test]
fn only_seconds_with_late_wakeups_are_judged() {
    // Others use the core for the first two seconds, and this process afterwards.
    let cores = |time: Duration| {
        let ticks = time.as_millis() as u64;
        let usage = CpuUsage { total: ticks, busy: ticks, own: ticks.saturating_sub(2000) };
        Reading { cores: Some(usage), own: None }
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
    let late_wakeups = vec![(Instant::now(), MS * 30); 100];
    let mut measured = WakeUpStatistics { late_wakeups, ..WakeUpStatistics::default() };
    measured.late_periods = CpuUsage { total: 100, busy: 100, own: 0 };
    assert!(measured.lateness().is_machine_busy());
    *watch.statistics.lock() = measured;
    let context = RunContext::default();
    context.mark_proved_wrong();
    assert_eq!(watch.lateness(&context, None), None);
}

#[test]
fn the_tests_own_time_tells_a_slow_machine_from_a_solution_that_spins() {
    let one_pause = [0, 12_000, 0].as_slice();
    let quota = [80; 30].as_slice();
    for lates in [one_pause, quota] {
        let waits = measured(lates, |time| Reading { cores: None, own: Some(time / 10) });
        assert!(waits.is_machine_busy(), "{waits}");
        let spins = measured(lates, |time| Reading { cores: None, own: Some(time) });
        assert!(spins.may_affect_test() && !spins.is_machine_busy(), "{spins}");
    }
}

#[test]
fn a_pause_counts_before_the_watching_thread_has_woken() {
    let watch = LatenessMonitor::default();
    watch.statistics.lock().last_wake_up = Instant::now().checked_sub(MS * 2020);
    let lateness = watch.lateness(&RunContext::default(), None).expect("a wake-up is overdue");
    assert!(lateness.worst_seconds >= 2.0, "{lateness}");
}

#[test]
fn only_the_delays_during_a_wait_count_against_its_limit() {
    let mut measured = WakeUpStatistics::default();
    let mut now = Instant::now();
    for late in [[0, 900].as_slice(), &[0; 500], &[100, 10, 300]].concat() {
        now += SLEEP_INTERVAL + MS * late;
        measured.record_wake_up(now, Reading::default);
    }
    assert_eq!(measured.during_last(MS * 10_000), MissedLimit { seconds: 10.0, late_seconds: 0.4 });
    assert_eq!(measured.during_last(MS * 20_000).late_seconds, 1.3);
}
