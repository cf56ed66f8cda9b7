//! The format of an archive does not depend on its name. No path can lead out of an archive, and no
//! archive can use too much memory.

use super::archives::{UnpackBudget, sanitize_archive_path, unpack};
use super::{SubmittedFile, SubmittedFiles, entries_within};
use crate::grade::sample::{tar_gz, zip};
use course::Result;
use std::io::Cursor;
use std::path::{Path, PathBuf};

const SOURCE: (&str, &[u8]) = ("my raft/raft/src/lib.rs", b"mod log;");

fn unpacked(bytes: Vec<u8>, limits: &UnpackBudget) -> Result<SubmittedFiles> {
    let mut files = SubmittedFiles::new();
    unpack(Cursor::new(bytes), Path::new(""), limits, &mut files).map(|()| files)
}

#[test]
fn a_zip_and_a_tar_are_read_and_archives_in_them() {
    let inner = tar_gz(&[SOURCE, ("__MACOSX/._lib.rs", b""), ("report.pdf", b"%PDF")]);
    let archive = zip(&[("eve.zip", &inner), ("bob\\raft\\Cargo.toml", b"[package]")]);
    let files = unpacked(archive, &UnpackBudget::for_size(0)).expect("a valid archive");
    let expected = [
        ("bob/raft/Cargo.toml", SubmittedFile::Text(b"[package]"[..].into())),
        ("eve.zip", SubmittedFile::Folder),
        ("eve.zip/my raft/raft/src/lib.rs", SubmittedFile::Text(b"mod log;"[..].into())),
        ("eve.zip/report.pdf", SubmittedFile::Other),
    ];
    assert_eq!(
        files,
        SubmittedFiles::from(expected.map(|(path, file)| (PathBuf::from(path), file)))
    );
}

/// 7-Zip has packed these files, with `7zz a -tzip -mm=Deflate64` and `-mm=BZip2`.
#[test]
fn deflate64_is_read_and_another_method_or_damage_is_named() {
    let read = |bytes: &[u8]| unpacked(bytes.to_vec(), &UnpackBudget::for_size(0));
    let archive = include_bytes!("deflate64.zip");
    let files = read(archive).expect("a valid archive");
    let source = SubmittedFile::Text("mod log;\n".repeat(100).as_bytes().into());
    assert_eq!(files[Path::new("raft/src/lib.rs")], source);
    assert!(
        read(include_bytes!("bzip2.zip")).unwrap_err().message.contains("compressed with bzip2")
    );
    assert!(read(&archive[..60]).unwrap_err().message.starts_with("cannot be unpacked"));
}

#[test]
fn no_path_leads_out() {
    for path in ["../../raft/src/lib.rs", "/raft/src/lib.rs", "a/../raft/./src/lib.rs"] {
        assert_eq!(sanitize_archive_path(path.as_bytes()), Path::new("raft/src/lib.rs"), "{path}");
        for archive in [zip(&[(path, b"")]), tar_gz(&[(path, b"")])] {
            let files = unpacked(archive, &UnpackBudget::for_size(0)).expect("a valid archive");
            assert_eq!(files.keys().collect::<Vec<_>>(), [Path::new("raft/src/lib.rs")], "{path}");
        }
    }
}

#[test]
fn an_archive_that_unpacks_to_too_much_is_refused_with_the_limit() {
    const MIB: usize = 1 << 20;
    let much = vec![0; 3 * MIB];
    let skipped = tar_gz(&[SOURCE, ("target/debug/raft", &much)]);
    assert!(skipped.len() < MIB / 10);
    let problem = |archive: &[u8], (unpacked_mib, kept_mib): (usize, usize)| {
        let limits = UnpackBudget::new((unpacked_mib * MIB) as u64, (kept_mib * MIB) as u64);
        unpacked(archive.to_vec(), &limits).expect_err("the archive is too large").message
    };
    let all = "cannot be unpacked: it has more than 2 MiB of files";
    assert_eq!(problem(&skipped, (2, 2)), all);
    let files = unpacked(skipped, &UnpackBudget::for_size(0)).expect("a valid archive");
    assert_eq!((files.len(), &files[Path::new("target")]), (2, &SubmittedFile::Skipped));
    let sources = zip(&[("raft/src/lib.rs", &much)]);
    assert_eq!(problem(&sources, (9, 2)), "cannot be unpacked: it has more than 2 MiB of sources");
}

