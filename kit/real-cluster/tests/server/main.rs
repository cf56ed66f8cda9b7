//! The programs of the server and the client: how they end, and when they refuse to run.

#![forbid(unsafe_code)]

mod settings;

use kvraft::ServerId;
use labrt::thread;
use labrt::time::{Duration, Instant};
use raftlab::local_cluster::LocalCluster;
use raftlab::{ClusterClient, Config};
use rustix::process::{Pid, Signal, kill_process};
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use tempfile::TempDir;

/// A cluster on this machine. Dropping it ends its servers.
struct ServerProcesses {
    folder: TempDir,
    servers: Vec<Child>,
}

impl Drop for ServerProcesses {
    fn drop(&mut self) {
        for server in &mut self.servers {
            let _ = server.kill();
            let _ = server.wait();
        }
    }
}

impl ServerProcesses {
    fn new(servers: usize) -> ServerProcesses {
        ServerProcesses::with(servers, "sync = false\n")
    }

    fn with(servers: usize, settings: &str) -> ServerProcesses {
        let folder = TempDir::new().unwrap();
        // This finds free ports and writes `cluster.toml`. It starts nothing.
        LocalCluster::open(folder.path(), servers, settings).unwrap();
        ServerProcesses { folder, servers: Vec::new() }
    }

    /// Returns the path of the configuration.
    fn file(&self) -> PathBuf {
        self.folder.path().join("cluster.toml")
    }

    /// Starts a server. Returns the index of its process.
    fn start(&mut self, id: usize, options: &[&str]) -> usize {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftlab-server"));
        command.args(["--log", "error", "--id", &id.to_string(), "--config"]);
        command.arg(self.file()).args(options).stderr(Stdio::piped());
        self.servers.push(command.spawn().unwrap());
        self.servers.len() - 1
    }

    fn clients(&self) -> ClusterClient {
        ClusterClient::connect(&Config::read(&self.file()).unwrap()).unwrap()
    }

    /// Waits until a server ends by itself. Returns its exit status and its output.
    fn end(&mut self, place: usize) -> (ExitStatus, String) {
        let mut said = String::new();
        self.servers[place].stderr.take().unwrap().read_to_string(&mut said).unwrap();
        (self.servers[place].wait().unwrap(), said)
    }

    fn signal(&self, place: usize, signal: Signal) {
        kill_process(Pid::from_child(&self.servers[place]), signal).unwrap();
    }

    fn kill(&mut self, place: usize) {
        self.signal(place, Signal::KILL);
        self.end(place);
    }

    fn data(&self, id: usize) -> PathBuf {
        self.folder.path().join(format!("data/server-{id}"))
    }

    /// Checks that the server refuses to run, for this reason.
    fn assert_refused(&mut self, id: usize, options: &[&str], reason: &str) {
        let server = self.start(id, options);
        let (status, said) = self.end(server);
        assert!(status.code() == Some(2) && said.contains(reason), "{status}: {said}");
    }

    fn client_command(&self, words: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftlab-client"));
        command.arg("--config").arg(self.file()).args(words.split(' '));
        command
    }

