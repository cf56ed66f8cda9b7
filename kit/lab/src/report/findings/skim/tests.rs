use super::*;

#[test]
fn rafts_routine_is_skipped_and_a_services_messages_are_not() {
    let steps = "S0 -> S1 AppendEntries t1 [1] matched\nS0 -> S1 RequestVote t2 refused\n\
                 client 1 called\nclient 1 -> S0 KV.Get silent\nS1 crashed";
    let trace = trace_text::trace(&format!("not started\n{steps}"));
    let mut file = Vec::new();
    let mut writer = file::Writer::begin(&mut file, trace.header, usize::MAX).expect("in memory");
    trace.events.iter().for_each(|event| writer.write(event));
    let file = String::from_utf8(file).expect("JSON");
    let needed = file.lines().skip(1).filter(|line| is_needed(line, &mut SortedSet::new()));
    let kinds: Vec<&str> = needed.filter_map(|line| line.split('"').nth(7)).collect();
    assert_eq!(kinds, ["called", "sent", "arrived", "answered", "crashed"]);
    assert!(is_needed(r#"{"what": "planned"}"#, &mut SortedSet::new()));
}

#[test]
fn a_group_that_does_not_commit_needs_all_events() {
    let first = "S0 -> S1 AppendEntries t1 [1] matched";
    for (steps, is_stuck) in [
        (format!("{first}\nS0 -> S1 AppendEntries t1 after 1(t1) [1] commit 1 matched"), false),
        (format!("{first}\n{first}"), true),
        (String::from("S0 -> S1 RequestVote t2 refused"), true),
        (String::from("client 1 -> S0 KV.Get silent"), false),
    ] {
        assert_eq!(is_raft_stuck(&trace_text::trace(&steps)), is_stuck, "{steps}");
    }
}

#[test]
fn the_last_messages_on_each_link_are_kept() {
    let steps = "S0 -> S1 AppendEntries t1 [1] matched\n\
                 S0 -> S1 AppendEntries t1 after 1(t1) commit 1 matched";
    let trace = trace_text::trace(&format!("not started\n{steps}"));
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    let mut writer = file::Writer::begin(file.as_file(), trace.header, usize::MAX).expect("space");
    trace.events.iter().for_each(|event| writer.write(event));
    let skimmed = read_needed(file.path(), 0).expect("a trace");
    let commit = |event: &Event| Some(Append::of(event.what.call()?.fact.as_ref()?)?.commit);
    assert_eq!(Vec::from_iter(skimmed.events.iter().filter_map(commit)), [1, 1]);
}

#[test]
fn a_gap_in_the_file_is_not_mistaken_for_skipped_routine() {
    let trace = trace_text::trace("not started\n-- a\n-- b\n-- missing\n-- c");
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    let mut writer = file::Writer::begin(file.as_file(), trace.header, usize::MAX).expect("space");
    trace.events.iter().filter(|event| event.number != 3).for_each(|event| writer.write(event));
    assert_eq!(read_needed(file.path(), 0).expect("a trace").thinned, [1..=2, 4..=4]);
}

#[test]
fn a_file_from_real_threads_says_where_only_routine_is_missing() {
    let header = trace_text::trace("not started").header;
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    file::Writer::begin_thinned(file.as_file(), header, vec![1..=9, 20..=29], usize::MAX)
        .expect("space");
    assert_eq!(read_needed(file.path(), 0).expect("a trace").thinned, [1..=9, 20..=29]);
}
