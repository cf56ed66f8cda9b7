//! Groups the operations of one key by the version that they read or name.

use super::{Action, Fault, Finding, Operation, Status};
use std::time::Duration;

/// An operation, reduced to what the check needs.
#[derive(Clone, Copy)]
pub(super) struct Entry<'a> {
    /// The index in the history.
    pub index: usize,
    pub call: Duration,
    /// Only meaningful if the operation has a definite answer.
    pub returned: Duration,
    /// The version that the operation read or names.
    pub version: u64,
    /// The value that the operation read or writes.
    pub value: &'a str,
}

/// An operation by whose return a version certainly existed.
#[derive(Clone, Copy)]
pub(super) struct Proof {
    pub index: usize,
    pub returned: Duration,
    pub version: u64,
}

/// The operations that read or name one version.
#[derive(Clone, Default)]
pub(super) struct Group<'a> {
    /// The gets that returned this version. For version 0, also the puts that said `NoKey`.
    pub reads: Vec<Entry<'a>>,
    /// The puts that said `Ok`.
    pub done: Vec<Entry<'a>>,
    /// The puts that said `Maybe` or are pending.
    pub uncertain: Vec<Entry<'a>>,
    /// The puts that said `Version`.
    pub refused: Vec<Entry<'a>>,
    /// The earliest proof of this version or a later one.
    pub proof: Option<Proof>,
}

/// Returns the groups of the operations at `indices`, indexed by version.
///
/// With n puts, version n + 1 cannot exist. All versions above it share the last group, so the
/// size of the result does not depend on the versions.
pub(super) fn group<'a>(
    history: &'a [Operation],
    indices: &[usize],
) -> Result<Vec<Group<'a>>, Finding> {
    let is_put = |index: &&usize| matches!(history[**index].action, Action::Put { .. });
    let puts = indices.iter().filter(is_put).count();
    let mut groups = vec![Group::default(); puts + 3];
    for &index in indices {
        add(&mut groups, index, &history[index])?;
    }
    let mut later = None;
    for group in groups.iter_mut().rev() {
        group.proof = earlier(group.proof, later);
        later = group.proof;
    }
    Ok(groups)
}

/// Adds an operation to its group. Fails if no state of the key gives its answer.
fn add<'a>(
    groups: &mut [Group<'a>],
    index: usize,
    operation: &'a Operation,
) -> Result<(), Finding> {
    let entry = entry(index, operation);
    let version = entry.version;
    let is_pending = operation.returned.is_none();
    match operation.action {
        Action::Get { .. } if is_pending => {}
        Action::Get { read: Some((_, 0)) } => {
            return Err(Finding::new(Fault::UnwrittenVersion { version }, [index]));
        }
        Action::Get { .. } => {
            group_of(groups, version).reads.push(entry);
            add_proof(groups, entry, version);
        }
        Action::Put { status, .. } => match if is_pending { Status::Maybe } else { status } {
            Status::Ok => {
                group_of(groups, version).done.push(entry);
                add_proof(groups, entry, version.saturating_add(1));
            }
            Status::NoKey if version == 0 => {
                return Err(Finding::new(Fault::FalseNoKey { version }, [index]));
            }
            Status::NoKey => groups[0].reads.push(entry),
            Status::Version => group_of(groups, version).refused.push(entry),
            Status::Maybe => group_of(groups, version).uncertain.push(entry),
        },
    }
    Ok(())
}

fn entry(index: usize, operation: &Operation) -> Entry<'_> {
    let (value, version) = match &operation.action {
        Action::Get { read: None } => ("", 0),
        Action::Get { read: Some((value, version)) } | Action::Put { value, version, .. } => {
            (value.as_str(), *version)
        }
    };
    let returned = operation.returned.unwrap_or(Duration::MAX);
    Entry { index, call: operation.call, returned, version, value }
}

fn group_of<'g, 'a>(groups: &'g mut [Group<'a>], version: u64) -> &'g mut Group<'a> {
    let last = groups.len() as u64 - 1;
    &mut groups[version.min(last) as usize]
}

fn add_proof(groups: &mut [Group<'_>], entry: Entry<'_>, version: u64) {
    let proof = Proof { index: entry.index, returned: entry.returned, version };
    let group = group_of(groups, version);
    group.proof = earlier(group.proof, Some(proof));
}

fn earlier(first: Option<Proof>, second: Option<Proof>) -> Option<Proof> {
    match (first, second) {
        (Some(one), Some(other)) if other.returned < one.returned => second,
        _ => first.or(second),
    }
}
