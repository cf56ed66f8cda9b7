//! The services of both editions: the sessions on their pages, and that they never mix.

#![forbid(unsafe_code)]

use labdisk::{Options, Sync};
use raftlab::Config;
use raftlab::local_cluster::LocalCluster;
use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

const SERVICE_LINE: &str = "service = \"kvraft1\"\n";

#[test]
fn the_session_of_the_default_edition_runs_as_its_page_shows() {
    play_session("kvraft", "docs/3a-key-value-service.md");
}

#[test]
fn the_session_of_2026_runs_as_its_page_shows() {
    play_session("kvraft1", "editions/2026/docs/4b-key-value-service.md");
}

fn play_session(service: &str, page: &str) {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(page);
    let page = fs::read_to_string(page).unwrap();
    let (_, session) = page.split_once("$ make cluster FRESH=1\n").expect("a session");
    let (session, _) = session.split_once("```").unwrap();
    let exchanges = session.split("> ").skip(1).filter_map(|text| text.split_once('\n'));
    let (commands, expected): (Vec<&str>, Vec<&str>) = exchanges.unzip();
    assert!(commands.contains(&"kill leader") && commands.contains(&"kill all"), "{commands:?}");

    let folder = tempfile::tempdir().unwrap();
    let mut cluster = start(folder.path(), service, &[]);
    writeln!(cluster.stdin.take().unwrap(), "{}", commands.join("\n")).unwrap();
    let (code, printed) = result(cluster.wait_with_output().unwrap());
    assert_eq!(printed.split("> ").skip(1).collect::<Vec<_>>(), expected, "{printed}");
    assert_eq!(code, 0);
    for server in Config::read(&folder.path().join("cluster.toml")).unwrap().servers {
        let address: SocketAddr = server.listen.unwrap_or(server.address).parse().unwrap();
        assert!(address.ip().is_loopback(), "{address}");
    }
}

#[test]
fn a_server_refuses_the_data_of_the_other_service_and_changes_nothing() {
    for (writer, reader) in [("kvraft", "kvraft1"), ("kvraft1", "kvraft")] {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        let run =
            |service| result(start(folder, service, &["--servers=1"]).wait_with_output().unwrap());
        assert_eq!(run(writer).0, 0);
        let before = files_in(&folder.join("data/server-0"));

        let (code, said) = result(start(folder, reader, &["--fresh"]).wait_with_output().unwrap());
        assert!(code == 2 && said.contains(&format!("has a cluster of {writer},")), "{said}");

        let mut server = Command::new(env!("CARGO_BIN_EXE_raftlab-server"));
        server.args(["--id=0", "--config"]).arg(config_for(folder, reader));
        let (code, said) = result(server.output().unwrap());
        assert!(code == 2 && said.contains(&format!("contains data of {writer},")), "{said}");
        assert_eq!(files_in(&folder.join("data/server-0")), before);
        assert_eq!(run(writer).0, 0);
    }
}

#[test]
fn the_client_takes_and_shows_versions() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = start(folder.path(), "kvraft1", &["--servers=1"]);
    // The help appears when the cluster has a leader.
    let mut help = BufReader::new(cluster.stdout.take().unwrap());
    help.read_line(&mut String::new()).unwrap();
    let client = |service, words: &str| {
        let mut client = Command::new(env!("CARGO_BIN_EXE_raftlab-client"));
        client.arg("--config").arg(config_for(folder.path(), service)).args(words.split(' '));
        result(client.output().unwrap())
    };
    for (words, code, start) in [
        ("get x", 0, "\n\"x\" has no value"),
        ("put x a 1", 3, "error: refused: x does not exist"),
        ("put x -5 0", 0, ""),
        ("put x b 0", 3, "error: refused: x has another version"),
        ("put x b", 2, "error: kvraft1 takes only put KEY VALUE VERSION"),
        ("put x b one", 2, "error: \"one\" is not a version"),
        ("append x b", 2, "error: kvraft1 takes only"),
        ("get x", 0, "-5\nversion 1\n"),
    ] {
        let ended = client("kvraft1", words);
        assert!(ended.0 == code && ended.1.starts_with(start), "{words}: {ended:?}");
    }
    assert!(client("kvraft", "status").1.contains("does not answer"));
    assert!(cluster.wait().unwrap().success());
    let (code, said) = client("kvraft1", "put x b 1 --timeout=1");
    assert!(code == 1 && said.contains("its outcome is unknown"), "{said}");
}

