//! Says which facts are missing, and prints the functions that provide them.

use crate::report::language::say;
use crate::report::terminal;
use crate::report::text::{printable, wrapped};
use crate::run::results::Results;
use course::{CauseId, MissingFact, Run, SortedSet};

/// The functions for each of the paper's RPCs, each after words that a learner's name for that RPC
/// probably contains.
const FUNCTIONS: [(&[&str], &str); 3] = [
    (&["vote"], include_str!("facts/request_vote.txt")),
    (&["append", "heartbeat"], include_str!("facts/append_entries.txt")),
    (&["snapshot"], include_str!("facts/install_snapshot.txt")),
];

fn runs<'r>(results: &'r Results) -> impl Iterator<Item = &'r Run> {
    results.tests.iter().flat_map(|test| &test.runs)
}

/// Returns the facts that any run lacked, each once.
pub(crate) fn missing_facts<'r>(results: &'r Results) -> Vec<&'r MissingFact> {
    runs(results).flat_map(Run::missing_facts).collect::<SortedSet<_>>().into_iter().collect()
}

/// Returns the functions to paste if a run has failed for lack of facts. Otherwise, warns of the
/// invariants that were skipped.
pub(crate) fn describe_missing(results: &Results) -> String {
    let missing = missing_facts(results);
    let is_task = runs(results).any(|run| run.failure_cause().is(CauseId::MissingFacts));
    let rpcs: SortedSet<&str> = missing.iter().filter_map(|fact| fact.rpc()).collect();
    if is_task && !rpcs.is_empty() {
        return to_paste(&Vec::from_iter(rpcs));
    }
    let warning = |has_rpc: bool, advice: &str| {
        let facts = missing.iter().filter(|fact| fact.rpc().is_some() == has_rpc);
        let facts = Vec::from_iter(facts.map(ToString::to_string)).join(", ");
        let text = format!("some invariants were not checked: {}; {advice}", printable(&facts));
        let lines = wrapped(&text, terminal::width(), ["warning ", "        "]);
        if facts.is_empty() { String::new() } else { lines.join("\n") + "\n" }
    };
    warning(true, "a fact tells the kit what a message says (docs/the-kit.md#what-a-message-says)")
        + &warning(
            false,
            "report each step with a shard to the ShardRecorder that the \
             server is given (docs/what-the-tests-promise.md)",
        )
}

fn to_paste(rpcs: &[&str]) -> String {
    let fits = |rpc: &str, words: &[&str]| words.iter().any(|it| rpc.to_lowercase().contains(it));
    // One RPC with another name may carry all three messages.
    let is_unknown = |rpc: &&str| !FUNCTIONS.iter().any(|(words, _)| fits(rpc, words));
    let mut text = say!(
        "\nPaste the functions that a message's `impl Rpc` lacks, and adapt the fields.\n\
         A message without entries, commit index, snapshot or vote, such as a PreVote,\n\
         returns `Some(labrpc::Fact::Other)` from both. If facts cannot describe your\n\
         protocol, add RULES=optional (docs/what-the-tests-promise.md#facts).\n",
        "\n把每种消息的 `impl Rpc` 里缺少的函数粘贴进去，并按你的字段修改。\n\
         不带条目、提交下标、快照或选票的消息（例如 PreVote），两个函数都返回\n\
         `Some(labrpc::Fact::Other)`。如果事实无法描述你的协议，请加上 RULES=optional\n\
         （docs/zh/what-the-tests-promise.md#事实）。\n"
    );
    for (words, functions) in FUNCTIONS {
        if rpcs.iter().any(|rpc| fits(rpc, words) || is_unknown(rpc)) {
            text += &format!("\n{functions}");
        }
    }
    text
}

#[test]
fn the_name_of_an_rpc_selects_its_functions() {
    let printed = |rpcs: &[&str]| FUNCTIONS.map(|(_, code)| to_paste(rpcs).contains(code));
    assert_eq!(printed(&["Raft.RequestVote"]), [true, false, false]);
    assert_eq!(printed(&["Heartbeat", "InstallSnapshot"]), [false, true, true]);
    assert_eq!(printed(&["Raft.Message"]), [true; 3]);
}
