//! Which changes of a file Cargo may miss.

use super::*;
use std::fs::File;

fn stamp(bytes: u64, modified: u64, changed: u64, folder: u64) -> Stamp {
    let [modified, changed] = [modified, changed].map(Duration::from_secs);
    Stamp { bytes, modified, changed, folder }
}

#[test]
fn only_a_change_without_a_new_time_is_hidden() {
    let before = stamp(5, 10, 10, 1);
    let record = stamp(0, 20, 20, 0);
    for (what, now, is_hidden) in [
        ("unchanged", before, false),
        ("saved by an editor", stamp(6, 30, 30, 1), false),
        ("an older backup", stamp(5, 3, 30, 1), true),
        ("a backup of the recorded file", stamp(5, 10, 30, 1), true),
        ("a backup from after the record", stamp(6, 25, 30, 1), true),
        ("in a folder that was renamed", stamp(6, 25, 25, 2), true),
        ("a link to another old file", stamp(6, 7, 7, 1), true),
    ] {
        assert_eq!(now.hides_change(&before, &record), is_hidden, "{what}");
    }
}

#[test]
fn a_tree_in_a_new_container_is_unchanged() {
    let before = stamp(5, 10, 10, 1);
    let copied_record = stamp(0, 20, 90, 0);
    assert!(!stamp(5, 10, 90, 7).hides_change(&before, &copied_record));
    assert!(stamp(5, 3, 95, 7).hides_change(&before, &copied_record));
}

#[test]
fn a_restored_file_is_touched_once_and_no_other_file_is() {
    let tree = env::temp_dir().join(format!("raftlab-restored-{}", process::id()));
    let target = tree.join("target");
    let long_ago = SystemTime::UNIX_EPOCH + Duration::from_secs(1000);
    let restore = |path: &str, text: &str| {
        let path = tree.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        File::open(path).unwrap().set_modified(long_ago).unwrap();
    };
    let touched = || touch_restored_sources(&tree, &target).unwrap();
    let modified = |path: &str| fs::metadata(tree.join(path)).unwrap().modified().unwrap();
    for path in ["target/debug/lab", "raft/src/lib.rs", "kit/a/src/lib.rs", "kit/a/b.rs"] {
        restore(path, "one");
    }
    assert_eq!(touched(), ["raft/src/lib.rs"], "plain Cargo may have built it");
    assert_eq!(touched(), [""; 0]);
    restore("kit/a/b.rs", "another");
    assert_eq!(touched(), ["kit/a/b.rs"]);
    assert_eq!(touched(), [""; 0]);
    restore("raft/src/deleted.rs", "back again");
    assert_eq!(touched(), ["raft/src/deleted.rs"]);
    assert!(modified("kit/a/b.rs") > long_ago);
    assert_eq!(modified("kit/a/src/lib.rs"), long_ago);
    fs::remove_dir_all(&tree).unwrap();
}