    /// Runs the client. Returns its exit code, and its output followed by its errors.
    fn client(&self, words: &str) -> (Option<i32>, String) {
        let output = self.client_command(words).output().unwrap();
        (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }

    /// Gives the servers the disks that an earlier kit stored for the cluster `name`. Returns the
    /// stored keys and values, as one `key=value` per line.
    fn restore(&self, sample: &str, name: &str) -> String {
        let text = fs::read_to_string(self.file()).unwrap();
        fs::write(self.file(), text.replace("play", name)).unwrap();
        let sample = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests").join(sample);
        let stored = |id, extension| sample.join(format!("server-{id}.{extension}"));
        for id in (0..).take_while(|id| stored(*id, "journal").exists()) {
            fs::create_dir_all(self.data(id)).unwrap();
            fs::copy(stored(id, "journal"), self.data(id).join("journal")).unwrap();
            if stored(id, "json").exists() {
                fs::copy(stored(id, "json"), self.data(id).join("members.json")).unwrap();
            }
        }
        fs::read_to_string(sample.join("expected.txt")).unwrap()
    }

    /// Waits until these servers are in the leader's term.
    fn wait_for(&self, ids: &[usize]) {
        let clients = self.clients();
        wait_until("the servers follow a leader", || {
            let (leader, statuses) = (clients.leader(), clients.statuses());
            let term = |id: &usize| statuses[*id].as_ref().map(|status| status.term);
            leader.is_some_and(|(_, leader)| ids.iter().all(|id| term(id) == Some(leader.term)))
        });
    }
}

/// A time limit that only a cluster without a majority reaches.
const AMPLE: Duration = Duration::from_secs(60);

fn wait_until(what: &str, mut holds: impl FnMut() -> bool) {
    let began = Instant::now();
    while !holds() {
        assert!(began.elapsed() < AMPLE, "still waiting until {what}");
        thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn a_server_ends_when_it_is_told_to_and_goes_on_from_its_disk() {
    let mut cluster = ServerProcesses::new(1);
    let clients = cluster.clients();
    let server = cluster.start(0, &[]);
    clients.clerk().put("x", "1");
    clients.clerk().put("empty", "");
    assert_eq!(clients.get("empty").as_deref(), Some(""));
    assert_eq!(clients.get("nobody"), None);
    cluster.signal(server, Signal::TERM);
    assert_eq!(cluster.end(server).0.code(), Some(0));
    cluster.start(0, &[]);
    assert_eq!(clients.get("x").as_deref(), Some("1"));
}

#[test]
fn a_server_that_lost_its_data_ends_until_it_is_told_that_this_is_known() {
    let mut cluster = ServerProcesses::new(2);
    let clients = cluster.clients();
    let (first, second) = (cluster.start(0, &[]), cluster.start(1, &[]));
    clients.clerk().put("x", "1");
    let data = cluster.folder.path().join("data");
    // Wait until each server has seen the other.
    let has_met = |id: usize| {
        let known = fs::read_to_string(data.join(format!("server-{id}/members.json")));
        known.is_ok_and(|known| known.matches("null").count() == 1)
    };
    wait_until("the servers connect", || has_met(0) && has_met(1));
    cluster.signal(second, Signal::KILL);
    cluster.end(second);
    fs::remove_dir_all(data.join("server-1")).unwrap();
    let second = cluster.start(1, &[]);
    let (status, said) = cluster.end(second);
    assert_eq!(status.code(), Some(2), "{said}");
    assert!(said.contains("S1 has lost its data: S0 remembers data"), "{said}");
    cluster.start(1, &["--data-is-lost"]);
    assert_eq!(clients.get("x").as_deref(), Some("1"));
    cluster.signal(first, Signal::TERM);
}

#[test]
fn a_new_journal_never_has_the_number_of_a_lost_one() {
    let mut cluster = ServerProcesses::new(1);
    let server = cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "1");
    cluster.signal(server, Signal::KILL);
    cluster.end(server);
    let data = cluster.folder.path().join("data/server-0");
    let lost = fs::read_to_string(data.join("members.json")).unwrap();
    fs::remove_file(data.join("journal")).unwrap();
    // The first start creates a journal, but fails to write the number of the data directory.
    let in_the_way = data.join("members.json.next");
    fs::create_dir(&in_the_way).unwrap();
    let server = cluster.start(0, &[]);
    let (status, said) = cluster.end(server);
    assert!(status.code() == Some(2) && said.contains("cannot write"), "{said}");
    assert!(data.join("journal").exists());
    fs::remove_dir(&in_the_way).unwrap();
    cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "2");
    assert_ne!(fs::read_to_string(data.join("members.json")).unwrap(), lost);
}

#[test]
fn a_cluster_of_an_earlier_release_changes_its_members() {
    let mut cluster = ServerProcesses::new(3);
    cluster.restore("kit-2026.2", "sample");
    for id in 0..3 {
        cluster.start(id, &[]);
    }
    cluster.wait_for(&[0, 1, 2]);
    let clients = cluster.clients();
    let expected = Some("after-the-snapshot".to_owned());
    assert_eq!(clients.get("x"), expected);
    for (joins, refused) in [(false, "S2 is not a member"), (true, "S2 is already a member")] {
        assert_eq!(clients.change_members(2, joins), Ok(()));
        assert_eq!(clients.change_members(2, joins), Err(refused.to_owned()));
    }
    assert_eq!(clients.get("x"), expected);
}

#[test]
fn stored_clusters_keep_their_keys_and_members() {
    for (sample, name, servers, founders, members) in [
        ("kit-2026.2", "sample", 3, "", &[0, 1, 2][..]),
        ("kit-2026.2", "sample", 3, "founders = 3", &[0, 1, 2]),
        ("kit-3bc8241/cluster-data", "example", 3, "", &[0, 1, 2]),
        ("kit-3bc8241/cluster-members", "example", 5, "founders = 3", &[1, 2, 3]),
        ("kit-786efc8", "example", 4, "founders = 3", &[0, 1, 2, 3]),
    ] {
        let mut cluster = ServerProcesses::with(servers, &format!("sync = false\n{founders}\n"));
        let expected = cluster.restore(sample, name);
        for id in 0..servers {
            cluster.start(id, &[]);
        }
        let clients = cluster.clients();
        let mut clerk = clients.clerk();
        for (key, value) in expected.lines().map(|line| line.split_once('=').unwrap()) {
            assert_eq!(clerk.get(key), value, "{key} of {sample}");
        }
        let is_right = |(_, leader): (_, raftlab::Status)| {
            leader.members == members.iter().copied().map(ServerId).collect()
        };
        wait_until("the leader has the stored members", || clients.leader().is_some_and(is_right));
        cluster.wait_for(members);
    }
}

#[test]
fn an_upgrade_cannot_list_spare_servers() {
    let mut cluster = ServerProcesses::with(5, "sync = false\nfounders = 3\n");
    cluster.restore("kit-2026.2", "sample");
    cluster.assert_refused(0, &[], "comes from a cluster without spare servers");
    // The refusal records nothing, so the earlier list still works.
    assert!(!cluster.data(0).join("members.json").exists());
}

#[test]
fn an_older_copy_of_a_journal_is_refused() {
    let mut cluster = ServerProcesses::with(1, "");
    let (journal, record) = (cluster.data(0).join("journal"), cluster.data(0).join("members.json"));
    let server = cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "before");
    cluster.kill(server);
    let older = fs::read(&journal).unwrap();
    let server = cluster.start(0, &[]);
    cluster.clients().clerk().put("x", "after");
    let is_noted = || !fs::read_to_string(&record).unwrap().contains("\"outgrown\": []");
    wait_until("the server has recorded that it saved more", is_noted);
    cluster.kill(server);
    let latest = fs::read(&journal).unwrap();
    fs::write(&journal, older).unwrap();
    cluster.assert_refused(0, &[], "contains an older copy");
    fs::write(&journal, latest).unwrap();
    cluster.start(0, &[]);
    assert_eq!(cluster.clients().get("x").as_deref(), Some("after"));
}

