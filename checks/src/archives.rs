//! Reads and writes archives of files.

use checks::tree::write_file;
use course::{Result, about};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use handout::tree::Tree;
use staff::work_tree::remove;
use std::fs::File;
use std::path::Path;

/// Replaces a folder with the contents of a `.tar.gz`.
pub fn unpack(archive: &Path, folder: &Path) -> Result<()> {
    remove(folder)?;
    let file = File::open(archive).map_err(about(archive))?;
    tar::Archive::new(GzDecoder::new(file)).unpack(folder).map_err(about(archive))
}

/// Writes a `.tar.gz`.
pub fn pack(files: &Tree, archive: &Path) -> Result<()> {
    let compress = || {
        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::best()));
        for (path, bytes) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(bytes.len() as u64);
            header.set_mode(0o644);
            builder.append_data(&mut header, path, bytes.as_slice())?;
        }
        builder.into_inner()?.finish()
    };
    write_file(archive, compress().map_err(about(archive))?)
}
