//! The steps of docs/2b-lock.md.

use std::time::{Duration, Instant};

use labrpc::step_test::Case;

use super::*;
use crate::Lock;

/// The name of the lock.
const NAME: &str = "a";

/// The identity of another client's handle.
const RIVAL: &str = "rival";

/// How long the rival holds the lock.
const HOLDING_TIME: Duration = Duration::from_millis(300);

const TWO_HOLDERS: &str = "Two clients can work under the same lock at once.";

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

    /// Describes the answers to this clerk's puts, in a sentence.
    fn answers(&self) -> &'static str {
        if self.is_unsure { "Each put returns `Maybe`, done or not." } else { "No call is lost." }
    }

    /// Fails if the lock's key has this value after `acquire`.
    #[track_caller]
    fn expect_holder_other_than(&self, wrong: &str, case: &Case) {
        case.require(
            self.holder() != wrong,
            format!("`acquire` returns while the key {NAME:?} contains {wrong:?}"),
            "it returns when that key contains the handle's identity",
        );
    }

    fn set_holder(&mut self, holder: &str) {
        let version = get(&self.store, NAME).unwrap_or_default().1;
        let case = Case::new(
            format!(
                "A rival reads version {version} of the lock's key from your `Store`, and puts \
                 with that version."
            ),
            "Clients cannot acquire or release the lock.",
        );
        case.expect("the answer", put(&mut self.store, NAME, holder, version), Ok(()));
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
            let yours = "the handle has sent over 1000 requests";
            let case = Case::new(
                format!("A rival holds the lock for {HOLDING_TIME:?}."),
                "Waiting clients flood the server.",
            );
            case.require(self.rival_leaves_at.is_none(), yours, "it pauses between two looks");
            let holder = self.holder();
            let answers = self.answers();
            let case = Case::new(
                format!("No rival holds the lock, and its key contains {holder:?}. {answers}"),
                "The client hangs, although nobody else is using the lock.",
            );
            case.fail(yours, "`acquire` and `release` return");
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
        let case = Case::new(format!("A rival holds the lock. {}", self.answers()), TWO_HOLDERS);
        let yours = format!("the handle writes {value:?} to the key {key:?}");
        case.require(!has_overwritten, yours, "it writes nothing while the rival holds the lock");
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
            let situation = format!("A handle acquires a free lock. {}", clerk.answers());
            clerk.expect_holder_other_than("", &Case::new(situation, TWO_HOLDERS));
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
        let case = Case::new(
            "Two handles each acquire a free lock with the same name.",
            "A handle can mistake another's identity for its own, and then both hold the lock.",
        )
        .shown_by("lesson-lock-identity", "2B");
        let yours = format!("both write {:?}", holders[0]);
        case.require(holders[0] != holders[1], yours, "each writes its own identity");
    });
}

#[test]
fn step_1_a_handle_waits_until_the_key_is_empty() {
    simulate(|| {
        let mut clerk = LocalClerk::default();
        clerk.let_rival_acquire();
        Lock::new(NAME).acquire(&mut clerk);
        let case = Case::new(
            format!(
                "A handle calls `acquire` while a rival holds the lock. The rival releases it \
                 after {HOLDING_TIME:?}."
            ),
            TWO_HOLDERS,
        );
        clerk.expect_holder_other_than(RIVAL, &case);
        clerk.expect_holder_other_than("", &case);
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
            let case = Case::new(
                format!(
                    "A handle finds the lock free, but a rival takes it first. The handle's put \
                     returns `{answer:?}`."
                ),
                TWO_HOLDERS,
            )
            .shown_by("lesson-lock-maybe", "2B");
            clerk.expect_holder_other_than(RIVAL, &case);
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
                let case = Case::new(
                    format!("A handle acquires the lock and releases it. {}", clerk.answers()),
                    "The lock still looks taken, so other clients wait forever.",
                );
                case.expect("the key's value", clerk.holder(), "");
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
        let case = Case::new(
            "The put of a `release` is done, but returns `Maybe`. A rival takes the lock at once, \
             and holds it for a while.",
            "A client that has released the lock hangs for as long as others use it.",
        );
        case.expect("the holder when `release` returns", clerk.holder(), RIVAL);
    });
}
