//! The report of a violation: the reason, and a table of the operations that prove it.

use crate::partition::Partition;
use crate::shrink::Witness;
use crate::timeline::NEVER;
use std::fmt::Write;

/// Returns the report. Its lines are about as wide as a terminal.
pub(crate) fn format_report<P: Partition>(
    partition: &P,
    witness: &Witness,
    stuck: usize,
    reason: &str,
) -> String {
    let mut report = String::from("not linearizable");
    let key = partition.key();
    if !key.is_empty() {
        let _ = write!(report, ": key {key:?}");
    }
    let plural = if partition.len() == 1 { "" } else { "s" };
    let _ = writeln!(report, ", {} operation{plural}", partition.len());
    let _ = writeln!(report, "  {} {reason}", client_and_times(partition, stuck));
    let others = match (partition.len() - witness.operations.len(), witness.until) {
        _ if witness.operations.len() == 1 => {
            String::from("No order of the other operations explains this one:")
        }
        (0, _) => String::from("These cannot be ordered:"),
        (_, NEVER) => {
            String::from("These cannot be ordered, no matter when the other writes took effect:")
        }
        (_, until) => format!(
            "By {}, these could no longer be ordered, no matter when the other writes took effect:",
            partition.format_time(until)
        ),
    };
    let _ = writeln!(report, "  {others}");
    write_table(partition, &witness.operations, &mut report);
    report
}

fn client_and_times<P: Partition>(partition: &P, operation: usize) -> String {
    let times = partition.times(operation);
    let call = partition.format_time(times.call);
    if times.is_pending() {
        format!("Client {}, since {call}:", partition.client(operation))
    } else {
        let returned = partition.format_time(times.returned);
        format!("Client {}, {call} to {returned}:", partition.client(operation))
    }
}

/// The largest number of operations in the table. If there are more, the last ones are shown.
const MAX_TABLE_ROWS: usize = 40;

fn write_table<P: Partition>(partition: &P, witness: &[usize], report: &mut String) {
    let shown = &witness[witness.len().saturating_sub(MAX_TABLE_ROWS)..];
    let row = |&operation: &usize| {
        let times = partition.times(operation);
        let returned = match times.is_pending() {
            true => String::from("pending"),
            false => partition.format_time(times.returned),
        };
        let client = partition.client(operation).to_string();
        [partition.format_time(times.call), returned, client, partition.describe(operation, shown)]
    };
    let heading = ["called", "returned", "client", "operation"].map(String::from);
    let rows: Vec<_> = [heading].into_iter().chain(shown.iter().map(row)).collect();
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let [calls, returns, clients] = [0, 1, 2].map(|column| width(column).unwrap_or(0));
    for [call, returned, client, operation] in &rows {
        let _ = writeln!(
            report,
            "    {call:>calls$}  {returned:>returns$}  {client:>clients$}  {operation}"
        );
    }
    if shown.len() < witness.len() {
        let _ = writeln!(report, "    (after {} earlier)", witness.len() - shown.len());
    }
}

/// The unit of the times in a history.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Unit {
    /// Times on a clock.
    #[default]
    Time,
    /// Line numbers in a file, stored as nanoseconds.
    Line,
    /// Event numbers in a file with several events per line, stored as nanoseconds.
    Event,
}

impl Unit {
    /// Formats a moment for reports.
    pub(crate) fn format_time(self, nanoseconds: u64) -> String {
        match self {
            Unit::Time => format_milliseconds(nanoseconds),
            Unit::Line => format!("line {nanoseconds}"),
            Unit::Event => format!("event {nanoseconds}"),
        }
    }
}

/// Formats a time in milliseconds, exact to the nanosecond and without trailing zeros.
fn format_milliseconds(nanoseconds: u64) -> String {
    let text = format!("{}.{:06}", nanoseconds / 1_000_000, nanoseconds % 1_000_000);
    let short = text.trim_end_matches('0');
    let least = text.len() - 3;
    format!("{} ms", &text[..short.len().max(least)])
}
