//! The limits and options of a check.

/// The limits of a check, and the options of its search. All limits except the time are counts, so
/// the verdict is the same on every machine.
#[derive(Clone, Copy)]
pub struct Limits<'a> {
    /// The number of candidates to consider before the verdict is unknown. A million of them take
    /// about 5 to 30 ms.
    pub steps: u64,
    /// The number of dead ends to remember, for all keys together. The search forgets any others,
    /// which costs only time. Each takes up to 39 bytes.
    pub dead_ends: usize,
    /// The number of steps for explaining an illegal history: for a longer prefix of an order, and
    /// for a smaller witness. With 0 the verdict comes immediately, without an explanation.
    pub report_steps: u64,
    /// A function that the check calls at least every 65,536 steps. If it returns `true`, the
    /// verdict is unknown. (This crate has no clock of its own.)
    pub is_time_up: Option<&'a dyn Fn() -> bool>,
    /// Whether to remember dead ends in full, not as 128-bit hashes. This is slow, and meant for
    /// tests.
    pub is_exact: bool,
    /// Whether to prune: to skip orders that a rule excludes, and to avoid the search if every
    /// value has one writer. Without pruning the verdict is the same, but takes longer. Turn it off
    /// only in tests.
    pub prunes: bool,
}

impl Limits<'_> {
    /// Whether the check may decide without a search. It may not if dead ends are remembered in
    /// full, because tests compare the two methods.
    pub(crate) fn may_skip_search(&self) -> bool {
        self.prunes && !self.is_exact
    }

    /// The default limits: in the worst case several seconds and 350 MiB, without a time limit.
    pub const DEFAULT: Limits<'static> = Limits {
        steps: 300_000_000,
        dead_ends: 6 << 20,
        report_steps: 20_000_000,
        is_time_up: None,
        is_exact: false,
        prunes: true,
    };
}

impl Default for Limits<'_> {
    fn default() -> Self {
        Limits::DEFAULT
    }
}
