//! The programs that a build has made, under names that belong to one invocation.

use crate::run::artifacts::{Artifacts, cannot_write};
use crate::run::select::SelectedTest;
use course::SortedMap;
use labos::files::{has_other_names, link_program};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Executable {
    /// The file to run. It belongs to this invocation.
    pub file: PathBuf,
    /// The file that Cargo wrote. It stays until the next build.
    pub original: PathBuf,
    /// The directory of the package, in which Cargo would run the binary.
    pub directory: PathBuf,
}

impl Executable {
    pub(super) fn new(
        original: &Path,
        directory: &Path,
        artifacts: &Artifacts,
    ) -> io::Result<Executable> {
        // Programs in different folders may have the same name.
        let mut hasher = DefaultHasher::new();
        original.parent().hash(&mut hasher);
        let folder = artifacts.invocation_folder.join(format!("programs/{:x}", hasher.finish()));
        let file = folder.join(original.file_name().unwrap_or_default());
        fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        if !file.exists() && original.exists() {
            link_program(original, &file).map_err(|error| cannot_write(&file, &error))?;
        }
        Ok(Executable { file, original: original.to_owned(), directory: directory.to_owned() })
    }
}

#[derive(Debug, Default)]
pub(crate) struct Executables {
    pub(super) built: SortedMap<(String, String), Executable>,
}

impl Executables {
    /// Copies the linked binaries to a folder, because some linkers write into an existing file.
    pub(crate) fn copy_to(&mut self, folder: &Path) -> io::Result<()> {
        for ((package, binary), executable) in self.built.iter_mut() {
            if executable.file.metadata().is_ok_and(|file| !has_other_names(&file)) {
                continue;
            }
            let copy = folder.join(format!("{package}-{binary}"));
            // A process may still be running an earlier copy, which could not be overwritten.
            let _ = fs::remove_file(&copy);
            fs::copy(&executable.file, &copy).map_err(|error| cannot_write(&copy, &error))?;
            executable.file = copy;
        }
        Ok(())
    }

    pub(crate) fn of(&self, selected: &SelectedTest) -> Option<&Executable> {
        self.built.get(&(selected.part.package.clone(), selected.part.binary.clone()))
    }
}