#[test]
fn what_is_damaged_or_no_archive_is_refused_whole() {
    let mut half = tar_gz(&[SOURCE, ("raft/src/log.rs", b"fn")]);
    half.truncate(half.len() / 2);
    let why =
        unpacked(half.clone(), &UnpackBudget::for_size(0)).expect_err("the archive is damaged");
    assert!(why.message.starts_with("cannot be unpacked: "), "{why}");
    let files =
        unpacked(zip(&[("a.tgz", &half)]), &UnpackBudget::for_size(0)).expect("a valid zip");
    assert!(
        matches!(files.values().collect::<Vec<_>>()[..], [SubmittedFile::InvalidRequest(_)]),
        "{files:?}"
    );
    let why =
        unpacked(b"Rar!\x1a\x07".to_vec(), &UnpackBudget::for_size(0)).expect_err("unsupported");
    assert!(why.message.starts_with("is an archive in an unsupported format: unpack it"), "{why}");
}

#[test]
fn a_backslash_within_a_character_is_not_a_separator() {
    assert_eq!(sanitize_archive_path(b"\xd5\\\xc8\xfd/src"), Path::new("%D5%5C%C8%FD/src"));
    assert_eq!(sanitize_archive_path(b"\xd5\xc5\\src"), Path::new("%D5%C5/src"));
}

#[test]
fn a_folder_is_listed_without_its_neighbors() {
    let paths = ["al", "al/a", "al/z/z", "al b/a", "al.zip/a", "ak/a", "alice/a"];
    let files = SubmittedFiles::from(paths.map(|path| (PathBuf::from(path), SubmittedFile::Other)));
    let found: Vec<_> = entries_within(&files, Path::new("al")).map(|(path, _)| path).collect();
    assert_eq!(found, paths[..3].iter().map(Path::new).collect::<Vec<_>>());
}

#[test]
fn one_students_archive_cannot_use_up_the_limits_of_the_class() {
    let much = vec![0; 1 << 20];
    let greedy = zip(&[("a.rs", &much), ("b.rs", &much), ("c.rs", &much), ("d.rs", &much)]);
    let class = zip(&[("ann.zip", &greedy), ("ben.zip", &zip(&[("lib.rs", &much)]))]);
    let files = unpacked(class, &UnpackBudget::new(9 << 19, 9 << 19)).expect("a valid archive");
    assert!(matches!(files[Path::new("ann.zip")], SubmittedFile::InvalidRequest(_)));
    assert_eq!(files[Path::new("ben.zip")], SubmittedFile::Folder);
}

#[test]
fn the_kit_takes_no_memory_and_a_limit_of_the_class_blames_no_upload() {
    let much = vec![0; 1 << 10];
    let names: Vec<String> = (0..40).map(|number| format!("{number}.zip")).collect();
    for pack in [zip, tar_gz] {
        let read = |path: &str| {
            let upload = pack(&[SOURCE, (path, &much)]);
            let class = pack(&Vec::from_iter(names.iter().map(|name| (&**name, &upload[..]))));
            unpacked(class, &UnpackBudget::new(1 << 30, 32 << 10))
        };
        let files = read("my raft/kit/labrt/src/lib.rs").expect("the class fits");
        assert!(names.iter().all(|name| files[Path::new(name)] == SubmittedFile::Folder));
        assert!(read("my raft/raft/src/log.rs").unwrap_err().message.ends_with("MiB of sources"));
    }
}
