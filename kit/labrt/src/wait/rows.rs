//! A table of threads as values, and its text.

use std::fmt;
use std::time::Duration;

/// Shorter names are padded to this width, so that the descriptions line up.
const NAME_WIDTH: usize = 18;

/// What the threads of a world are doing.
#[doc(hidden)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ThreadTable {
    pub rows: Vec<ThreadRow>,
    /// The lines below the rows, such as `and 3 more`.
    pub remarks: Vec<String>,
}

impl ThreadTable {
    /// Whether the table has no line.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.remarks.is_empty()
    }
}

/// One thread, or several that do the same thing.
#[doc(hidden)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ThreadRow {
    /// Such as `S1/ticker`, or `S0 to S6/replicator (x42)`.
    pub name: String,
    /// The name without its number, for a single thread with a name such as `S2/submits-9`.
    pub family: Option<String>,
    /// What the threads are doing, and where.
    pub doing: String,
    /// How long they have been waiting, such as `2.300 s`.
    pub waited: Option<String>,
    /// The line at which they wait.
    pub place: Option<String>,
    /// More lines about these threads, such as their locks that others wait for.
    pub details: Vec<String>,
    /// Whether this is the world's first thread.
    pub is_test: bool,
    /// Whether these are threads of the test, in a call of the code under test.
    pub is_call: bool,
    /// The names of the servers that these threads work for.
    pub servers: Vec<String>,
    /// Whether the threads wait for work without a deadline, and no other thread waits for them.
    pub is_resting: bool,
    /// The type of the messages, if the threads receive from a channel.
    pub received_type: Option<&'static str>,
    /// The longest wait of a call, or a long one without a deadline: its thread and its length.
    pub long_wait: Option<(u64, Duration)>,
    /// The lines at which the threads have taken locks that others wait for.
    pub held_locks: Vec<String>,
    pub waits_for_lock: bool,
    /// Whether one of the threads waits for itself, perhaps through others.
    pub is_in_cycle: bool,
}

impl fmt::Display for ThreadTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for ThreadRow { name, doing, waited, details, .. } in &self.rows {
            let waited = waited.as_ref().map(|time| format!(", for {time}")).unwrap_or_default();
            writeln!(f, "  {name:<NAME_WIDTH$} {doing}{waited}")?;
            details.iter().try_for_each(|detail| writeln!(f, "    {detail}"))?;
        }
        self.remarks.iter().try_for_each(|remark| writeln!(f, "  {remark}"))
    }
}
