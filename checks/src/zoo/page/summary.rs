//! The share of the bugs that each command finds. This helps staff choose how to grade.

use super::Row;
use crate::zoo::plan::seed_counts;
use crate::zoo::record::Suite;
use std::fmt::Write;

pub fn add(page: &mut String, lab: &str, rows: &[Row]) {
    page.push_str("\n## In short\n\n");
    page.push_str("| command | what it runs | sees |\n|---|---|---:|\n");
    let mut add = |command: &str, what: &str, share: f64| {
        let percent = (share * 100.0).round();
        let _ = writeln!(page, "| `{command}` | {what} | {percent} % |");
    };
    let seeds = seed_counts(lab)[2];
    let all = rows.len() as f64;
    let rates = rows.iter().map(|row| row.detections(Suite::Graded).rate());
    add(
        &format!("make test-{lab} MODE=sim"),
        "the course's tests once, simulated",
        rates.sum::<f64>() / all,
    );
    add(
        &format!("make test-{lab}"),
        "the course's tests once, on real threads (at most three tests per bug)",
        real_threads_share(rows),
    );
    let share = |suites: &[Suite]| {
        let sees = |row: &&Row| suites.iter().any(|it| row.detections(*it).is_named_within(seeds));
        rows.iter().filter(sees).count() as f64 / all
    };
    add(
        &format!("make sim-{lab} SEEDS={seeds}"),
        &format!("the course's tests with {seeds} seeds, simulated"),
        share(&[Suite::Graded]),
    );
    if rows.iter().any(Row::has_run_beyond) {
        add(
            &format!("make sim TEST=\"{lab} beyond-{lab}\" SEEDS={seeds}"),
            &format!("beyond the course as well, {seeds} seeds"),
            share(&[Suite::Graded, Suite::Beyond]),
        );
    }
    page.push_str(&certainty_summary(lab, rows));
}

/// Returns the share of the bugs that the tests find on real threads. Only the bugs that were run
/// on real threads count.
fn real_threads_share(rows: &[Row]) -> f64 {
    let was_run = |row: &&Row| row.record.of(Suite::RealThreads).next().is_some();
    let run = rows.iter().filter(was_run);
    let sees = |row: &&Row| !row.detections(Suite::RealThreads).named.is_empty();
    run.clone().filter(sees).count() as f64 / run.count().max(1) as f64
}

/// Says how many bugs are found on every seed, and how many on none.
fn certainty_summary(lab: &str, rows: &[Row]) -> String {
    let graded: Vec<_> = rows.iter().map(|row| row.detections(Suite::Graded)).collect();
    let surely = graded.iter().filter(|kills| kills.named.len() == kills.of as usize).count();
    let never = graded.iter().filter(|kills| kills.named.is_empty()).count();
    let seeds = seed_counts(lab)[2];
    format!(
        "\nIn simulation, the graded tests were run on {} planted trees.\nThey find {surely} of \
         the bugs on every seed that was tried, and miss {never} on {seeds} seeds or more.\n",
        rows.len()
    )
}
