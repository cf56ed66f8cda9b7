//! Every source is compiled: some module names it.

use checks::tree::{Source, assert_tidy, sources};
use std::collections::BTreeMap;
use std::path::Path;

#[test]
fn every_source_is_compiled() {
    assert_tidy(orphans(&sources()));
}

fn orphans(sources: &[Source]) -> Vec<String> {
    let texts: BTreeMap<&Path, &str> =
        sources.iter().map(|source| (source.path.as_path(), source.text.as_str())).collect();
    let is_orphan = |source: &&Source| {
        let (Some(folder), Some(name)) = (source.path.parent(), source.path.file_stem()) else {
            return false;
        };
        let roots = ["lib.rs", "main.rs", "mod.rs"].map(|root| folder.join(root));
        let parents = roots.iter().cloned().chain([folder.with_extension("rs")]);
        let parents: Vec<&str> =
            parents.filter_map(|parent| texts.get(parent.as_path()).copied()).collect();
        let named = format!("mod {};", name.to_string_lossy());
        // A source without a parent module is the root of a target.
        !roots.contains(&source.path)
            && !parents.is_empty()
            && !parents.iter().any(|parent| parent.contains(&named))
    };
    let what = "no module names this source, so it is never compiled: name it, or remove it";
    let sources = sources.iter().filter(|source| source.is("rs"));
    sources.filter(is_orphan).map(|source| source.finding(1, what)).collect()
}

#[test]
fn a_source_that_no_module_names_is_found() {
    let sources =
        [("a/src/lib.rs", "mod b;"), ("a/src/b.rs", ""), ("a/src/c.rs", ""), ("a/tests/d.rs", "")];
    let sources = sources.map(|(path, text)| Source::new(path, text));
    let expected =
        "a/src/c.rs:1: no module names this source, so it is never compiled: name it, or remove it";
    assert_eq!(orphans(&sources), [expected]);
}
