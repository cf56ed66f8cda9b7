//! The steps of docs/2b-lock.md.

use std::time::{Duration, Instant};

use super::*;
use crate::Lock;

/// The name of the lock.
const NAME: &str = "a";

/// The identity of another client's handle.
const RIVAL: &str = "rival";

/// How long the rival holds the lock.
const HOLDING_TIME: Duration = Duration::from_millis(300);

/// A clerk without a network, and a rival that uses the same store.
#[derive(Default)]
struct LocalClerk {
    store: Store,
    /// Whether each put says `Maybe`, done or not.
    is_unsure: bool,
    /// Whether the rival takes the lock just before the next put.
    rival_comes_before: bool,
    /// Whether the rival takes the lock just after the next put.
    rival_comes_after: bool,
    /// When the rival gives the lock back, while it holds the lock.
    rival_leaves_at: Option<Instant>,
    requests: usize,
}

impl LocalClerk {
    fn holder(&self) -> String {
        get(&self.store, NAME).unwrap_or_default().0
    }

    fn set_holder(&mut self, holder: &str) {
        let version = get(&self.store, NAME).unwrap_or_default().1;
        put(&mut self.store, NAME, holder, version).expect("the key's own version must fit");
    }

    fn let_rival_acquire(&mut self) {
        self.set_holder(RIVAL);
        self.rival_leaves_at = Some(Instant::now() + HOLDING_TIME);
    }

    fn begin_request(&mut self) {
        self.requests += 1;
        if self.rival_leaves_at.take_if(|time| *time <= Instant::now()).is_some() {
            self.set_holder("");
        }
        if self.requests > 1000 {
            assert!(self.rival_leaves_at.is_none(), "pause between two looks at a held lock");
            panic!("the handle keeps waiting, although no other handle holds the lock");
        }
    }
}

impl KvClerk for LocalClerk {
    fn get(&mut self, key: &str) -> GetAnswer {
        self.begin_request();
        get(&self.store, key)
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer {
        self.begin_request();
        if std::mem::take(&mut self.rival_comes_before) {
            self.let_rival_acquire();
        }
        let answer = put(&mut self.store, key, value, version);
        let has_overwritten = answer.is_ok() && self.rival_leaves_at.is_some();
        assert!(!has_overwritten, "a put has overwritten the lock while another handle holds it");
        if std::mem::take(&mut self.rival_comes_after) {
            self.let_rival_acquire();
        }
        if self.is_unsure { Err(PutError::Maybe) } else { answer }
    }
}

#[test]
fn step_1_a_lock_is_acquired_even_if_its_put_says_maybe() {
    simulate(|| {
        for is_unsure in [false, true] {
            let mut clerk = LocalClerk { is_unsure, ..LocalClerk::default() };
            Lock::new(NAME).acquire(&mut clerk);
            assert_ne!(clerk.holder(), "", "the key with the lock's name must name its holder");
        }
    });
}

#[test]
fn step_1_each_handle_writes_its_own_identity() {
    simulate(|| {
        let holders = [Lock::new(NAME), Lock::new(NAME)].map(|mut lock| {
            let mut clerk = LocalClerk::default();
            lock.acquire(&mut clerk);
            clerk.holder()
        });
        assert_ne!(holders[0], holders[1], "after `Maybe`, two handles could not tell who has won");
    });
}

#[test]
fn step_1_a_handle_waits_until_the_key_is_empty() {
    simulate(|| {
        let mut clerk = LocalClerk::default();
        clerk.let_rival_acquire();
        Lock::new(NAME).acquire(&mut clerk);
        assert_ne!(clerk.holder(), RIVAL, "`acquire` must wait while a rival holds the lock");
        assert_ne!(clerk.holder(), "", "`acquire` must take the lock when it is free again");
    });
}

#[test]
fn step_1_a_handle_that_loses_the_race_waits() {
    simulate(|| {
        for is_unsure in [false, true] {
            let mut clerk = LocalClerk { is_unsure, ..LocalClerk::default() };
            clerk.rival_comes_before = true;
            Lock::new(NAME).acquire(&mut clerk);
            let answer = if is_unsure { PutError::Maybe } else { PutError::Version };
            assert_ne!(clerk.holder(), RIVAL, "the put said {answer:?}, and a rival has the lock");
        }
    });
}

#[test]
fn step_2_a_released_lock_can_be_acquired_by_another_handle() {
    simulate(|| {
        for is_unsure in [false, true] {
            let mut clerk = LocalClerk { is_unsure, ..LocalClerk::default() };
            for mut lock in [Lock::new(NAME), Lock::new(NAME)] {
                lock.acquire(&mut clerk);
                lock.release(&mut clerk);
                assert_eq!(clerk.holder(), "", "`release` must empty the key, to free the lock");
            }
        }
    });
}

#[test]
fn step_2_a_release_that_says_maybe_leaves_the_next_holder_alone() {
    simulate(|| {
        let mut clerk = LocalClerk { is_unsure: true, ..LocalClerk::default() };
        let mut lock = Lock::new(NAME);
        lock.acquire(&mut clerk);
        clerk.rival_comes_after = true;
        lock.release(&mut clerk);
        assert_eq!(clerk.holder(), RIVAL, "`release` must return while the next holder works");
    });
}
