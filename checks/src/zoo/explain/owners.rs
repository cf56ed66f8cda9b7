//! Compares what findings say about the owners, senders and receivers of shards with the
//! configurations in a run's events. It shares no code with the explanations.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use trace::file::Trace;
use trace::{About, EventKind, ShardFact};

/// A sentence with one of these values says something about a shard's groups.
const NAMES_OF_GROUPS: [&str; 4] = ["owner", "old", "from", "to"];

/// What the comparison has found.
#[derive(Debug, Default, PartialEq)]
pub struct Comparison {
    pub checked: usize,
    pub false_sentences: Vec<String>,
}

#[derive(Default)]
struct Recorded {
    /// The owners of each configuration. Rival controllers may have asked for different ones.
    owners: BTreeMap<u64, BTreeSet<Vec<u64>>>,
    /// The latest configuration of each group, by its name.
    adopted: BTreeMap<String, u64>,
}

pub fn compare(findings: &Value, trace: &Trace) -> Comparison {
    let mut comparison = Comparison::default();
    let findings = findings.as_array().into_iter().flatten();
    let of_services = findings.filter(|it| it["id"] == "story" || it["id"] == "shard-stuck");
    let recorded = Recorded::of(trace);
    for sentence in of_services.flat_map(sentences) {
        let Some(is_true) = recorded.confirms(sentence) else { continue };
        comparison.checked += 1;
        if !is_true {
            comparison.false_sentences.push(sentence.to_string());
        }
    }
    comparison
}

/// Returns all sentences in a value, also those inside others.
fn sentences(value: &Value) -> Vec<&Value> {
    match value {
        Value::Array(all) => all.iter().flat_map(sentences).collect(),
        Value::Object(fields) => {
            let own = fields.contains_key("values").then_some(value);
            own.into_iter().chain(fields.values().flat_map(sentences)).collect()
        }
        _ => Vec::new(),
    }
}

impl Recorded {
    fn of(trace: &Trace) -> Recorded {
        let mut recorded = Recorded::default();
        let mut asked_for: BTreeMap<u64, BTreeSet<Vec<u64>>> = BTreeMap::new();
        let groups = trace.header.all_groups();
        let is_failure = |what: &EventKind| matches!(what, EventKind::Violated { .. });
        for event in trace.events.iter().take_while(|event| !is_failure(&event.what)) {
            if let Some(About::Configuration { number, owners }) = event.what.about() {
                let is_read = matches!(event.what, EventKind::Returned { .. });
                let all = if is_read { &mut recorded.owners } else { &mut asked_for };
                all.entry(*number).or_default().insert(owners.clone());
            }
            if let Some((number, owners)) = event.what.reply().and_then(config) {
                recorded.owners.entry(number).or_default().insert(owners);
            }
            if let EventKind::Sharded { server, did } = &event.what
                && let ShardFact::Configured { configuration, owners } = did
                && let Some((group, _)) = groups.iter().find(|it| it.1.contains(&server.server))
            {
                recorded.owners.entry(*configuration).or_default().insert(owners.clone());
                let adopted = recorded.adopted.entry(group.name.clone()).or_default();
                *adopted = u64::max(*adopted, *configuration);
            }
        }
        for (number, owners) in asked_for {
            recorded.owners.entry(number).or_insert(owners);
        }
        recorded
    }

    /// Returns `None` if the sentence says nothing about configurations.
    fn confirms(&self, sentence: &Value) -> Option<bool> {
        let values = &sentence["values"];
        let owns = |group: &str, shard: &Value, configuration: &str| {
            self.owns(number(&values[group]), number(shard), number(&values[configuration]))
        };
        Some(match sentence["id"].as_str()? {
            "shard-move" => self.has_move(values),
            "group-behind" | "group-idle" => {
                let adopted = self.adopted.get(&values["group"].to_string());
                adopted.copied().unwrap_or(0) == number(&values["configuration"])
            }
            "story-owner" => owns("owner", &values["thing"]["values"]["shard"], "number"),
            "story-new-owner" => {
                owns("owner", &values["shard"], "number") && owns("old", &values["shard"], "before")
            }
            // The move around these sentences compares their groups with its own.
            "shard-not-given-up" | "shard-on-the-way" | "shard-without-contents" | "shard-kept" => {
                return None;
            }
            // A new sentence about groups must get its comparison here.
            _ if NAMES_OF_GROUPS.iter().any(|name| !values[name].is_null()) => false,
            _ => return None,
        })
    }

