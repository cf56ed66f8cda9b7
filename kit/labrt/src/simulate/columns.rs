//! The last events of a run, with a column for each thread.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use crate::sim::trace::Event;

pub(super) fn events_in_columns(events: &[Event]) -> String {
    if events.is_empty() {
        return "no thread has taken a step".into();
    }
    let threads: BTreeSet<u64> = events.iter().map(|event| event.thread).collect();
    let columns: BTreeMap<u64, usize> = threads.into_iter().zip(0..).collect();
    let width =
        events.iter().map(|event| describe_event(event).len()).max().unwrap_or_default() + 2;
    let mut text = format!("last events before the failure:\n{:12}", "seconds");
    text.extend(columns.keys().map(|thread| format!("{:width$}", format!("thread {thread}"))));
    for event in events {
        let (seconds, nanos) = (event.now / 1_000_000_000, event.now % 1_000_000_000);
        let before = columns[&event.thread] * width;
        write!(text, "\n{seconds}.{nanos:09} {:before$}{}", "", describe_event(event))
            .expect("writing to a string");
    }
    text
}

/// Such as `lock cache/lib.rs:31`.
fn describe_event(Event { op, site, .. }: &Event) -> String {
    let mut folders = site.file().split(['/', '\\']).filter(|folder| *folder != "src");
    let file = folders.next_back().unwrap_or_default();
    let folder = folders.next_back().map(|folder| format!("{folder}/")).unwrap_or_default();
    format!("{} {folder}{file}:{}", format!("{op:?}").to_lowercase(), site.line())
}

#[test]
fn each_thread_has_a_column() {
    use crate::sim::trace::Op;
    let site = std::panic::Location::caller();
    let event = |now, thread, op| Event { now, thread, op, site };
    let rows = "last events before the failure:\n\
                seconds     thread 1                      thread 2                      \n\
                0.000000000 spawn simulate/columns.rs:LL\n\
                0.000002000                               lock simulate/columns.rs:LL";
    let shown = events_in_columns(&[event(0, 1, Op::Spawn), event(2000, 2, Op::Lock)]);
    assert_eq!(shown, rows.replace("LL", &site.line().to_string()));
}
