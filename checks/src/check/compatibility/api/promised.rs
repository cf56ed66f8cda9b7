//! Selects the lines of a record that `docs/api.md` promises.

use super::record::{ApiRecord, path_of};

/// Of these crates, only the items that a public crate re-exports are promised.
const INTERNAL_CRATES: [&str; 8] =
    ["course", "explain", "labos", "restrictions", "rules", "story", "trace_text", "viewer"];

pub fn promised_lines(record: &ApiRecord) -> ApiRecord {
    let is_internal = |path: &str| INTERNAL_CRATES.iter().any(|name| is_within(path, name));
    let aliases = record.iter().filter_map(|line| line.split_once(" is "));
    let re_exports = aliases.filter(|(alias, item)| !is_internal(alias) && is_internal(item));
    let re_exported: Vec<&str> = re_exports.map(|(_, item)| item).collect();
    let is_promised =
        |path: &str| !is_internal(path) || re_exported.iter().any(|item| is_within(path, item));
    record.iter().filter(|line| is_promised(path_of(line))).cloned().collect()
}

fn is_within(path: &str, item: &str) -> bool {
    path.strip_prefix(item).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

#[test]
fn an_internal_item_counts_only_if_it_is_re_exported() {
    let promised = ["harness::Rule is rules::Rule", "rules::Rule enum", "rules::Rule::id fn()"];
    let others = ["rules::Rules struct", "course::Run struct", "viewer::Run is course::Run"];
    let record = promised.into_iter().chain(others).map(String::from).collect();
    assert_eq!(promised_lines(&record), promised.map(String::from).into());
}
