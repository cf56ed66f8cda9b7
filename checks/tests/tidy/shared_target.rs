//! Each crate of the kit that depends on no other one reads `RAFTLAB_TREE`. Otherwise, Cargo would
//! use another tree's build of it (.cargo/config.toml).

use crate::workspace::{Packages, packages, sample};
use checks::tree::{Source, assert_tidy, sources};

const LINE: &str = r#"const _: Option<&str> = option_env!("RAFTLAB_TREE");"#;

#[test]
fn the_lowest_crates_read_the_path_of_the_tree() {
    assert_tidy(without_line(&packages(), &sources()));
}

fn without_line(packages: &Packages, sources: &[Source]) -> Vec<String> {
    let lowest = packages.iter().filter(|(_, on)| on.iter().all(|(_, for_tests)| *for_tests));
    let roots = lowest.filter_map(|(name, _)| {
        sources.iter().find(|source| source.path.ends_with(format!("{name}/src/lib.rs")))
    });
    let lacking = roots.filter(|source| !source.text.contains(LINE));
    lacking.map(|source| source.finding(1, format!("add {LINE}"))).collect()
}

#[test]
fn a_lowest_crate_without_the_line_is_found() {
    let packages = sample(&[("a", &[]), ("b", &["a"]), ("c", &["b*"])]);
    let sources = [("a", LINE), ("b", ""), ("c", "")]
        .map(|(name, text)| Source::new(&format!("kit/{name}/src/lib.rs"), text));
    assert_eq!(without_line(&packages, &sources), [format!("kit/c/src/lib.rs:1: add {LINE}")]);
}
