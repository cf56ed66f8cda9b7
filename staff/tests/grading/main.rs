//! `staff grade`, run as a program. The scripts in `fake` stand in for Cargo and the runner, so
//! nothing is compiled. `make check-all` grades real solutions.

#![forbid(unsafe_code)]

mod appeals;
mod faults;
mod gradebooks;
mod jobs;
mod matches;
mod policies;
mod reports;
mod rosters;
mod safety;
mod saved;
mod stored;

use serde_json::Value;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::{env, fs, iter};
use tempfile::TempDir;

/// A folder with submissions, and with its own `staff` program, which makes it a target directory.
struct Office(TempDir);

impl Office {
    /// Each student has a name, and the text of `raft/src/lib.rs`.
    fn with(students: &[(&str, &str)]) -> Office {
        let office = Office(TempDir::new_in(env!("CARGO_TARGET_TMPDIR")).expect("writable"));
        fs::create_dir_all(office.at("target/debug")).expect("writable");
        fs::hard_link(env!("CARGO_BIN_EXE_staff"), office.at("target/debug/staff"))
            .expect("writable");
        for (name, text) in students {
            office.write(&format!("{name}/raft/src/lib.rs"), text);
        }
        office
    }

    fn at(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    fn write(&self, path: &str, text: &str) {
        handout::files::write_file(&self.at(path), text).expect("writable");
    }

    fn read(&self, path: &str) -> String {
        handout::files::read_text(&self.at(path)).expect("readable")
    }

    fn json(&self, path: &str) -> Value {
        serde_json::from_str(&self.read(path)).expect("the file is JSON")
    }

    /// The rows of the table in `out`, without its heading.
    fn rows(&self) -> Vec<String> {
        self.read("out/grades.csv").lines().skip(1).map(String::from).collect()
    }

    fn column(&self, heading: &str) -> Vec<String> {
        let mut table = csv::Reader::from_path(self.at("out/grades.csv")).expect("readable");
        let column = table.headers().expect("headings").iter().position(|it| it == heading);
        table.records().map(|row| row.expect("a row")[column.expect(heading)].to_owned()).collect()
    }

    /// The text of all files that a student gets.
    fn files_of(&self, name: &str) -> String {
        let files = fs::read_dir(self.at("out").join(name)).expect("a folder").flatten();
        files.map(|file| fs::read_to_string(file.path()).expect("readable")).collect()
    }

    /// How often Cargo has been asked to compile.
    fn builds(&self) -> usize {
        self.read("builds").lines().count()
    }

    /// Unless the arguments name a policy, each test runs once.
    fn command(&self, arguments: &str) -> Command {
        let policy = if arguments.contains("--rules") { "" } else { " --rules=mit" };
        self.staff(&format!("grade {arguments}{policy} --sandbox=optional"))
    }

    /// Like [`Office::grade`], without a choice of the policy.
    #[track_caller]
    fn grade_by_default(&self, arguments: &str, exit_code: i32) -> String {
        let mut staff = self.staff(&format!("grade {arguments} --out=out --sandbox=optional"));
        expect_exit(&mut staff, exit_code)
    }

    fn staff(&self, arguments: &str) -> Command {
        let fake = course::root().join("staff/tests/grading/fake");
        let path = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths(iter::once(fake.clone()).chain(env::split_paths(&path)));
        let mut staff = Command::new(self.at("target/debug/staff"));
        staff.args(arguments.split(' ')).current_dir(&self.0);
        course::Make::clear(&mut staff);
        staff.env("PATH", path.expect("a valid path")).env("CARGO", fake.join("cargo"));
        staff.env("HOME", self.0.path()).stdout(Stdio::piped()).stderr(Stdio::piped());
        staff
    }

    /// Grades into `out`, checks the exit code, and returns what was printed.
    #[track_caller]
    fn grade(&self, arguments: &str, exit_code: i32) -> String {
        expect_exit(self.command(arguments).arg("--out=out"), exit_code)
    }
}

#[track_caller]
fn expect_exit(staff: &mut Command, exit_code: i32) -> String {
    let output = staff.output().expect("staff runs");
    let said = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
    assert_eq!(output.status.code(), Some(exit_code), "{said}");
    said
}

/// Leaves out the notice on the sandbox, which no test here has.
fn notices(said: &str) -> Vec<&str> {
    let notices = said.lines().filter(|line| line.starts_with("NOTICE"));
    notices.filter(|notice| !notice.contains("without a sandbox")).collect()
}
