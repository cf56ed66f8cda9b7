//! Archives as students hand them in, for the tests.

use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::{Cursor, Write};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

pub(super) fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, text) in files {
        zip.start_file(*path, SimpleFileOptions::default()).expect("enough memory");
        zip.write_all(text).expect("enough memory");
    }
    zip.finish().expect("enough memory").into_inner()
}

/// Creates a tar.gz of these files, even if their paths lead out of it.
pub(crate) fn tar_gz(files: &[(&str, &[u8])]) -> Vec<u8> {
    raw_tar_gz(&files.iter().map(|(path, text)| (path.as_bytes(), *text)).collect::<Vec<_>>())
}

/// Creates a tar.gz of files whose paths need not be UTF-8.
pub(crate) fn raw_tar_gz(files: &[(&[u8], &[u8])]) -> Vec<u8> {
    let mut tar = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
    for (path, text) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        header.as_gnu_mut().expect("a GNU tar").name[..path.len()].copy_from_slice(path);
        header.set_cksum();
        tar.append(&header, *text).expect("enough memory");
    }
    tar.into_inner().and_then(GzEncoder::finish).expect("enough memory")
}
