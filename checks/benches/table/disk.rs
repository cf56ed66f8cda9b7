//! A save to a real disk, beside an embedded store (redb) that keeps the same data.
//!
//! A server appends 100-byte entries to a long log and saves each of them, with and without waiting
//! for the disk. Then it restarts and reads its log. `TMPDIR` names the disk.

use crate::table::{nanoseconds, row};
use bytes::Bytes;
use labdisk::{Options, Persister, RaftState, Sync};
use redb::backends::FileBackend;
use redb::{Database, ReadableTable, StorageBackend, TableDefinition};
use std::fs::{self, File};
use std::io;
use std::path::Path;

const ENTRY_BYTES: usize = 100;

pub fn measure() {
    for megabytes in [10, 100] {
        for (sync, how, saves) in [(Sync::Always, "synced", 20), (Sync::Never, "not synced", 500)] {
            measure_log(megabytes, sync, how, saves);
        }
    }
}

fn measure_log(megabytes: usize, sync: Sync, how: &str, saves: u32) {
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("cannot create a directory"));
    let [own, redb] = folders.each_ref().map(|folder| folder.path());
    let (mut ours, mut theirs) = (Ours::open(own, sync), Redb::open(redb, sync));
    ours.fill(megabytes * 1_000_000 / ENTRY_BYTES);
    theirs.fill(megabytes * 1_000_000 / ENTRY_BYTES);
    let save = |store: &mut dyn Store| {
        let save = |_| store.append(vec![7; ENTRY_BYTES].into());
        nanoseconds(saves, || (0..saves).for_each(save)) / 1e3
    };
    row(
        &format!("append to a log of {megabytes} MB, {how}"),
        "µs",
        || save(&mut ours),
        &mut [("redb", &mut || Ok(save(&mut theirs)))],
    );
    if sync == Sync::Always {
        let what = format!("a save that rewrites a log of {megabytes} MB, {how}");
        row(&what, "ms", || ours.time_rewrite(own), &mut []);
        return;
    }
    drop((ours, theirs));
    let restart = |open: &dyn Fn() -> usize| {
        nanoseconds(1, || assert!(open() >= megabytes * 1_000_000)) / 1e6
    };
    row(
        &format!("restart with a log of {megabytes} MB"),
        "ms",
        || restart(&|| Ours::open(own, sync).read()),
        &mut [("redb", &mut || Ok(restart(&|| Redb::open(redb, sync).read())))],
    );
}

trait Store {
    fn append(&mut self, entry: Bytes);
    /// Saves many entries at once.
    fn fill(&mut self, entries: usize);
    /// Reads the whole log. Returns its length in bytes.
    fn read(&self) -> usize;
}

/// The log in pieces, as the reference's `raft` saves it.
struct Ours {
    disk: Persister,
    log: Vec<Bytes>,
}

impl Ours {
    fn save(&mut self) {
        let header = Bytes::from_static(b"the term and the vote");
        let pieces = [header].into_iter().chain(self.log.iter().cloned());
        self.disk.save(RaftState::from_iter(pieces), Bytes::new());
    }

    fn open(directory: &Path, sync: Sync) -> Ours {
        let options = Options { owner: "benchmark".into(), sync };
        let disk = labdisk::open(directory, &options).expect("cannot open the disk");
        Ours { disk, log: Vec::new() }
    }

    /// Makes more than half of the file stale. Returns the milliseconds of the next save.
    fn time_rewrite(&mut self, directory: &Path) -> f64 {
        let file_bytes = || fs::metadata(directory.join("journal")).expect("the disk's file").len();
        let stale_bytes = self.disk.state_size() + 10_000_000;
        self.fill(stale_bytes / ENTRY_BYTES);
        self.log.pop();
        let before = file_bytes();
        let milliseconds = nanoseconds(1, || self.save()) / 1e6;
        assert!(file_bytes() < before / 2, "the save has not rewritten the file");
        milliseconds
    }
}

impl Store for Ours {
    fn append(&mut self, entry: Bytes) {
        let mut length = entry.len();
        let mut kept = self.log.len();
        while kept > 0 && self.log[kept - 1].len() < 2 * length {
            kept -= 1;
            length += self.log[kept].len();
        }
        self.log.push(entry);
        if kept + 1 < self.log.len() {
            let joined = self.log.split_off(kept).concat();
            self.log.push(joined.into());
        }
        self.save();
    }

    fn fill(&mut self, entries: usize) {
        self.log.push(vec![7; entries * ENTRY_BYTES].into());
        self.save();
    }

    fn read(&self) -> usize {
        self.disk.state().len().saturating_sub("the term and the vote".len())
    }
}

/// Stores each entry under its index, as a Raft on redb would.
struct Redb {
    database: Database,
    next: u64,
}

/// The file of redb, which always syncs. With [`Sync::Never`], the sync does nothing.
#[derive(Debug)]
struct RedbFile {
    file: FileBackend,
    sync: Sync,
}

impl StorageBackend for RedbFile {
    fn len(&self) -> io::Result<u64> {
        self.file.len()
    }

    fn read(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        self.file.read(offset, length)
    }

    fn set_len(&self, length: u64) -> io::Result<()> {
        self.file.set_len(length)
    }

    fn sync_data(&self, eventual: bool) -> io::Result<()> {
        if self.sync == Sync::Never { Ok(()) } else { self.file.sync_data(eventual) }
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write(offset, data)
    }
}

const LOG: TableDefinition<u64, &[u8]> = TableDefinition::new("log");

impl Redb {
    fn open(directory: &Path, sync: Sync) -> Redb {
        let mut options = File::options();
        options.read(true).write(true).create(true).truncate(false);
        let file = FileBackend::new(options.open(directory.join("redb")).unwrap()).unwrap();
        let database = Database::builder().create_with_backend(RedbFile { file, sync }).unwrap();
        Redb { database, next: 0 }
    }

    fn save(&mut self, entries: impl Iterator<Item = Bytes>) {
        let transaction = self.database.begin_write().unwrap();
        {
            let mut log = transaction.open_table(LOG).unwrap();
            for entry in entries {
                log.insert(self.next, &entry[..]).unwrap();
                self.next += 1;
            }
        }
        transaction.commit().unwrap();
    }
}

impl Store for Redb {
    fn append(&mut self, entry: Bytes) {
        self.save([entry].into_iter());
    }

    fn fill(&mut self, entries: usize) {
        self.save((0..entries).map(|_| Bytes::from_static(&[7; ENTRY_BYTES])));
    }

    fn read(&self) -> usize {
        let transaction = self.database.begin_read().unwrap();
        let log = transaction.open_table(LOG).unwrap();
        let entries = log.iter().unwrap().map(|entry| entry.unwrap().1.value().to_vec());
        entries.collect::<Vec<_>>().concat().len()
    }
}
