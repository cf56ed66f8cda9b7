//! Stands in for the optional part on members, so that this crate accepts a Raft without it.

use labdisk::Persister;
use raft::{Raft, ServerId};
use std::collections::BTreeSet;

/// If the Raft has these functions, Rust prefers its own.
#[allow(dead_code, reason = "a complete Raft has its own functions")]
pub(crate) trait MembershipFallback {
    fn bootstrap(_: &Persister, _: BTreeSet<ServerId>) {}
    fn members(&self) -> BTreeSet<ServerId> {
        BTreeSet::new()
    }
    fn change_members(&self, _: BTreeSet<ServerId>) {}
}

impl MembershipFallback for Raft {}
