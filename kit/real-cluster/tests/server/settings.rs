//! Files that would make a cluster unsafe.

use super::ServerProcesses;
use rustix::process::Signal;
use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};

/// Waits until a program logs these words.
fn line_with(program: &mut Child, words: &str) -> String {
    let mut lines = BufReader::new(program.stderr.as_mut().unwrap()).lines();
    lines.find(|line| line.as_ref().unwrap().contains(words)).expect(words).unwrap()
}

#[test]
fn a_server_without_tls_refuses_other_machines_before_it_touches_its_disk() {
    let mut cluster = ServerProcesses::new(1);
    let text = fs::read_to_string(cluster.file()).unwrap();
    // No machine has this address, so a server that tried to listen would give another reason.
    fs::write(cluster.file(), text + "listen = '192.0.2.1:7001'\n").unwrap();
    cluster.assert_refused(0, &[], "could read and change every key");
    assert!(!cluster.data(0).exists());
}

#[test]
fn a_client_with_another_file_is_refused_and_does_not_learn_the_name() {
    let mut cluster = ServerProcesses::with(2, "sync = false\nfounders = 1\n");
    cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "1");
    let text = fs::read_to_string(cluster.file()).unwrap();
    let second = &text[text.find("[[server]]\nid = 1").unwrap()..];
    let ours = "this server has 2 [[server]], founders = 1 and sync = false, but the caller has";
    for (from, to, reason) in [
        ("founders = 1", "", format!("{ours} 2 [[server]], no founders and")),
        ("sync = false", "", format!("{ours} 2 [[server]], founders = 1 and sync = true")),
        (second, "", format!("{ours} 1 [[server]]")),
        ("play", "other", String::from("this is not cluster \"other\"")),
    ] {
        fs::write(cluster.file(), text.replace(from, to)).unwrap();
        let mut client =
            cluster.client_command("--timeout 60 put x 2").stderr(Stdio::piped()).spawn().unwrap();
        let said = line_with(&mut client, "refused the connection");
        client.kill().and_then(|()| client.wait()).unwrap();
        assert!(said.contains(&reason) && !said.contains("play"), "{said}");
    }
    fs::write(cluster.file(), text).unwrap();
    assert_eq!(cluster.clients().get("x").as_deref(), Some("1"));
}

#[test]
fn a_server_with_other_founders_is_refused_and_so_is_its_data() {
    let mut cluster = ServerProcesses::with(3, "sync = false\nfounders = 1\n");
    cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "1");
    let text = fs::read_to_string(cluster.file()).unwrap();
    fs::write(cluster.file(), text.replace("founders = 1", "")).unwrap();
    let other = cluster.start(1, &["--log", "warn"]);
    let said = line_with(&mut cluster.servers[other], "refused the connection");
    assert!(said.contains("founders = 1") && said.contains("no founders"), "{said}");
    cluster.servers[other].kill().and_then(|()| cluster.servers[other].wait()).unwrap();
    fs::write(cluster.file(), text).unwrap();
    cluster.assert_refused(1, &[], "began with 3 of the servers as founders");
}

#[test]
fn a_cluster_does_not_grow_by_its_file() {
    let mut cluster = ServerProcesses::new(3);
    let three = fs::read_to_string(cluster.file()).unwrap();
    let second = three.find("[[server]]\nid = 1").unwrap();
    fs::write(cluster.file(), &three[..second]).unwrap();
    let server = cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "1");
    cluster.signal(server, Signal::TERM);
    cluster.end(server);
    fs::write(cluster.file(), three).unwrap();
    let server = cluster.start(0, &[]);
    let (status, said) = cluster.end(server);
    assert_eq!(status.code(), Some(2));
    let expected = "belongs to a cluster of 1 server, but the cluster's file lists 3";
    assert!(said.contains(expected), "{said}");
}
