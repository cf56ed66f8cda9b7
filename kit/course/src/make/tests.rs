//! Unknown settings, and paths. `lab` and `staff` test their own targets.

use super::*;

fn make(name: &str, value: &str) -> Make {
    Make::new(&["test".into(), name.into()], [(name.into(), value.into())].into())
}

#[test]
fn an_unknown_setting_gets_a_notice() {
    for (name, advice) in [
        ("SEDS", "did you mean SEEDS?"),
        ("seed", "did you mean SEED?"),
        ("JBOS", "did you mean JOBS?"),
        ("n", "did you mean N?"),
        ("DEBUG", "`make help-all` lists the settings"),
        ("V", "`make help-all` lists the settings"),
    ] {
        let expected = format!("NOTICE: unknown setting {name} is ignored; {advice}");
        assert_eq!(unknown_setting_notice(name), Some(expected));
    }
    for name in Make::settings().chain(["RUST_BACKTRACE", "CARGO_TARGET_DIR", "LAB_WATCHDOG"]) {
        assert_eq!(unknown_setting_notice(name), None);
    }
}

#[test]
fn a_file_may_have_any_name_and_the_shell_expands_other_texts() {
    let folder = env::temp_dir().join(format!("raftlab-paths-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("writable");
    let at = |name: &str| folder.join(name).display().to_string();
    let names = ["it's run 3 (n1 down).edn", "two words.edn"].map(at);
    names.iter().for_each(|name| std::fs::write(name, "").expect("writable"));
    let paths = |text: &str| make("FILE", text).paths("FILE").line();
    let found = [&names[0], &names[1], &format!("'{}'*.edn", at(""))].map(|text| paths(text));
    std::fs::remove_dir_all(&folder).expect("writable");
    let names = names.map(OsString::from);
    assert_eq!(found, [&names[..1], &names[1..], &names[..]]);
    assert_eq!(paths("a.edn 'b c.edn'"), ["a.edn", "b c.edn"]);
    // The shell cannot read these. `staff grade` separates such paths itself.
    for text in ["a (1).edn", "class/Al Li (1) class/eve", "Sean O'Hara"] {
        assert_eq!(paths(text), [text]);
    }
    assert_eq!(paths(" "), [""; 0]);
}
