//! Stories of small journals. Each line of a case is a machine, an act and its object. The lines
//! with a `*` must be the rows of the story.

use super::*;
use crate::output::WrongValues;

fn entry(line: &str) -> Entry {
    let words = Vec::from_iter(line.trim_start_matches([' ', '*']).split(' '));
    let who = words[0].parse().map_or(Who::Coordinator, Who::Worker);
    let object = words.get(2).copied().unwrap_or_default().to_owned();
    let text = object.clone();
    let act = match words[1] {
        "gets" => Act::Gets { reply: text },
        "sends" => Act::Sends { request: text },
        "loses" => Act::Loses { request: String::from("Ask"), reply: Some(text) },
        "maps" => Act::Maps { input: text },
        "reduces" => Act::Reduces { key: text, wrong: None },
        "reads" => Act::Reads,
        "misses" => Act::Misses,
        "empties" => Act::Empties,
        "writes" => Act::Writes { bytes: 1 },
        "lists" => Act::Lists,
        "removes" => Act::Removes,
        "runs" => Act::StillRuns { threads: 1 },
        "stops" => Act::Stops,
        "fails" => Act::Returns { error: Some(text) },
        "done" => Act::SaysDone,
        other => panic!("unknown act {other}"),
    };
    let file = if act.is_read() || act.is_change() { object } else { String::new() };
    Entry { file, ..Entry::now(who, act) }
}

#[track_caller]
fn check(focus: Focus, heading: &str, case: &str) {
    let story = tell(&Vec::from_iter(case.lines().map(entry)), &focus);
    let marked = case.lines().filter(|line| line.contains('*')).map(entry);
    let expected = Vec::from_iter(marked.map(|entry| format!("{} {}", entry.who, entry.deed())));
    assert_eq!(Vec::from_iter(story.rows.into_iter().map(|row| row.text)), expected);
    assert_eq!(story.heading, heading);
}

#[test]
fn a_late_worker_is_shown_beside_its_successor() {
    let case = "*0 gets R0
         0 reduces a
        *0 stops
        *1 gets R0
         1 reduces a
        *1 writes mr-out-0
        *1 sends R0
         1 gets R1
         1 reduces b
         1 writes mr-out-1
         1 sends R1
        *C done
        *0 empties mr-out-0";
    check(Focus::LastActOf(Who::Worker(0)), "the reduce task of mr-out-0", case);
}

#[test]
fn an_attempt_that_replaces_a_file_is_compared_with_its_predecessor() {
    let case = "0 gets R0
         0 stops
         1 gets R0
         1 lists
         1 reads from-x
         1 reduces a
         1 writes mr-out-0
         1 sends R0
         C removes from-x
         C done
         0 lists
         0 writes mr-out-0";
    let story = tell(&Vec::from_iter(case.lines().map(entry)), &Focus::LastActOf(Who::Worker(0)));
    for row in ["C0 removes from-x", "W0 lists the folder", "W1 reads from-x"] {
        assert!(story.rows.iter().any(|own| own.text == row && own.rank < 8), "{row}: {story:?}");
    }
}

#[test]
fn many_reads_share_a_row_and_a_file_that_nobody_reads_is_named() {
    let map = |it| format!("0 gets M{it}\n0 maps {it}\n0 writes from-{it}\n0 sends M{it}\n");
    let reads = String::from_iter((0..4).map(|it| format!("1 reads from-{it}\n")));
    let case = String::from_iter((0..5).map(map))
        + &format!("1 gets R0\n{reads}1 reduces a\n1 writes mr-out-0\n1 sends R0\nC done");
    let mut entries = Vec::from_iter(case.lines().map(entry));
    let fewer = WrongValues { count: 4, expected: 5, inputs: 5, input: None };
    let position = entries.len() - 4;
    entries[position].act = Act::Reduces { key: String::from("a"), wrong: Some(fewer) };
    let wrong = WrongOutput { file: Some(String::from("mr-out-0")), ..WrongOutput::default() };
    let rows = tell(&entries, &Focus::Output(wrong)).rows;
    for row in [
        "W0 has written 1 bytes to from-4, which nobody reads",
        "W1 reads from-0, from-1, .., from-3 (4 files)",
    ] {
        assert_eq!(rows.iter().filter(|own| own.text == row).count(), 1, "{row}: {rows:#?}");
    }
}

#[test]
fn a_job_that_ends_early_names_what_still_runs() {
    let case = "0 gets R0
         0 reduces a
         C done
         C runs";
    let wrong = WrongOutput { key: Some(String::from("a")), ..WrongOutput::default() };
    let story = tell(&Vec::from_iter(case.lines().map(entry)), &Focus::Output(wrong));
    assert!(story.heading.ends_with("Still in a task: W0"), "{story:?}");
    assert!(story.rows.iter().any(|row| row.text.starts_with("C0 still runs a thread")));
}

#[test]
fn a_missing_file_leads_to_the_task_that_was_still_running() {
    let case = "*0 gets M0
        *0 maps x
         1 gets M1
         1 maps y
         1 writes from-y
         1 sends M1
        *1 gets R0
         1 reads from-y
        *1 misses from-x
        *1 fails";
    check(Focus::LastActOf(Who::Worker(1)), "the map task of x, and a task of W1", case);
}

#[test]
fn a_task_is_not_named_after_others_that_read_the_same_file() {
    let task = |it| format!("0 gets R{it}\n0 reads all\n0 writes mr-out-{it}\n0 sends R{it}\n");
    let case = String::from_iter((0..2).map(task)) + "1 gets R2\n1 reads all\n1 stops";
    let story = tell(&Vec::from_iter(case.lines().map(entry)), &Focus::LastActOf(Who::Worker(1)));
    assert_eq!(story.heading, "a task of W1");
}

#[test]
fn a_task_whose_order_was_lost_does_not_blame_a_finished_one() {
    let case = "0 gets M0
         0 maps x
         0 sends M0
        *0 loses M1
        *0 sends Ask
        *0 gets Wait";
    check(Focus::NoEnd(None), "the end of the job", case);
}

#[test]
fn any_journal_has_a_story() {
    use labrt::rand::{RngExt, seeded};
    let acts = "gets sends loses maps reduces reads misses empties writes stops fails done \
                lists removes runs";
    let acts = Vec::from_iter(acts.split(' '));
    for seed in 0..300 {
        let mut random = seeded(seed);
        let mut one_of = |words: &[&'static str]| words[random.random_range(0..words.len())];
        let mut line = || [one_of(&["0", "1", "C"]), one_of(&acts), one_of(&["a", "mr-out-0"])];
        let entries = Vec::from_iter((0..seed % 40).map(|_| entry(&line().join(" "))));
        let key = Some(String::from("a"));
        let wrong = WrongOutput { key, ..WrongOutput::default() };
        let last = Focus::LastActOf(Who::Coordinator);
        for focus in [Focus::Output(wrong), Focus::NoEnd(None), Focus::Idleness, last] {
            let mut ranks = Vec::from_iter(tell(&entries, &focus).rows.iter().map(|row| row.rank));
            ranks.sort();
            assert_eq!(ranks, Vec::from_iter(0..ranks.len().min(MAX_ROWS)), "seed {seed}");
        }
    }
}
