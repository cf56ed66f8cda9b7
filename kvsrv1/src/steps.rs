//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvsrv1 part_2a::step_1` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use crate::message::{Get, GetAnswer, Put, PutAnswer};
use crate::{KvClerk, Lock, PutError, Store};

/// A clerk without a network. If `is_unsure`, it answers each put that is done with `Maybe`.
#[derive(Default)]
struct LocalClerk {
    store: Store,
    is_unsure: bool,
    requests: usize,
}

impl KvClerk for LocalClerk {
    fn get(&mut self, key: &str) -> GetAnswer {
        self.requests += 1;
        assert!(self.requests < 30, "the lock keeps waiting, but no other handle holds it");
        self.store.get(&Get { key: key.to_owned() })
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutAnswer {
        self.store.put(Put { key: key.to_owned(), value: value.to_owned(), version })?;
        if self.is_unsure { Err(PutError::Maybe) } else { Ok(()) }
    }
}

mod part_2a {
    use super::*;

    #[test]
    fn step_1_a_put_needs_the_version_of_its_key() {
        let mut store = LocalClerk::default();
        assert_eq!(store.put("k", "early", 1), Err(PutError::NoKey));
        assert_eq!(store.get("k"), None);
        assert_eq!([store.put("k", "a", 0), store.put("k", "b", 1)], [Ok(()); 2]);
        for version in [0, 1, 3] {
            assert_eq!(store.put("k", "c", version), Err(PutError::Version));
        }
        assert_eq!(store.get("k"), Some(("b".to_owned(), 2)));
    }

    #[test]
    fn step_2_only_a_wrong_version_after_doubt_becomes_maybe() {
        assert_eq!(PutError::Version.for_caller(false), PutError::Version);
        assert_eq!(PutError::Version.for_caller(true), PutError::Maybe);
        assert_eq!(PutError::NoKey.for_caller(true), PutError::NoKey);
    }
}

mod part_2b {
    use super::*;

    #[test]
    fn step_1_a_lock_is_acquired_even_if_its_put_says_maybe() {
        for is_unsure in [false, true] {
            let mut clerk = LocalClerk { is_unsure, ..LocalClerk::default() };
            Lock::new("a").acquire(&mut clerk);
            assert!(clerk.get("a").is_some(), "the lock's name must be its key");
        }
    }

    #[test]
    fn step_2_a_released_lock_can_be_acquired_by_another_handle() {
        for is_unsure in [false, true] {
            let mut clerk = LocalClerk { is_unsure, ..LocalClerk::default() };
            for mut lock in [Lock::new("a"), Lock::new("a")] {
                lock.acquire(&mut clerk);
                lock.release(&mut clerk);
            }
        }
    }
}
