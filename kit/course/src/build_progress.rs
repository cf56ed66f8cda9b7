//! Shows how far a long build is. Cargo itself prints nothing while it compiles a large crate.
//! `kit/lab/build.sh` prints the same lines until this code is compiled.

use crate::{SortedSet, cargo_messages};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// A shorter build needs no explanation.
const FIRST_REPORT: Duration = Duration::from_secs(3);
const INTERVAL: Duration = Duration::from_secs(8);

/// The list of packages is late while another Cargo downloads. A report then has no total.
const WAIT_FOR_LIST: Duration = Duration::from_secs(1);

/// Runs `build`. Meanwhile, calls `report` every few seconds with the time so far.
pub fn report_during<T>(build: impl FnOnce() -> T, mut report: impl FnMut(Duration) + Send) -> T {
    let began = Instant::now();
    thread::scope(|scope| {
        let (_running, ended) = channel::<()>();
        // Without the thread, the build is only silent.
        let _ = thread::Builder::new().spawn_scoped(scope, move || {
            let mut pause = FIRST_REPORT;
            while ended.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                report(began.elapsed());
                pause = INTERVAL;
            }
        });
        build()
    })
}

/// Counts the crates of a build.
pub struct CrateCount {
    /// Lists the packages of the build. It runs once, and only for a long build.
    list: Option<Command>,
    listed: Option<Receiver<Option<usize>>>,
    programs: usize,
    total: Option<usize>,
    /// The highest count so far.
    compiled: usize,
    /// The crates that need no compiler, at the time of that count.
    up_to_date: usize,
}

impl CrateCount {
    /// The build compiles a package with its dependencies, and then some further programs, such as
    /// its tests. `cargo` must be set up for the same tree.
    pub fn new(mut cargo: Command, package: &str, programs: usize) -> CrateCount {
        cargo.args(["tree", "--frozen", "--edges=no-dev", "--prefix=none", "--package", package]);
        cargo.stdout(Stdio::piped());
        CrateCount {
            list: Some(cargo),
            listed: None,
            programs,
            total: None,
            compiled: 0,
            up_to_date: 0,
        }
    }

    /// Returns the line for the screen. The file has Cargo's JSON messages so far.
    ///
    /// The count never falls. A build that has waited for the watch passes the watch's file first,
    /// and then its own, which is empty until its Cargo has the lock. The crates stay compiled.
    pub fn describe(&mut self, messages: &Path, elapsed: Duration) -> String {
        let messages = fs::read(messages).unwrap_or_default();
        let [compiled, up_to_date] =
            [false, true].map(|is_fresh| count_crates(&messages, is_fresh));
        if compiled >= self.compiled {
            self.compiled = compiled;
            self.up_to_date = up_to_date;
        }
        let compiled = self.compiled;
        // Before its first crate, Cargo may still be downloading the packages.
        if let Some(list) = self.list.take_if(|_| compiled + up_to_date > 0) {
            let (sender, receiver) = channel();
            let _ = thread::Builder::new().spawn(move || sender.send(count_packages(list)));
            self.listed = Some(receiver);
        }
        if let Some(Ok(packages)) = self.listed.as_ref().map(|it| it.recv_timeout(WAIT_FOR_LIST)) {
            self.total = packages.map(|packages| packages + self.programs);
        }
        let seconds = elapsed.as_secs();
        match self.total {
            // A package may have several crates, and the build has not ended.
            Some(total) => {
                let total = total.saturating_sub(self.up_to_date).max(compiled + 1);
                format!("  {compiled} of {total} crates compiled after {seconds} s")
            }
            None => format!("  {compiled} crates compiled after {seconds} s"),
        }
    }
}

/// Counts the crates that Cargo has compiled, or those that it calls fresh, which were up to date.
fn count_crates(messages: &[u8], is_fresh: bool) -> usize {
    let artifacts = cargo_messages(messages).filter(|it| it["reason"] == "compiler-artifact");
    let crates = artifacts.filter(|it| it["target"]["kind"][0] != "custom-build");
    crates.filter(|it| (it["fresh"] == true) == is_fresh).count()
}

fn count_packages(mut list: Command) -> Option<usize> {
    let output = list.output().ok().filter(|output| output.status.success())?;
    let lines = String::from_utf8_lossy(&output.stdout);
    // A line begins with the name and the version. A repeated package has a mark at the end.
    let packages = lines.lines().map(|line| Vec::from_iter(line.split(' ').take(2)));
    Some(SortedSet::from_iter(packages).len()).filter(|count| *count > 0)
}

#[test]
fn the_count_omits_fresh_crates_and_does_not_fall_when_another_cargo_takes_over() {
    let file = std::env::temp_dir().join(format!("build-progress-{}.jsonl", std::process::id()));
    let mut crates =
        CrateCount { list: None, total: Some(25), ..CrateCount::new(crate::cargo(), "raft", 0) };
    let artifact = |is_fresh: bool| {
        let fields = r#""reason":"compiler-artifact","target":{"kind":["lib"]}"#;
        format!("{{{fields},\"fresh\":{is_fresh}}}\n")
    };
    for (fresh, compiled, shown) in [(20, 0, 0), (20, 3, 3), (0, 0, 3), (23, 1, 3)] {
        let text = artifact(true).repeat(fresh) + &artifact(false).repeat(compiled);
        fs::write(&file, text).expect("writable");
        let expected = format!("  {shown} of 5 crates compiled after 0 s");
        assert_eq!(crates.describe(&file, Duration::ZERO), expected);
    }
    fs::remove_file(file).expect("removable");
}
