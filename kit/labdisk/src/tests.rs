//! Saves to a disk in memory. The example at the crate's root shows that a copy is independent.

use super::*;
use labrt::Simulation;
use labrt::time::Instant;
use std::sync::Arc;

#[test]
fn the_last_save_is_read_back() {
    let disk = Persister::new();
    assert_eq!((disk.state(), disk.snapshot()), (Vec::new(), Bytes::new()));
    assert_eq!((disk.state_size(), disk.snapshot_size()), (0, 0));
    disk.save(b"first".to_vec(), "early".into());
    let pieces = [Bytes::from("se"), Bytes::from("cond")];
    disk.save(RaftState::from_iter(pieces), "late!".into());
    assert_eq!((disk.state(), disk.snapshot()), (b"second".to_vec(), "late!".into()));
    assert_eq!((disk.state_size(), disk.snapshot_size()), (6, 5));
}

/// Returns how long each save took on a disk on which one save in 4 is slow, and on a copy of that
/// disk.
fn saves() -> Vec<Duration> {
    let disk = Persister::new().slow(4, Duration::from_millis(10));
    let disks = [disk.copy(), disk];
    let saves = (0..1000).map(|number| {
        let before = Instant::now();
        disks[number % 2].save(vec![1], "one".into());
        before.elapsed()
    });
    saves.collect()
}

#[test]
fn a_slow_disk_takes_its_time_with_some_saves_in_simulation_alone() {
    Simulation::new().run([1], || {
        let saves = saves();
        let slow = saves.iter().filter(|save| save.as_micros() > 100).count();
        assert!((200..300).contains(&slow), "{slow}");
        assert!(saves.iter().all(|save| *save < Duration::from_millis(11)));
    });
    // If these saves were slow on the OS, they would take about 1,000 hours each.
    let disk = Persister::new().slow(1, Duration::from_secs(2000 * 3600));
    let began = Instant::now();
    for disk in [disk.copy(), disk] {
        disk.save(vec![1], "one".into());
    }
    assert!(began.elapsed() < Duration::from_secs(60));
}

/// A reader during a slow save still sees the previous save.
#[test]
fn a_save_is_on_the_disk_when_its_time_is_over() {
    Simulation::new().run([1], || {
        let disk = Arc::new(Persister::new().slow(1, Duration::from_secs(10)));
        let saving = disk.clone();
        let thread = thread::spawn(move || saving.save(vec![1], Bytes::new()));
        thread::sleep(Duration::from_millis(1));
        assert!(disk.state().is_empty());
        thread.join().expect("nothing fails");
        assert_eq!(disk.state(), [1]);
    });
}

/// A crash at a save: that save is on the disk, and later ones are not.
#[test]
fn a_disk_can_be_cut_off_right_after_a_save() {
    let disk = Arc::new(Persister::new());
    let cuts = Arc::downgrade(&disk);
    disk.after_each_save(move |before, after| {
        if after < before {
            cuts.upgrade().expect("the disk exists while a save is going on").cut_off();
        }
    });
    disk.save(b"a longer log".to_vec(), Bytes::new());
    disk.save(b"a log".to_vec(), "a snapshot".into());
    disk.save(b"later".to_vec(), "later".into());
    assert_eq!((disk.state(), disk.snapshot()), (b"a log".to_vec(), "a snapshot".into()));
    let next = disk.copy();
    next.save(Vec::new(), Bytes::new());
    next.save(b"next life".to_vec(), Bytes::new());
    assert_eq!(next.state(), b"next life", "a copy is another life's");
}

#[test]
fn the_start_of_a_state_is_compared_across_its_pieces() {
    let disk = Persister::new();
    assert!(disk.state_starts_with(b"") && !disk.state_starts_with(b"a"));
    disk.save(RaftState::from_iter(["ab", "", "cd"].map(Bytes::from)), Bytes::from("e"));
    for start in ["", "a", "ab", "abc", "abcd"] {
        assert!(disk.state_starts_with(start.as_bytes()), "{start}");
    }
    for other in ["b", "abd", "abcde"] {
        assert!(!disk.state_starts_with(other.as_bytes()), "{other}");
    }
}
