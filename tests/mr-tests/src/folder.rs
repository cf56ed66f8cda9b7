//! A machine's access to the shared folder. A write takes three steps, and all else one.

use crate::files::{Files, check_name};
use crate::journal::{Act, Entry};
use crate::machine::{Machine, Step};
use mr::Folder;
use std::io;
use std::panic::Location;

#[derive(Clone, Copy, PartialEq)]
enum Mode {
    Replace,
    Append,
}

impl Machine {
    /// Takes one indivisible step. `work` returns what it has done to which file, and its result.
    #[track_caller]
    fn touch<'n, T>(&self, name: &str, work: impl FnOnce(&mut Files) -> (Act, &'n str, T)) -> T {
        let site = Some(Location::caller());
        self.before(Step::File(name), site);
        self.job.use_files(self.member.who, |files| {
            let (act, file, result) = work(files);
            self.member.note_with(act, |entry| Entry { file: file.to_owned(), site, ..entry });
            result
        })
    }

    #[track_caller]
    fn fill(&self, name: &str, bytes: &[u8], mode: Mode) -> io::Result<()> {
        check_name(name)?;
        let (position, write) = self.touch(name, |files| {
            let act = match (files.get(name), mode) {
                (None, _) => Act::Creates,
                (Some(_), Mode::Replace) => Act::Empties,
                (Some(_), Mode::Append) => Act::Reopens,
            };
            let position = files.open(name);
            let file = &mut files.all[position];
            file.writes += 1;
            file.is_partial = true;
            if mode == Mode::Replace {
                file.bytes.clear();
            }
            (act, name, (position, file.writes))
        });
        let offset = |offset| (mode == Mode::Replace).then_some(offset);
        let (first, second) = bytes.split_at(bytes.len() / 2);
        self.touch(name, |files| {
            files.all[position].put(offset(0), first);
            (Act::WritesHalf, name, ())
        });
        self.touch(name, |files| {
            let file = &mut files.all[position];
            file.put(offset(first.len()), second);
            file.is_partial &= file.writes != write;
            (Act::Writes { bytes: bytes.len() }, name, Ok(()))
        })
    }
}

fn missed<T>(name: &str) -> (Act, &str, io::Result<T>) {
    let error = io::Error::new(io::ErrorKind::NotFound, format!("there is no file {name}"));
    (Act::Misses, name, Err(error))
}

impl Folder for Machine {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.touch(name, |files| match files.get(name) {
            Some(file) if file.is_partial => (Act::ReadsPartial, name, Ok(file.bytes.clone())),
            Some(file) => (Act::Reads, name, Ok(file.bytes.clone())),
            None => missed(name),
        })
    }

    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.fill(name, bytes, Mode::Replace)
    }

    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.fill(name, bytes, Mode::Append)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        check_name(to)?;
        self.touch(to, |files| {
            let Some(position) = files.names.remove(from) else { return missed(from) };
            files.names.insert(to.to_owned(), position);
            let is_partial = files.all[position].is_partial;
            (Act::Renames { from: from.to_owned(), is_partial }, to, Ok(()))
        })
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.touch(name, |files| match files.names.remove(name) {
            Some(_) => (Act::Removes, name, Ok(())),
            None => missed(name),
        })
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.touch("", |files| (Act::Lists, "", Ok(files.names.keys().cloned().collect())))
    }
}