#[test]
fn a_stored_cluster_of_2026_keeps_its_values_and_versions() {
    let folder = tempfile::tempdir().unwrap();
    let sample = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/kit-39d43d2");
    restore(&sample, folder.path());
    let mut cluster = start(folder.path(), "kvraft1", &[]);
    // The help appears when the cluster has a leader.
    let mut help = BufReader::new(cluster.stdout.take().unwrap());
    help.read_line(&mut String::new()).unwrap();
    let expected = fs::read_to_string(sample.join("expected.txt")).unwrap();
    for exchange in expected.split("get ").skip(1) {
        let (key, answer) = exchange.split_once('\n').unwrap();
        let mut client = Command::new(env!("CARGO_BIN_EXE_raftlab-client"));
        client.arg("--config").arg(folder.path().join("cluster.toml"));
        let (code, said) = result(client.args(["--timeout=60", "get", key]).output().unwrap());
        assert!(code == 0 && said.starts_with(answer), "{key}: {said}");
    }
    assert!(cluster.wait().unwrap().success());
}

/// Creates a cluster of three servers with the stored disks of the cluster `sample`.
fn restore(sample: &Path, folder: &Path) {
    // This finds free ports and writes `cluster.toml`. It starts nothing.
    LocalCluster::open(folder, 3, SERVICE_LINE).unwrap();
    let config = folder.join("cluster.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap().replace("play", "sample")).unwrap();
    for id in 0..3 {
        let data = folder.join(format!("data/server-{id}"));
        fs::create_dir_all(&data).unwrap();
        fs::copy(sample.join(format!("server-{id}.journal")), data.join("journal")).unwrap();
        fs::copy(sample.join(format!("server-{id}.json")), data.join("members.json")).unwrap();
    }
}

#[test]
fn chaos_at_the_prompt_first_ends_the_typed_faults() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = start(folder.path(), "kvraft1", &[]);
    writeln!(cluster.stdin.take().unwrap(), "cut 0\nstop 1\nkill 2\nchaos 1").unwrap();
    let (_, printed) = result(cluster.wait_with_output().unwrap());
    assert!(printed.contains("no write was lost"), "{printed}");
}

#[test]
fn a_panic_of_a_server_is_shown_with_its_line() {
    let folder = tempfile::tempdir().unwrap();
    let options = Options { owner: "server 0 of cluster play".into(), sync: Sync::Never };
    let disk = labdisk::open(&folder.path().join("data/server-0"), &options).unwrap();
    disk.save(b"not the state of a Raft".to_vec(), Default::default());
    drop(disk);
    let cluster = start(folder.path(), "kvraft", &["--servers=1"]);
    let (_, said) = result(cluster.wait_with_output().unwrap());
    assert!(said.contains("S0 ended unexpectedly: error: raft/src/"), "{said}");
}

fn start(folder: &Path, service: &str, options: &[&str]) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftlab-cluster"));
    command.args(["--service", service, "--data"]).arg(folder).args(options);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

/// Writes a copy of the cluster's file that names this service, and returns its path.
fn config_for(folder: &Path, service: &str) -> PathBuf {
    let text = fs::read_to_string(folder.join("cluster.toml")).unwrap().replace(SERVICE_LINE, "");
    let copy = folder.join("copy.toml");
    fs::write(&copy, format!("service = {service:?}\n{text}")).unwrap();
    copy
}

/// Returns a program's exit code, and its output followed by its errors.
fn result(output: Output) -> (i32, String) {
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().expect("no signal"), printed)
}

fn files_in(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let files = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    files.map(|file| (file.clone(), fs::read(file).unwrap())).collect()
}
