//! The folder `target/lab/records`. A run on real threads cannot be made again, and a seed gives
//! another run once the code has changed. So a run's record stays there when the other files of its
//! test are deleted.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// This many records of each kind survive a later command that runs their test.
const KEPT_PER_TEST: usize = 10;

#[derive(Debug, Clone)]
pub struct KeptRecords {
    folder: PathBuf,
}

impl KeptRecords {
    /// `lab` is the folder `target/lab`.
    pub fn in_folder(lab: &Path) -> KeptRecords {
        KeptRecords { folder: lab.join("records") }
    }

    /// Adds a record unless it is there already, and returns its path. It replaces no other one.
    pub fn add(&self, record: &Path, test: &str, seed: u64) -> io::Result<PathBuf> {
        fs::create_dir_all(&self.folder)?;
        let ending = if record.extension() == Some("txt".as_ref()) { "txt" } else { "bin" };
        let name = |number| match number {
            1 => format!("{test}-{seed}.{ending}"),
            _ => format!("{test}-{seed}-{number}.{ending}"),
        };
        let mut paths = (1..).map(|number| self.folder.join(name(number)));
        let is_same = |path: &Path| fs::read(path).ok() == fs::read(record).ok();
        let path =
            paths.find(|path| !path.exists() || is_same(path)).expect("there are enough numbers");
        if !path.exists() && fs::hard_link(record, &path).is_err() {
            fs::copy(record, &path).inspect_err(|_| _ = fs::remove_file(&path))?;
        }
        Ok(path)
    }

    /// Removes all but the newest records of a test. Simulated runs, whose records are text, never
    /// displace those on real threads.
    pub fn remove_old(&self, test: &str) {
        self.remove_old_with_ending(test, ".bin");
        self.remove_old_with_ending(test, ".txt");
    }

    fn remove_old_with_ending(&self, test: &str, ending: &str) {
        let is_of_test = |entry: &fs::DirEntry| {
            let name = entry.file_name().to_string_lossy().into_owned();
            let numbers = name.strip_prefix(test).and_then(|rest| rest.strip_prefix('-'));
            let numbers = numbers.and_then(|rest| rest.strip_suffix(ending));
            numbers.is_some_and(|numbers| numbers.split('-').all(|it| it.parse::<u64>().is_ok()))
        };
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut records: Vec<fs::DirEntry> = entries.filter(is_of_test).collect();
        records.sort_by_cached_key(|entry| entry.metadata().and_then(|it| it.modified()).ok());
        for old in records.iter().rev().skip(KEPT_PER_TEST) {
            // A record that remains does no harm.
            let _ = fs::remove_file(old.path());
        }
    }
}

#[test]
fn the_newest_records_of_a_test_stay_and_so_do_files_with_other_names() {
    use std::time::{Duration, UNIX_EPOCH};
    let lab = tempfile::tempdir().expect("writable");
    let records = KeptRecords::in_folder(lab.path());
    let add_named = |name: &str, test: &str, second: u64| {
        let record = lab.path().join(format!("{test}{second}{name}"));
        fs::write(&record, second.to_string()).expect("writable");
        let file = fs::File::open(&record).expect("readable");
        file.set_modified(UNIX_EPOCH + Duration::from_secs(second)).expect("writable");
        records.add(&record, test, 7).expect("writable")
    };
    let add = |test: &str, second: u64| add_named("record", test, second);
    let simulated = Vec::from_iter((21..=31).map(|it| add_named("choices.txt", "basic_2b", it)));
    let others = [add("basic_2b_too", 0), add("basic_2b-mine", 0)];
    let own: Vec<PathBuf> = (1..=12).map(|second| add("basic_2b", second)).collect();
    assert_eq!(add("basic_2b", 12), own[11]);
    records.remove_old("basic_2b");
    assert!(own[..2].iter().chain(&simulated[..1]).all(|path| !path.exists()));
    assert!(own[2..].iter().chain(&simulated[1..]).chain(&others).all(|path| path.exists()));
}