#[test]
fn a_lost_disk_is_replaced_again_and_again_despite_wrong_commands() {
    let mut cluster = ServerProcesses::with(3, "sync = false\nfounders = 3\n");
    let [first, _, mut server] = [0, 1, 2].map(|id| cluster.start(id, &[]));
    let clients = cluster.clients();
    clients.clerk().put("x", "1");
    for round in 0..2 {
        cluster.wait_for(&[0, 1, 2]);
        cluster.kill(server);
        if round == 0 {
            cluster.assert_refused(2, &["--data-is-lost"], "needs an empty disk");
        }
        fs::remove_dir_all(cluster.data(2)).unwrap();
        if round == 0 {
            let refused = clients.change_members_within(1, false, AMPLE).unwrap_err();
            assert!(refused.starts_with("cannot remove S1: the members S0 S2 would"), "{refused}");
            cluster.assert_refused(2, &["--data-is-lost"], "S2 is still a member");
        }
        assert_eq!(clients.change_members_within(2, false, AMPLE), Ok(()));
        server = cluster.start(2, &["--data-is-lost"]);
        wait_until("S2 answers", || clients.statuses()[2].is_some());
        assert_eq!(clients.change_members_within(2, true, AMPLE), Ok(()));
    }
    // The majority now needs the server that returned.
    cluster.kill(first);
    assert_eq!(clients.get("x").as_deref(), Some("1"));
}

