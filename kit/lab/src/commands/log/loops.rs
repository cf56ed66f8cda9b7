//! Folds the stretches of a log in which senders only try the same again and again.

use course::sorted;
use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use viewer::Entry;

/// A line is news until it has appeared this often since the test's last step.
const ROUNDS_SHOWN: usize = 2;

/// A stretch without news is a loop if one of its messages repeats this often.
const MIN_REPEATS: usize = 20;

/// The last lines of a loop stay, because they lead to what follows.
const LAST_LINES: usize = 5;

/// A folded loop names this many of its messages.
const MESSAGES_NAMED: usize = 4;

pub(crate) fn folded<'e>(entries: &[&'e Entry]) -> Vec<Cow<'e, Entry>> {
    let has_clients = entries.iter().any(|entry| entry.topic == "client");
    let mut counts: BTreeMap<_, usize> = BTreeMap::new();
    let mut lines = Vec::new();
    let mut start = 0;
    for (position, entry) in entries.iter().enumerate() {
        if ["test", "violation", "wrong-step", "shards"].contains(&entry.topic.as_str()) {
            counts.clear();
        }
        // Each retry of a client goes through Raft, whose lines then differ in their indexes.
        let mut text = entry.text.clone();
        if has_clients && entry.client.is_none() && entry.topic != "client" {
            // A term, as in `t3`, is news.
            let mut is_term = false;
            text.retain(|character| {
                is_term = character == 't' || is_term && character.is_ascii_digit();
                is_term || !character.is_ascii_digit()
            });
        }
        let count = counts.entry((&entry.server, text)).or_default();
        *count += 1;
        if *count <= ROUNDS_SHOWN {
            add_stretch(&entries[start..position], &mut lines);
            lines.push(Cow::Borrowed(*entry));
            start = position + 1;
        }
    }
    add_stretch(&entries[start..], &mut lines);
    lines
}

fn add_stretch<'e>(stretch: &[&'e Entry], lines: &mut Vec<Cow<'e, Entry>>) {
    let (hidden, last) = stretch.split_at(stretch.len().saturating_sub(LAST_LINES));
    let mut counts: BTreeMap<_, usize> = BTreeMap::new();
    for entry in hidden.iter().filter(|it| it.topic == "message" || it.client.is_some()) {
        *counts.entry((&entry.server, &entry.text)).or_default() += 1;
    }
    let mut repeated: Vec<_> = counts.into_iter().filter(|it| it.1 >= MIN_REPEATS).collect();
    if repeated.is_empty() {
        return lines.extend(stretch.iter().copied().map(Cow::Borrowed));
    }
    sorted::sort_by_key(&mut repeated, |(line, count)| (Reverse(*count), *line));
    let line = |text| Cow::Owned(Entry { server: None, text, ..hidden[0].clone() });
    let until = last[0].at.as_secs_f64();
    lines.push(line(format!("a loop until {until:.4}: {} lines are folded", hidden.len())));
    for ((server, text), count) in repeated.into_iter().take(MESSAGES_NAMED) {
        let server = server.as_ref().map(|name| format!("{name} ")).unwrap_or_default();
        lines.push(line(format!("{count} times: {server}{text}")));
    }
    lines.extend(last.iter().copied().map(Cow::Borrowed));
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Folds 100 rounds, in each of which a client sends this, and Raft commits an entry.
    fn rounds(request: fn(usize) -> String) -> Vec<String> {
        let lines = (0..100).flat_map(|round| {
            let sends = format!("{round} -- client client 1: {}  [a]", request(round));
            [sends, format!("{round} S0 raft commits {round}  [b]")]
        });
        let mut entries: Vec<Entry> = lines.filter_map(|line| Entry::of_log(&line)).collect();
        entries.iter_mut().step_by(2).for_each(|entry| entry.client = Some(1));
        folded(&entries.iter().collect::<Vec<_>>()).iter().map(|it| it.text.clone()).collect()
    }

    #[test]
    fn a_loop_is_folded_but_what_happens_once_in_it_stays() {
        let lines = rounds(|round| String::from(if round == 50 { "put" } else { "get" }));
        assert_eq!(
            lines[4..6],
            ["a loop until 47.0000: 91 lines are folded", "46 times: client 1: get"]
        );
        assert_eq!(lines[11], "client 1: put");
        assert_eq!(lines.len(), 19);
    }

    #[test]
    fn work_that_goes_on_is_no_loop() {
        assert_eq!(rounds(|round| format!("put {round}")).len(), 200);
    }
}
