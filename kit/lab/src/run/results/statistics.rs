//! The mean, the standard deviation and the maximum of many numbers, without storing the numbers.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Statistics {
    count: u64,
    mean: f64,
    /// The sum of the squared distances from the mean.
    squares: f64,
    most: f64,
}

impl Statistics {
    pub(crate) fn add(&mut self, value: f64) {
        self.add_all(Statistics { count: 1, mean: value, squares: 0.0, most: value });
    }

    pub(crate) fn add_all(&mut self, other: Statistics) {
        if other.count == 0 {
            return;
        }
        let count = self.count + other.count;
        let share = other.count as f64 / count as f64;
        let distance = other.mean - self.mean;
        self.squares += other.squares + distance * distance * share * self.count as f64;
        self.mean += distance * share;
        self.most = self.most.max(other.most);
        self.count = count;
    }

    /// Returns the mean, the standard deviation and the maximum, or `None` if there are no numbers.
    pub(crate) fn summary(&self) -> Option<(f64, f64, f64)> {
        let others = self.count.checked_sub(1)?;
        let deviation = (self.squares / others.max(1) as f64).sqrt();
        Some((self.mean, deviation, self.most))
    }
}
