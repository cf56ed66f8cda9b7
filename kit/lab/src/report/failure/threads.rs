//! Folds the rows of threads that differ only in the number that ends their names, and in how long
//! they have waited.

/// Returns the table with one row for each run of such threads.
pub fn folded(table: &str) -> String {
    let rows: Vec<&str> = table.lines().collect();
    let alike = |one: &&str, next: &&str| parts(one).is_some() && parts(one) == parts(next);
    let mut text = String::new();
    let mut runs = rows.chunk_by(alike).peekable();
    while let Some(mut run) = runs.next() {
        // An indented row belongs to the thread above it, which therefore keeps its own row.
        let is_continued = runs.peek().is_some_and(|next| next[0].starts_with("    "));
        let own_row = if is_continued { run.split_off_last() } else { None };
        match (run, run.first().and_then(|row| parts(row))) {
            ([_, _, ..], Some((name, what))) => {
                text += &format!("  {name}* (x{}) {what}\n", run.len());
            }
            _ => text.extend(run.iter().map(|row| format!("{row}\n"))),
        }
        text.extend(own_row.map(|row| format!("{row}\n")));
    }
    text
}

/// Returns a thread's name without its number, and what it does. A name such as `node.rs:14` has
/// no number, because it names a line.
fn parts(row: &str) -> Option<(&str, &str)> {
    let (name, what) = row.strip_prefix("  ")?.split_once(' ')?;
    let stem = name.trim_end_matches(|it: char| it.is_ascii_digit());
    let what = what.rsplit_once(", for ").map_or(what, |(what, _)| what).trim();
    (stem != name && !stem.ends_with(':')).then_some((stem, what))
}

#[test]
fn numbered_threads_that_do_the_same_share_a_row() {
    let row = |name: &str, line: u32| format!("  {name}   waits, in a.rs:{line}, for 1.{line} s\n");
    let same = row("S2/submits-9", 1) + &row("S2/submits-10", 1);
    let others = row("S2/submits-11", 2) + &row("S2/a.rs:1", 2) + &row("S2/a.rs:2", 2);
    let expected = format!("  S2/submits-* (x2) waits, in a.rs:1\n{others}");
    assert_eq!(folded(&(same.clone() + &others)), expected);
    let holder = same + "    and holds the lock\n";
    assert_eq!(folded(&holder), holder);
}
