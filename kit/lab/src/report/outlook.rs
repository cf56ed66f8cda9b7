//! One bar for all stages of a finish.

use crate::cli::requests::Outlook;
use std::time::Duration;

/// Returns the position and the length of the bar, and its text. The stage has run for `elapsed`,
/// and has done this share of its runs.
pub(crate) fn progress(outlook: &Outlook, elapsed: Duration, share: f64) -> (u64, u64, String) {
    let Outlook { stage, stages, before, expected, after } = *outlook;
    // The time that the rest of the stage needs at its speed so far counts more and more.
    let by_plan = expected.saturating_sub(elapsed).max(expected.mul_f64((1.0 - share) / 2.0));
    let by_speed = elapsed.mul_f64((1.0 - share) / share.max(0.01));
    let left = by_plan.mul_f64(1.0 - share) + by_speed.mul_f64(share) + after;
    let done = before + elapsed;
    let text = format!("stage {stage} of {stages}, {} left", roughly(left));
    (done.as_millis() as u64, (done + left).as_millis() as u64, text)
}

/// `about 40 s`, or `about 3 min`.
pub(crate) fn roughly(time: Duration) -> String {
    match time.as_secs() {
        seconds @ ..85 => format!("about {} s", ((seconds + 2) / 5 * 5).max(5)),
        seconds => format!("about {} min", (seconds + 35) / 60),
    }
}

#[test]
fn the_time_left_covers_all_stages_and_follows_the_speed_of_this_one() {
    let [before, expected, after] = [20, 40, 30].map(Duration::from_secs);
    let outlook = Outlook { stage: 2, stages: 3, before, expected, after };
    let at = |seconds, share| progress(&outlook, Duration::from_secs(seconds), share);
    assert_eq!(at(0, 0.0), (20_000, 90_000, "stage 2 of 3, about 70 s left".into()));
    assert_eq!(at(20, 0.5), (40_000, 90_000, "stage 2 of 3, about 50 s left".into()));
    assert_eq!(at(300, 0.5).2, "stage 2 of 3, about 3 min left");
    assert_eq!(at(300, 1.0).2, "stage 2 of 3, about 30 s left");
}
