//! Servers that may connect to each other, and servers that must not.

use super::*;
use std::fs;
use std::path::PathBuf;
use tempfile::TempDir;

struct Directories(TempDir);

impl Directories {
    fn new() -> Directories {
        Directories(TempDir::new().unwrap())
    }

    fn directory(&self, id: usize) -> PathBuf {
        let directory = self.0.path().join(format!("server-{id}"));
        fs::create_dir_all(&directory).unwrap();
        directory
    }

    /// Starts a server with a journal, or without one if `is_new` is true.
    fn start(&self, id: usize, servers: usize, is_new: bool) -> MembershipGuard {
        let directory = self.directory(id);
        if is_new {
            delete_record(&directory).unwrap();
        }
        MembershipGuard::open(&directory, id, servers, &StartConditions::default()).unwrap()
    }
}

/// Connects one server to another, and returns the second server's answer.
fn connect(from: &MembershipGuard, to: &MembershipGuard) -> Result<Option<String>, String> {
    let told = serde_json::from_str(&from.tell(&format!("S{}", to.id))).unwrap();
    to.check_greeting(from.id, &told)
}

#[test]
fn servers_that_start_again_are_known() {
    let cluster = Directories::new();
    let [one, other] = [0, 1].map(|id| cluster.start(id, 3, true));
    assert_eq!((connect(&one, &other), connect(&other, &one)), (Ok(None), Ok(None)));
    // One server starts late, and the others restart.
    let late = cluster.start(2, 3, true);
    let [one, other] = [0, 1].map(|id| cluster.start(id, 3, false));
    for (from, to) in [(&one, &other), (&other, &one), (&late, &one), (&one, &late)] {
        assert_eq!(connect(from, to), Ok(None));
    }
}

#[test]
fn data_keeps_the_founders_with_which_it_began() {
    let cluster = Directories::new();
    let opens = |id, founders| {
        let opening = StartConditions { founders, ..StartConditions::default() };
        MembershipGuard::open(&cluster.directory(id), id, 5, &opening).is_ok()
    };
    assert_eq!([None, Some(3), Some(5)].map(|it| opens(0, it)), [true, false, true]);
    assert_eq!([Some(3), None, Some(3)].map(|it| opens(1, it)), [true, false, true]);
}

#[test]
fn a_server_that_lost_its_data_is_noticed_until_that_is_known() {
    let cluster = Directories::new();
    let [one, other] = [0, 1].map(|id| cluster.start(id, 2, true));
    assert_eq!(connect(&other, &one), Ok(None));
    // Even if only the journal is lost, the server counts as having lost its data.
    let other = cluster.start(1, 2, true);
    let refused = connect(&other, &one).unwrap().unwrap();
    assert!(refused.starts_with("S1 had other data before"), "{refused}");
    let lost = connect(&one, &other).unwrap_err();
    assert!(lost.starts_with("S1 has lost its data: S0 remembers data"), "{lost}");
    // The operator confirms the loss once.
    MembershipGuard::open(
        &cluster.directory(1),
        1,
        2,
        &StartConditions { replaces: true, ..StartConditions::default() },
    )
    .unwrap();
    let other = cluster.start(1, 2, false);
    assert_eq!((connect(&one, &other), connect(&other, &one)), (Ok(None), Ok(None)));
    // The next loss is detected again.
    let other = cluster.start(1, 2, true);
    assert!(connect(&one, &other).is_err());
}

#[test]
fn a_file_of_a_later_version_is_refused() {
    let cluster = Directories::new();
    let file = cluster.directory(0).join(RECORD_FILE);
    fs::write(&file, r#"{"version": 2, "other": true}"#).unwrap();
    let problem = MembershipGuard::open(&cluster.directory(0), 0, 3, &StartConditions::default())
        .err()
        .unwrap();
    assert!(
        problem.contains("has version 2, but this program reads versions up to 1"),
        "{problem}"
    );
    fs::write(&file, "{").unwrap();
    let problem = MembershipGuard::open(&cluster.directory(0), 0, 3, &StartConditions::default())
        .err()
        .unwrap();
    assert!(problem.contains("is damaged"), "{problem}");
}

#[test]
fn an_older_copy_of_a_directory_is_refused_at_every_start() {
    let cluster = Directories::new();
    let [one, _] = [0, 1].map(|id| cluster.start(id, 2, true));
    let file = cluster.directory(1).join(RECORD_FILE);
    let copy = fs::read(&file).unwrap();
    assert_eq!(connect(&cluster.start(1, 2, false), &one), Ok(None));
    fs::write(&file, copy).unwrap();
    // A start that no other server sees does not hide the copy.
    cluster.start(1, 2, false);
    let restored = cluster.start(1, 2, false);
    assert!(connect(&restored, &one).unwrap().unwrap().starts_with("S1 uses an older copy"));
    assert!(connect(&one, &restored).unwrap_err().contains("contains an older copy"));
    let again = MembershipGuard::open(&cluster.directory(1), 1, 2, &StartConditions::default());
    assert!(again.err().unwrap().contains("contains an older copy"));
}

#[test]
fn a_server_may_start_many_times_unseen() {
    let cluster = Directories::new();
    let [one, other] = [0, 1].map(|id| cluster.start(id, 2, true));
    assert_eq!(connect(&other, &one), Ok(None));
    other.update(|past| (0..1000).for_each(|_| past.starts.add_start()));
    assert!(other.tell("S0").len() < 2000);
    assert_eq!((connect(&one, &other), connect(&other, &one)), (Ok(None), Ok(None)));
}

#[test]
fn inherited_data_refuses_additional_servers() {
    let cluster = Directories::new();
    let opening = StartConditions { journal_fingerprint: Some(1), ..StartConditions::default() };
    let inherit =
        |id, servers| MembershipGuard::open(&cluster.directory(id), id, servers, &opening);
    let (one, other, added) =
        (inherit(0, 5).unwrap(), inherit(2, 5).unwrap(), cluster.start(3, 5, true));
    assert!(connect(&added, &one).unwrap().unwrap().starts_with("S3 has no data from before"));
    assert!(connect(&one, &added).unwrap_err().contains("list the same servers"));
    assert_eq!(connect(&other, &one), Ok(None));
    // The operator can return to the right list, but cannot drop a server that was seen.
    assert!(inherit(0, 2).is_err() && inherit(0, 3).is_ok());
}

#[test]
fn replaced_data_does_not_return() {
    let cluster = Directories::new();
    let one = cluster.start(0, 2, true);
    let [earlier, later] = [(); 2].map(|()| {
        delete_record(&cluster.directory(1)).unwrap();
        let opening = StartConditions { replaces: true, ..StartConditions::default() };
        let replacement = MembershipGuard::open(&cluster.directory(1), 1, 2, &opening).unwrap();
        assert_eq!(connect(&replacement, &one), Ok(None));
        replacement
    });
    assert!(
        connect(&earlier, &one).unwrap().unwrap().starts_with("S1 uses data that was replaced")
    );
    assert!(connect(&one, &earlier).is_err());
    assert_eq!(connect(&one, &later), Ok(None));
}
