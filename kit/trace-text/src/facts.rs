//! The facts that the words of a line describe.

use crate::words::{Words, entry, number};
use trace::{Fact, ShardFact};

/// The outcomes that can end the line of a request: the request arrives, or gets this answer.
pub(crate) const OUTCOMES: [&str; 8] =
    ["arrived", "granted", "refused", "denied", "matched", "installed", "other", "silent"];

/// Returns the fact of a request by the server with the number `by` in its group, or of the reply
/// to `request`. Returns `None` for a message without a fact.
pub(crate) fn fact(
    mut words: Words<'_>,
    by: u64,
    request: Option<&Fact>,
) -> Result<Option<Fact>, String> {
    let kind = words.next()?;
    if kind == "silent" || kind.contains('.') || kind == "other" {
        words.end()?;
        return Ok((kind == "other").then_some(Fact::Other));
    }
    let term = words.take_prefixed_number('t').or(request.map(Fact::term));
    let term = term.ok_or_else(|| format!("{kind:?} has no term such as t7"))?;
    let by = words.take_after("as").map_or(Ok(by), |name| number(name.trim_start_matches('S')))?;
    let mut entry = |word| words.take_after(word).map_or(Ok((0, 0)), entry);
    let fact = match kind {
        "RequestVote" => {
            let (last_index, last_term) = entry("last")?;
            Fact::RequestVote { term, candidate: by, last_index, last_term }
        }
        "InstallSnapshot" => {
            let (last_index, last_term) = entry("last")?;
            Fact::InstallSnapshot { term, leader: by, last_index, last_term }
        }
        "AppendEntries" => {
            let (previous_index, previous_term) = entry("after")?;
            let commit = words.take_after("commit").map_or(Ok(0), number)?;
            let entry_terms = words.list()?.into_iter().collect();
            let leader = by;
            Fact::AppendEntries { term, leader, previous_index, previous_term, entry_terms, commit }
        }
        "granted" => Fact::Vote { term, granted: true },
        "refused" if matches!(request, Some(Fact::RequestVote { .. })) => {
            Fact::Vote { term, granted: false }
        }
        "matched" | "refused" | "denied" => Fact::Appended { term, matched: kind == "matched" },
        "installed" => Fact::Installed { term },
        _ => return Err(format!("unknown message {kind:?}")),
    };
    words.end()?;
    Ok(Some(fact))
}

/// Returns what a server did with its shards. The contents of a shard consist of one value.
pub(crate) fn shard_fact(verb: &str, words: &mut Words<'_>) -> Result<ShardFact, String> {
    let configuration = words.take_prefixed_number('c');
    let shard = words.take_after("shard").map_or(Ok(0), number)?;
    let digest = match (words.take_after("digest"), words.take_after("value")) {
        (Some(digest), _) => number(digest)?,
        (None, value) => ShardFact::digest_of([("key", value.unwrap_or_default())]),
    };
    let Some(configuration) = configuration else {
        return Err(format!("{verb:?} is not understood here, or has no configuration such as c1"));
    };
    Ok(match verb {
        "configured" => ShardFact::Configured { configuration, owners: words.list()? },
        "wrote" => {
            let sequence = words.take_after("request").map_or(Ok(1), number)?;
            ShardFact::Wrote { shard, configuration, client: 7, sequence }
        }
        "released" => ShardFact::GaveUp { shard, configuration, digest },
        "installed" => ShardFact::Installed { shard, configuration, digest },
        "deleted" => ShardFact::Deleted { shard, configuration },
        _ => return Err(format!("unknown server event {verb:?}")),
    })
}