    fn owns(&self, group: u64, shard: u64, configuration: u64) -> bool {
        let mut versions = self.owners.get(&configuration).into_iter().flatten();
        versions.any(|owners| owners.get(shard as usize) == Some(&group))
    }

    /// The sender is the last owner before the move's configuration.
    fn has_move(&self, values: &Value) -> bool {
        let [from, to, configuration] =
            ["from", "to", "configuration"].map(|it| number(&values[it]));
        let listed = &values["shards"]["values"];
        let shards = listed["shards"].as_str().map_or(listed["shard"].to_string(), String::from);
        let is_moved = |shard: u64| {
            let last = (0..configuration).rfind(|earlier| !self.owns(0, shard, *earlier));
            self.owns(to, shard, configuration) && last.is_some_and(|it| self.owns(from, shard, it))
        };
        let stage = &values["stage"]["values"];
        let agrees = |name: &&str| stage[name].is_null() || stage[name] == values[name];
        let is_party = stage["group"].is_null() || [from, to].contains(&number(&stage["group"]));
        let are_moved = shards.split(' ').all(|shard| shard.parse().is_ok_and(is_moved));
        from != to && are_moved && is_party && ["from", "to"].iter().all(agrees)
    }
}

/// Reads a controller's reply, such as `Config({ number: 2, shards: (100, 101), groups: ..`.
fn config(reply: &str) -> Option<(u64, Vec<u64>)> {
    let (number, rest) = reply.split_once("number: ")?.1.split_once(", shards: (")?;
    let owners = rest.split_once(')')?.0.split(", ").map(|owner| owner.parse().ok());
    Some((number.parse().ok()?, owners.collect::<Option<_>>()?))
}

/// Reads a number, or a group's name such as `G2`. Anything else stands for no group.
fn number(value: &Value) -> u64 {
    let text = value["values"]["text"].as_str().or(value.as_str());
    let of_name = text.and_then(|name| name.trim_start_matches('G').parse().ok());
    value.as_u64().or(of_name).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Shard 1 goes from 101 to 100 and back, but 100 stays in the first configuration.
    const RUN: &str = "groups C:1 100:1 101:1
        100.0 101.0 configured c1 [100,101]
        101.0 configured c2 [100,100]
        101.0 configured c3 [100,101]";

    fn is_true(sentence: &Value) -> bool {
        let findings = json!([{"id": "story", "details": [{"text": sentence}]}]);
        let comparison = compare(&findings, &trace_text::trace(RUN));
        assert_ne!(comparison.checked, 0, "{sentence}");
        comparison.false_sentences.is_empty()
    }

    #[test]
    fn a_move_must_have_the_groups_of_its_own_configuration() {
        let moved = |from: u64, to: u64, adopted: u64| {
            let stage =
                json!({"id": "group-behind", "values": {"group": to, "configuration": adopted}});
            let shards = json!({"id": "one-shard", "values": {"shard": 1}});
            json!({"id": "shard-move", "values": {
                "shards": shards, "configuration": 2, "from": from, "to": to, "stage": stage,
            }})
        };
        assert!(is_true(&moved(101, 100, 1)));
        assert!(!is_true(&moved(101, 100, 2)));
        assert!(!is_true(&moved(101, 101, 3)));
        assert!(!is_true(&moved(100, 101, 3)));
    }

    #[test]
    fn an_owner_must_be_that_of_the_named_configuration() {
        let owned = |owner: &str, number: u64| {
            let thing = json!({"id": "story-of-shard", "values": {"shard": 1}});
            let values = json!({"thing": thing, "owner": owner, "number": number});
            json!({"id": "story-owner", "values": values})
        };
        assert!(is_true(&owned("100", 2)));
        assert!(!is_true(&owned("100", 3)));
        assert!(!is_true(&json!({"id": "unknown", "values": {"owner": 100}})));
    }
}
