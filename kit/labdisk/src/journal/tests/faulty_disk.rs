//! A disk in memory that fails on request, and loses data that was not synced.

use crate::directory::{Directory, File};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::mem;
use std::path::Path;
use std::rc::Rc;

const SECTOR: usize = 512;

/// A directory and its files.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultyDisk(Rc<RefCell<Contents>>);

#[derive(Debug, Default)]
struct Contents {
    files: Vec<Bytes>,
    /// The numbers of the files by name.
    names: BTreeMap<String, usize>,
    synced_names: BTreeMap<String, usize>,
    /// The name changes since the last sync, in order. `None` means that the name was removed.
    unsynced_names: Vec<(String, Option<usize>)>,
    /// The number of operations so far.
    operations: usize,
    /// The operation with this number fails, and so do all later ones. If a sync fails, the system
    /// treats everything as synced although nothing is, as Linux does.
    fails_at: Option<usize>,
    /// The unwritten rest of the failed write: the file, the offset and the bytes.
    cut: Option<(usize, usize, Vec<u8>)>,
}

#[derive(Debug, Default)]
struct Bytes {
    /// The content that a reader sees.
    present: Vec<u8>,
    synced: Vec<u8>,
    /// Sectors written since the last sync, in order, with their positions.
    unsynced: Vec<(usize, Vec<u8>)>,
}

impl FaultyDisk {
    /// Creates an empty disk on which this operation and all later ones fail.
    pub(super) fn failing_at(operation: usize) -> FaultyDisk {
        let disk = FaultyDisk::default();
        disk.restart(Some(operation));
        disk
    }

    /// Returns the number of operations so far.
    pub(super) fn operations(&self) -> usize {
        self.0.borrow().operations
    }

    /// Hands the disk to another process. Its operation with the number `fails_at` fails.
    pub(super) fn restart(&self, fails_at: Option<usize>) {
        let mut contents = self.0.borrow_mut();
        contents.operations = 0;
        contents.cut = None;
        contents.fails_at = fails_at;
    }

    /// Writes up to `length` more bytes of the failed write. Returns `false` if none were left.
    pub(super) fn write_more(&self, length: usize) -> bool {
        let mut contents = self.0.borrow_mut();
        let Some((file, offset, bytes)) = contents.cut.take_if(|cut| !cut.2.is_empty()) else {
            return false;
        };
        let (now, later) = bytes.split_at(length.min(bytes.len()));
        contents.files[file].write(now, offset);
        contents.cut = Some((file, offset + now.len(), later.to_vec()));
        true
    }

    pub(super) fn file(&self, name: &str) -> Vec<u8> {
        let contents = self.0.borrow();
        contents
            .names
            .get(name)
            .map(|file| contents.files[*file].present.clone())
            .unwrap_or_default()
    }

    /// Returns the disk after a power failure. For each write that was not synced, `keeps` decides
    /// whether it had reached the disk.
    pub(super) fn after_power_loss(&self, mut keeps: impl FnMut() -> bool) -> FaultyDisk {
        let contents = self.0.borrow();
        let mut names = contents.synced_names.clone();
        for (name, file) in contents.unsynced_names.iter().filter(|_| keeps()) {
            set(&mut names, name.clone(), *file);
        }
        let files = contents.files.iter().map(|file| {
            let mut bytes = file.synced.clone();
            if keeps() {
                bytes.resize(file.present.len(), 0);
            }
            for (position, sector) in file.unsynced.iter().filter(|_| keeps()) {
                write(&mut bytes, position * SECTOR, sector);
            }
            Bytes { present: bytes.clone(), synced: bytes, unsynced: Vec::new() }
        });
        FaultyDisk(Rc::new(RefCell::new(Contents {
            files: files.collect(),
            synced_names: names.clone(),
            names,
            ..Contents::default()
        })))
    }

    /// Counts an operation, and runs it with an argument that says whether it fails.
    fn operate(&self, operation: impl FnOnce(&mut Contents, bool)) -> io::Result<()> {
        let mut contents = self.0.borrow_mut();
        let number = contents.operations;
        contents.operations += 1;
        let fails_at = contents.fails_at.unwrap_or(usize::MAX);
        if number <= fails_at {
            operation(&mut contents, number == fails_at);
        }
        if number < fails_at { Ok(()) } else { Err(io::Error::other("the disk is out of order")) }
    }
}

impl Bytes {
    fn write(&mut self, bytes: &[u8], offset: usize) {
        write(&mut self.present, offset, bytes);
        for position in offset / SECTOR..(offset + bytes.len()).div_ceil(SECTOR) {
            let sector = &self.present[position * SECTOR..];
            let sector = sector[..SECTOR.min(sector.len())].to_vec();
            self.unsynced.push((position, sector));
        }
    }
}

fn write(bytes: &mut Vec<u8>, offset: usize, new: &[u8]) {
    bytes.resize(bytes.len().max(offset + new.len()), 0);
    bytes[offset..offset + new.len()].copy_from_slice(new);
}

fn set(names: &mut BTreeMap<String, usize>, name: String, file: Option<usize>) {
    match file {
        Some(file) => names.insert(name, file),
        None => names.remove(&name),
    };
}

impl Contents {
    fn name(&mut self, name: &str, file: Option<usize>) {
        set(&mut self.names, name.to_owned(), file);
        self.unsynced_names.push((name.to_owned(), file));
    }
}

impl Directory for FaultyDisk {
    type File = FaultyFile;

    fn read(&self, name: &str) -> io::Result<Option<Vec<u8>>> {
        Ok(self.0.borrow().names.contains_key(name).then(|| self.file(name)))
    }

    fn open(&self, name: &str) -> io::Result<FaultyFile> {
        Ok(FaultyFile { disk: self.clone(), number: self.0.borrow().names[name] })
    }

    fn create(&self, name: &str) -> io::Result<FaultyFile> {
        self.operate(|contents, fails| {
            if !fails {
                contents.files.push(Bytes::default());
                contents.name(name, Some(contents.files.len() - 1));
            }
        })?;
        self.open(name)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.operate(|contents, fails| {
            if !fails {
                let file = contents.names[from];
                contents.name(to, Some(file));
                contents.name(from, None);
            }
        })
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.operate(|contents, fails| {
            if !fails {
                contents.name(name, None);
            }
        })
    }

    fn sync(&self) -> io::Result<()> {
        self.operate(|contents, fails| {
            for (name, file) in mem::take(&mut contents.unsynced_names) {
                if !fails {
                    set(&mut contents.synced_names, name, file);
                }
            }
        })
    }

    fn sync_own_name(&self) -> io::Result<()> {
        self.operate(|_, _| {})
    }

    fn path(&self) -> &Path {
        Path::new("faulty")
    }
}

#[derive(Debug)]
pub(super) struct FaultyFile {
    disk: FaultyDisk,
    number: usize,
}

impl File for FaultyFile {
    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        self.disk.operate(|contents, fails| {
            if fails {
                contents.cut = Some((self.number, offset as usize, bytes.to_vec()));
            } else {
                contents.files[self.number].write(bytes, offset as usize);
            }
        })
    }

    fn sync(&self) -> io::Result<()> {
        self.disk.operate(|contents, fails| {
            let file = &mut contents.files[self.number];
            for (position, sector) in mem::take(&mut file.unsynced) {
                if !fails {
                    write(&mut file.synced, position * SECTOR, &sector);
                }
            }
        })
    }
}
