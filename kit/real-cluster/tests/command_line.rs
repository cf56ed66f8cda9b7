//! The command lines of the programs: wrong options, and what `--fresh` deletes.

#![forbid(unsafe_code)]

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

const CLUSTER: &str = env!("CARGO_BIN_EXE_raftlab-cluster");

#[test]
fn a_wrong_command_line_is_named() {
    let server = env!("CARGO_BIN_EXE_raftlab-server");
    let client = env!("CARGO_BIN_EXE_raftlab-client");
    for (program, words, code, start) in [
        (CLUSTER, "--servers x", 2, "error: --servers: cannot parse argument \"x\""),
        (CLUSTER, "--servers=10", 2, "error: --servers is 10"),
        (CLUSTER, "--fresh=1", 2, "error: unexpected argument for option '--fresh'"),
        (CLUSTER, "word", 2, "error: unexpected argument \"word\""),
        (server, "--id", 2, "error: missing argument for option '--id'"),
        (server, "--id 0", 2, "error: missing --config FILE"),
        (server, "-V", 0, "raftlab-server 20"),
        (client, "get x --y", 2, "error: invalid option '--y'"),
        (client, "put -h", 0, "Reads and writes keys"),
    ] {
        let output = Command::new(program).args(words.split(' ')).output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.code() == Some(code) && printed.starts_with(start), "{printed}");
    }
}

#[test]
fn a_fresh_cluster_deletes_only_the_files_of_the_old_one() {
    let folder = tempfile::tempdir().unwrap();
    let own = ["server-7.log", "data/server-7/journal"];
    let others = ["notes.txt", "server-old.log", "data/notes.txt", "data/server-7.bak/journal"];
    assert!(start_fresh(folder.path(), "--servers=2").status.success());
    for file in own.iter().chain(&others) {
        let file = folder.path().join(file);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, "old").unwrap();
    }
    let output = start_fresh(folder.path(), "--servers=1");
    assert!(output.status.success(), "{output:?}");
    assert_eq!(own.map(|file| folder.path().join(file).exists()), [false; 2]);
    assert_eq!(others.map(|file| folder.path().join(file).exists()), [true; 4]);
    let config = fs::read_to_string(folder.path().join("cluster.toml")).unwrap();
    assert_eq!(config.matches("[[server]]").count(), 1);
}

#[test]
fn a_fresh_cluster_keeps_a_file_that_the_operator_wrote() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("cluster.toml");
    let old_data = folder.path().join("data/server-0/old");
    assert!(start_fresh(folder.path(), "--servers=1").status.success());
    let generated = fs::read_to_string(&file).unwrap();
    for (text, starts) in [
        (generated.replace("play", "mine"), true),
        (generated.replace("name =", "data = \"elsewhere\"\nname ="), false),
        (String::from("half written"), false),
    ] {
        fs::write(&file, &text).unwrap();
        fs::write(&old_data, "old").unwrap();
        let output = start_fresh(folder.path(), "--servers=1");
        assert_eq!(output.status.success(), starts, "{output:?}");
        assert_eq!(old_data.exists(), !starts);
        assert_eq!(fs::read_to_string(&file).unwrap(), text);
    }
}

/// Starts a new cluster, which ends as soon as it has a leader.
fn start_fresh(folder: &Path, servers: &str) -> Output {
    let mut command = Command::new(CLUSTER);
    command.args(["--fresh", servers, "--data"]).arg(folder).stdin(Stdio::null());
    command.output().unwrap()
}
