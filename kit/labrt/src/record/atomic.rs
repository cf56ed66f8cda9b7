//! Atomics for the kit itself. They are not scheduling points of a simulation. A record has the
//! result of each read, so a change that returns nothing needs no entry.

use std::sync::atomic::{self, Ordering::SeqCst};

use super::value;

/// A number that threads share.
#[derive(Debug, Default)]
pub struct Number(atomic::AtomicU64);

/// A truth value that threads share.
#[derive(Debug, Default)]
pub struct Flag(Number);

impl Number {
    /// Creates a number.
    #[must_use]
    pub const fn new(number: u64) -> Number {
        Number(atomic::AtomicU64::new(number))
    }

    /// Reads the number.
    #[must_use]
    #[inline]
    #[track_caller]
    pub fn get(&self) -> u64 {
        value(|| self.0.load(SeqCst))
    }

    /// Changes the number.
    #[inline]
    pub fn set(&self, number: u64) {
        self.0.store(number, SeqCst);
    }

    /// Raises the number.
    #[inline]
    pub fn add(&self, more: u64) {
        self.0.fetch_add(more, SeqCst);
    }

    /// Raises the number by one, and returns its previous value.
    #[must_use]
    #[inline]
    #[track_caller]
    pub fn next(&self) -> u64 {
        let before = self.0.fetch_add(1, SeqCst);
        value(|| before)
    }

    /// Changes the number, unless `change` returns `None`. Returns its previous value.
    #[inline]
    #[track_caller]
    pub fn update(&self, mut change: impl FnMut(u64) -> Option<u64>) -> u64 {
        let mut before = self.0.load(SeqCst);
        while let Some(new) = change(before)
            && let Err(other) = self.0.compare_exchange(before, new, SeqCst, SeqCst)
        {
            before = other;
        }
        value(|| before)
    }
}

impl Flag {
    /// Reads the flag.
    #[must_use]
    #[inline]
    #[track_caller]
    pub fn get(&self) -> bool {
        self.0.get() != 0
    }

    /// Changes the flag.
    #[inline]
    pub fn set(&self, is_set: bool) {
        self.0.set(is_set.into());
    }

    /// Changes the flag, and returns its previous value.
    #[must_use]
    #[inline]
    #[track_caller]
    pub fn swap(&self, is_set: bool) -> bool {
        let before = self.0.0.swap(is_set.into(), SeqCst);
        value(|| before) != 0
    }
}
