//! Gives parts, labs and tests the names that they have in an edition, in any text.

use serde::Deserialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// How the name of a part appears in code, tests, anchors and the names of files. `{P}` stands for
/// the name, and `{p}` for the name in lower case, which alone may be a number or a word.
const FORMS_OF_PARTS: [&str; 5] = ["{P}", "_{p}", "-{p}", "{p}-", "{p}.toml"];

/// The words before the number of a lab.
const BEFORE_LABS: [&str; 9] =
    ["Lab ", "Part: ", "beyond-", "finish-", "hunt-", "sim-", "stress-", "test-", "watch-"];

/// Our names, each with the edition's.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Names {
    parts: BTreeMap<String, String>,
    labs: BTreeMap<String, String>,
    /// Other words and phrases. A longer one goes before a shorter one.
    words: BTreeMap<String, String>,
}

/// Replaces all names in one pass, so that no new name is replaced again.
pub struct Renamer {
    /// For each first byte, the names with their replacements, the longest first.
    by_first_byte: Vec<Vec<(String, String)>>,
}

impl Renamer {
    pub fn new(names: &Names) -> Renamer {
        let mut pairs: Vec<(String, String)> = names.words.clone().into_iter().collect();
        for (ours, theirs) in &names.parts {
            let fill = |form: &str, name: &str| {
                form.replace("{P}", name).replace("{p}", &name.to_lowercase())
            };
            pairs.extend(FORMS_OF_PARTS.map(|form| (fill(form, ours), fill(form, theirs))));
        }
        for (ours, theirs) in &names.labs {
            let pair = |before| (format!("{before}{ours}"), format!("{before}{theirs}"));
            pairs.extend(BEFORE_LABS.map(pair));
        }
        pairs.sort_by_key(|(ours, _)| Reverse(ours.len()));
        let mut by_first_byte = vec![Vec::new(); 256];
        for pair in pairs.into_iter().filter(|(ours, _)| !ours.is_empty()) {
            by_first_byte[usize::from(pair.0.as_bytes()[0])].push(pair);
        }
        Renamer { by_first_byte }
    }

    pub fn rename(&self, text: &str) -> String {
        let bytes = text.as_bytes();
        let mut renamed = String::with_capacity(text.len());
        let mut copied = 0;
        let mut at = 0;
        while at < bytes.len() {
            let candidates = &self.by_first_byte[bytes[at] as usize];
            // Most bytes begin no name, and this program is not optimized.
            if !candidates.is_empty()
                && !is_within_word(bytes, at)
                && let Some((ours, theirs)) = candidates.iter().find(|it| is_at(bytes, at, &it.0))
            {
                renamed += &text[copied..at];
                renamed += theirs;
                copied = at + ours.len();
            }
            at = if copied > at { copied } else { at + 1 };
        }
        renamed + &text[copied..]
    }
}

fn is_at(bytes: &[u8], at: usize, name: &str) -> bool {
    bytes[at..].starts_with(name.as_bytes()) && !is_within_word(bytes, at + name.len())
}

/// Whether this position is between two letters or digits.
fn is_within_word(bytes: &[u8], at: usize) -> bool {
    at > 0
        && at < bytes.len()
        && bytes[at - 1].is_ascii_alphanumeric()
        && bytes[at].is_ascii_alphanumeric()
}

#[test]
fn only_whole_names_are_replaced_and_each_only_once() {
    let names = "parts = { 2D = '3D', 3D = '4D' }\nlabs = { 2 = '3' }\nwords = { old_2d = 'new' }";
    let renamer = Renamer::new(&toml::from_str(names).expect("valid names"));
    for (ours, theirs) in [
        ("2D and 3D, 在2D里", "3D and 4D, 在3D里"),
        (
            "basic_2d old_2d bold_2d 2d-snapshots.md#beyond-2d",
            "basic_3d new bold_3d 3d-snapshots.md#beyond-3d",
        ),
        ("Lab 2: make sim-2 test-2D", "Lab 3: make sim-3 test-3D"),
    ] {
        assert_eq!(renamer.rename(ours), theirs);
    }
    let others = "getContext(\"2d\") 0x2D 12D 2Dx 0x1_2d4f Lab 20 latest-2";
    assert_eq!(renamer.rename(others), others);
}
