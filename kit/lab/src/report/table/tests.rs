//! Tests failure rates with their confidence intervals, and the format of numbers.

use super::{failure_rate_text, percent, with_thousands_separators};

#[test]
fn without_a_failure_the_rate_has_a_limit() {
    assert_eq!(failure_rate_text(0, 1000), "below 0.30 %");
    assert_eq!(failure_rate_text(0, 10_000), "below 0.030 %");
    assert_eq!(failure_rate_text(0, 1), "below 95 %");
    assert_eq!(failure_rate_text(0, 0), "-");
}

#[test]
fn with_failures_it_has_an_interval() {
    // scipy.stats.binomtest(2, 612).proportion_ci(method="wilson") returns the same interval.
    assert_eq!(failure_rate_text(2, 612), "0.33 % (0.090 to 1.2)");
    assert_eq!(failure_rate_text(50, 100), "50 % (40 to 60)");
    assert_eq!(failure_rate_text(3, 3), "100 % (44 to 100)");
}

#[test]
fn numbers_are_short() {
    assert_eq!(
        [0, 999, 1000, 1_234_567].map(with_thousands_separators),
        ["0", "999", "1,000", "1,234,567"]
    );
    assert_eq!([0.0, 0.5, 0.061, 0.000_012].map(percent), ["0", "50", "6.1", "0.0012"]);
}
