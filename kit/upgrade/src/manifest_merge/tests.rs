//! Both sides keep their changes, however they lie in the text.

use super::*;

const BASE: &str = "[workspace]\nmembers = [\n    'a',\n    'c',\n]\n\n[deps]\none = '1'\n";

fn merged(own: &str, base: Option<&str>, new: &str) -> (String, Vec<Conflict>) {
    let merged = merge(own.as_bytes(), base.map(str::as_bytes), new.as_bytes()).expect("TOML");
    (String::from_utf8(merged.text).expect("text"), merged.conflicts)
}

fn value(text: &str) -> Value {
    parse(text.as_bytes()).expect("TOML")
}

#[test]
fn additions_at_the_same_place_are_both_kept_with_or_without_a_base() {
    let own = BASE.replace("'a',", "'a',\n    'mine', # fuzzes\n    # 'slow',")
        + "# Why.\nmine = '2'\n[net]\nretry = 5";
    let new = BASE.replace("'a',", "'a',\n    'b',") + "two = '2'\n";
    for base in [Some(BASE), None] {
        let (text, conflicts) = merged(&own.replace('\n', "\r\n"), base, &new);
        let expected = json!({
            "workspace": { "members": ["a", "b", "c", "mine"] },
            "deps": { "one": "1", "two": "2", "mine": "2" },
            "net": { "retry": 5 },
        });
        assert_eq!(value(&text), expected);
        assert!(text.contains("# Why.\nmine") && conflicts.is_empty(), "{text}");
        assert!(text.contains("'mine', # fuzzes\n") && text.contains("# 'slow',"), "{text}");
    }
}

#[test]
fn a_removal_by_either_side_stays() {
    let own = "[workspace]\nmembers = ['c']\n[deps]\none = '1'\n";
    let new = "[workspace]\nmembers = ['a', 'b']\n";
    let (text, _) = merged(own, Some(BASE), new);
    assert_eq!(value(&text), json!({ "workspace": { "members": ["b"] } }));
}

#[test]
fn a_value_that_the_owner_has_changed_is_never_lost() {
    let text = |version, level, serde| {
        format!(
            "[workspace.package]\nversion = '{version}'\n[workspace.dependencies]\n\
             labrt = {{ version = '{version}', path = 'kit/labrt' }}\nserde = '{serde}'\n\
             [profile.dev]\nopt-level = {level}\n"
        )
    };
    let (base, own) = (text(1, 0, 1), text(1, 3, 7));
    for (base, new) in [(Some(&*base), text(2, 1, 2)), (None, text(2, 0, 2))] {
        let (merged, conflicts) = merged(&own, base, &new);
        let with_comment = "# before the upgrade: serde = '7'\nserde";
        assert_eq!(merged, text(2, 3, 2).replace("serde", with_comment));
        let named = Vec::from_iter(conflicts.iter().map(|it| (it.key.as_str(), it.is_kept)));
        let expected = [("workspace.dependencies.serde", false), ("profile.dev.opt-level", true)];
        assert_eq!(named, expected);
    }
}

#[test]
fn without_a_base_a_dependency_stays_if_it_has_all_that_the_kit_needs() {
    for (own, new, is_kept) in [
        ("{ version = '1', features = ['kv'] }", "'1'", true),
        ("{ path = 'a', features = ['x', 'y'] }", "{ path = 'a', features = ['x'] }", true),
        ("{ version = '1', features = ['kv'] }", "{ version = '1', features = ['std'] }", false),
        ("{ version = '1', default-features = false }", "'1'", false),
        ("{ path = 'mine' }", "{ path = 'a' }", false),
    ] {
        let text = |value| format!("[workspace.dependencies]\na = {value}\n");
        let (merged, conflicts) = merged(&text(own), None, &text(new));
        assert_eq!(value(&merged), value(&text(if is_kept { own } else { new })));
        assert!(merged.contains(own) && conflicts.len() == 1, "{merged}");
    }
}

/// Returns a text in which `bits` chooses the statements.
fn text_of(mut bits: u64) -> String {
    let statements = [
        "# a comment with [brackets] = 1\n",
        "top = '''\n[not.a.header]\n# no comment\n'''\n",
        "[ 'a' . b ] # after\n",
        "dotted.one = 1\n",
        "dotted.two = [\n  [1], # inner\n]\n",
        "\"quoted key\" = { list = ['x'] }\n",
        "[[bin]]\nname = 'one'\n",
        "[[bin]]\nname = 'two'\n",
        "\n",
        "[features]\n",
        "default = ['a', 'b']\n",
        "# the end\n",
    ];
    let is_chosen = |_: &&str| {
        bits = bits.rotate_right(1);
        bits & 1 == 1
    };
    statements.into_iter().filter(is_chosen).collect()
}

#[test]
fn a_text_is_kept_whole_and_a_change_by_one_side_is_taken_whole() {
    for seed in 0..300_u64 {
        let bits = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let base = text_of(bits >> 20);
        let changed = text_of(bits >> 40);
        assert_eq!(Manifest::parse(base.as_bytes()).expect("TOML").to_string(), base);
        for (own, new) in [(&base, &changed), (&changed, &base)] {
            let (text, conflicts) = merged(own, Some(&base), new);
            assert_eq!((value(&text), conflicts), (value(&changed), Vec::new()), "seed {seed}");
        }
    }
}
