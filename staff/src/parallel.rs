//! Spreads work over threads.

use std::sync::{Mutex, PoisonError};
use std::thread::{self, available_parallelism};

pub fn cores() -> usize {
    available_parallelism().map_or(1, usize::from)
}

/// Calls `work` for each item, with one thread per worker. The results are in the order of the
/// items. Each thread passes its own worker to `work`.
pub(crate) fn map_with<W: Send, T: Send, R: Send>(
    items: impl IntoIterator<Item = T>,
    workers: impl IntoIterator<Item = W>,
    work: impl Fn(&mut W, T) -> R + Sync,
) -> Vec<R> {
    let items = Vec::from_iter(items);
    let mut results: Vec<Option<R>> = items.iter().map(|_| None).collect();
    let queue = Mutex::new(items.into_iter().zip(&mut results));
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    let run = |mut worker| {
        while let Some((item, result)) = next() {
            *result = Some(work(&mut worker, item));
        }
    };
    thread::scope(|scope| workers.into_iter().for_each(|it| _ = scope.spawn(|| run(it))));
    results.into_iter().flatten().collect()
}

/// Calls `work` for each item, on this many threads. The results are in the order of the items.
pub fn map<T: Send, R: Send>(
    items: impl IntoIterator<Item = T>,
    threads: usize,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    map_with(items, 0..threads, |_, item| work(item))
}

#[test]
fn results_keep_the_order_of_the_items() {
    assert_eq!(map(0..100, 4, |it| 2 * it), Vec::from_iter((0..200).step_by(2)));
}
