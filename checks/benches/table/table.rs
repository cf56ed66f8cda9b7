//! The table: what is measured, the kit's figure, and those of the others.

use course::Result;
use std::time::{Duration, Instant};

/// How often each tool in a row is measured, unless that takes longer than `LONGEST`.
const TURNS: usize = 15;
const LONGEST: Duration = Duration::from_secs(10);

/// Another tool that does the same work: its name, and what returns its figure, or the reason
/// why there is none.
pub type Other<'a> = (&'a str, &'a mut dyn FnMut() -> Result<f64>);

pub fn head() {
    println!("{:<52} {:>16}   others", "", "raftlab");
}

/// Measures the tools in turn, and prints the row.
pub fn row(what: &str, unit: &str, mut ours: impl FnMut() -> f64, others: &mut [Other<'_>]) {
    let mut own = Vec::new();
    let mut theirs = vec![Ok(Vec::new()); others.len()];
    let begun = Instant::now();
    while own.is_empty() || own.len() < TURNS && begun.elapsed() < LONGEST {
        own.push(ours());
        for ((_, measure), figures) in others.iter_mut().zip(&mut theirs) {
            if let Ok(known) = figures {
                match measure() {
                    Ok(figure) => known.push(figure),
                    Err(reason) => *figures = Err(reason),
                }
            }
        }
    }
    let theirs = others.iter().zip(theirs).map(|((name, _), figures)| match figures {
        Ok(figures) => format!("{name} {}", median(figures)),
        Err(reason) => format!("{name}: {reason}"),
    });
    let theirs = theirs.collect::<Vec<_>>().join(", ");
    println!("{what:<52} {:>10} {unit:<5}   {theirs}", median(own));
}

/// Returns the median, with about three digits.
fn median(mut figures: Vec<f64>) -> String {
    figures.sort_by(f64::total_cmp);
    let median = figures[figures.len() / 2];
    let digits = if median < 10.0 { 2 } else { usize::from(median < 100.0) };
    format!("{median:.digits$}")
}

/// Returns how many nanoseconds each of so many operations takes.
pub fn nanoseconds(operations: u32, work: impl FnOnce()) -> f64 {
    let start = Instant::now();
    work();
    start.elapsed().as_secs_f64() * 1e9 / f64::from(operations)
}