#[test]
fn every_command_ends_without_a_majority() {
    let cluster = ServerProcesses::with(3, "founders = 2\n");
    thread::scope(|scope| {
        for (words, code, message) in [
            ("get x", 1, "no answer within 1 s"),
            ("put x 1", 1, "The write may still take effect"),
            ("append x 1", 1, "The write may still take effect"),
            ("bench --seconds 1 --clients 1", 1, "no answer within 2 s"),
            ("add 2", 2, "cannot add S2: no leader answered within 1 s"),
            ("remove 1", 2, "cannot remove S1: no leader answered within 1 s"),
            ("bench --bytes 70000000", 2, "--bytes is 70000000: it must be at most 1048568"),
            ("bench --clients 70000000", 2, "it must be from 1 to 10000"),
        ] {
            let cluster = &cluster;
            scope.spawn(move || {
                let (ended, said) = cluster.client(&format!("--timeout 1 {words}"));
                assert!(ended == Some(code) && said.contains(message), "{words}: {said}");
            });
        }
    });
}

#[test]
fn keys_and_values_may_begin_with_a_dash() {
    let mut cluster = ServerProcesses::new(1);
    cluster.start(0, &[]);
    cluster.wait_for(&[0]);
    for words in ["put -n -5 --timeout 0", "append -n -h", "append -- -n --x"] {
        assert_eq!(cluster.client(words).0, Some(0), "{words}");
    }
    assert_eq!(cluster.client("get -n"), (Some(0), "-5-h--x\n".to_owned()));
}

#[test]
fn a_full_disk_at_the_start_has_the_exit_code_of_a_failed_save() {
    let mut cluster = ServerProcesses::new(1);
    // The first start cannot write the journal. The second start finds a restored journal, and
    // cannot write `members.json`.
    for file in ["journal", "members.json"] {
        let mut command = Command::new("sh");
        command.args(["-c", "trap '' XFSZ; ulimit -f 0; exec \"$@\"", "sh"]);
        command.args([env!("CARGO_BIN_EXE_raftlab-server"), "--id", "0", "--config"]);
        let output = command.arg(cluster.file()).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(74) && said.contains(file), "{said}");
        cluster.restore("kit-2026.2", "sample");
        // A start with room converts the journal to the present format.
        let server = cluster.start(0, &[]);
        cluster.wait_for(&[0]);
        cluster.kill(server);
        std::fs::remove_file(cluster.data(0).join("members.json")).unwrap();
    }
}

#[test]
fn a_measurement_deletes_nothing_in_the_data_directory() {
    let cluster = ServerProcesses::new(1);
    let data = cluster.folder.path();
    let notes = data.join("bench/notes.txt");
    fs::create_dir(data.join("bench")).unwrap();
    fs::write(&notes, "mine").unwrap();
    let stored = fs::read(cluster.file()).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftlab-cluster"));
    command.args(["--bench", "--servers", "1", "--data"]).arg(data).stdout(Stdio::null());
    let mut bench = command.spawn().unwrap();
    wait_until("the measurement has created its cluster", || {
        fs::read_dir(data).unwrap().any(|it| it.unwrap().path().join("cluster.toml").exists())
    });
    bench.kill().unwrap();
    bench.wait().unwrap();
    assert_eq!(fs::read(cluster.file()).unwrap(), stored);
    assert_eq!(fs::read_to_string(notes).unwrap(), "mine");
}
