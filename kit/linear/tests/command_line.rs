//! Runs the program `linear` on recorded histories, and checks its verdicts and exit codes.

#![forbid(unsafe_code)]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// A read that misses an append, although the append had returned before the read was called.
const STALE: &str = r#"{"client":1,"call":0,"return":5,"op":"append","key":"k","value":"x"}
{"client":2,"call":10,"return":15,"op":"get","key":"k","value":""}
"#;

/// Returns a new directory with the stale read in the file `bad`.
fn directory(name: &str) -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).unwrap();
    fs::write(directory.join("bad"), STALE).unwrap();
    directory
}

/// Runs the program in the directory. Returns its exit code, standard output and standard error.
fn run(directory: &Path, arguments: &str) -> (Option<i32>, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_linear"));
    command.args(arguments.split_whitespace()).current_dir(directory);
    let output = command.output().unwrap();
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    (output.status.code(), text(&output.stdout), text(&output.stderr))
}

/// Checks options, and files in the formats of other programs. Each row of the text file is one
/// run.
#[test]
fn histories_of_others_have_their_verdicts() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/histories");
    let rows = include_str!("command_line.txt").lines().filter(|row| !row.starts_with('#'));
    let rows: Vec<Vec<&str>> = rows.map(|row| row.splitn(3, " | ").collect()).collect();
    for row in &rows {
        let [arguments, expected, says] = row[..] else { panic!("{row:?} is not a run") };
        let (code, printed, complaints) = run(&directory, arguments);
        assert_eq!(code, expected.parse().ok(), "{arguments}: {printed}{complaints}");
        let says = says.replace("\\n", "\n");
        assert!([printed, complaints].concat().contains(&says), "{arguments}: {says}");
    }
    let files = fs::read_dir(&directory).unwrap().map(|file| file.unwrap().file_name());
    for file in files.map(|name| name.into_string().unwrap()) {
        assert!(rows.iter().any(|row| row[0].ends_with(&file)), "{file}");
    }
    let version = concat!("linear ", env!("CARGO_PKG_VERSION_MAJOR"), ".");
    assert!(run(&directory, "--version").1.starts_with(version));
}

#[test]
fn histories_of_earlier_releases_keep_their_verdicts() {
    let directory = directory("stored");
    for commit in ["69c7067", "3bc8241", "b2e19dd", "e1ff83c"] {
        let archive = format!("{}/../lab/tests/stored/{commit}.tar.gz", env!("CARGO_MANIFEST_DIR"));
        let tar = Command::new("tar").args(["-xzf", &archive]).current_dir(&directory).status();
        assert!(tar.unwrap().success());
    }
    for (file, expected, says) in [
        ("69c7067/histories/ok.jsonl", 0, "3 operations"),
        ("3bc8241/histories/ok.jsonl", 0, "3 operations"),
        ("69c7067/histories/ok.porcupine.edn", 0, "3 operations"),
        ("3bc8241/histories/ok.porcupine.edn", 0, "3 operations"),
        ("69c7067/histories/illegal.jsonl", 1, r#"get returned """#),
        ("3bc8241/histories/illegal.jsonl", 1, r#"get returned """#),
        ("3bc8241/histories/illegal.jepsen.log", 1, "read -> 1, where the state was 2 in the"),
        ("69c7067/kept-run-3a/history.jsonl", 1, r#"not linearizable: key "4", 86 operations"#),
        ("3bc8241/kept-run-3a/history.jsonl", 1, r#"get returned "before 1""#),
        ("69c7067/kept-run-3a", 1, "1342 operations"),
        ("3bc8241/kept-run-3a", 1, "20 operations"),
        ("b2e19dd/histories/ok.versioned.jsonl", 0, "8 operations"),
        ("b2e19dd/histories/illegal.versioned.jsonl", 1, "9 operations"),
        ("e1ff83c/histories/ok.versioned-array.json", 0, "3 operations"),
    ] {
        let (code, printed, complaints) = run(&directory, file);
        assert_eq!(code, Some(expected), "{file}: {printed}{complaints}");
        assert!(printed.contains(says), "{file}: {printed}");
    }
}

#[test]
fn a_verdict_alone_is_one_line() {
    let directory = directory("verdict-only");
    let versioned = r#"{"history":"versioned","version":1}
{"client":1,"call":0,"return":5,"op":"get","key":"k","value":"x","version":1}
"#;
    fs::write(directory.join("versioned"), versioned).unwrap();
    for file in ["bad", "versioned"] {
        let (code, printed, _) = run(&directory, &format!("--verdict-only {file}"));
        assert!(printed.starts_with("illegal "), "{printed}");
        assert_eq!((code, printed.lines().count()), (Some(1), 1), "{printed}");
    }
    assert_eq!(run(&directory, "--verdict-only --view view.json bad").0, Some(64));
}

#[test]
fn a_file_beyond_the_limit_is_refused() {
    let directory = directory("large");
    fs::File::create(directory.join("large")).unwrap().set_len((512 << 20) + 1).unwrap();
    let (code, _, complaints) = run(&directory, "large");
    fs::remove_file(directory.join("large")).unwrap();
    assert!(code == Some(64) && complaints.contains("more than 512 MiB"), "{complaints}");
}

#[test]
fn a_file_that_cannot_be_read_is_named_and_the_others_are_judged() {
    let directory = directory("unreadable");
    fs::create_dir(directory.join("nothing")).unwrap();
    let (code, printed, complaints) = run(&directory, "nowhere nothing bad");
    assert!(complaints.contains("error: nowhere: "), "{complaints}");
    let empty = "error: nothing: this directory contains no files";
    assert!(complaints.contains(empty), "{complaints}");
    assert!(printed.contains("illegal  bad  2 operations"), "{printed}");
    assert!(printed.contains(r#"  not linearizable: key "k", 2 operations"#), "{printed}");
    assert!(printed.contains(r#"append "x""#), "{printed}");
    assert_eq!(code, Some(64));
}

#[test]
fn the_folder_of_a_run_may_contain_files_that_are_not_histories() {
    let directory = directory("run");
    let write = |name: &str, bytes: &[u8]| fs::write(directory.join(name), bytes).unwrap();
    write("results.edn", b"{:valid? false, :op {:type :invoke}}");
    write("rate.png", b"\x89PNG\r\n");
    write("jepsen.log", b"");
    assert_eq!(run(&directory, ".").0, Some(64), "this is not the folder of a run");
    write("history.txt", b"0 :invoke :write 1\n0 :ok :write 1\n");
    assert_eq!(run(&directory, ".").0, Some(1), "a history with another name is checked");
    write("bad", &STALE.as_bytes()[..90]);
    assert_eq!(run(&directory, ".").0, Some(64), "a damaged history is an error");
    for header in [r#"{"history":"Versioned","version":1}"#, r#"{"history":"vers"#] {
        write("bad", header.as_bytes());
        assert_eq!(run(&directory, ".").0, Some(64), "a damaged header is an error: {header}");
    }
    fs::remove_file(directory.join("bad")).unwrap();
    let (code, _, notes) = run(&directory, ".");
    assert!(notes.contains("note: skipped ./results.edn, which cannot be read as"), "{notes}");
    assert_eq!(code, Some(0));
    assert_eq!(run(&directory, "history.txt results.edn").0, Some(64));
    write("history.txt", b"");
    assert_eq!(run(&directory, ".").0, Some(64));
}

#[test]
fn a_history_is_printed_in_another_format_and_read_back() {
    let directory = directory("formats");
    let (code, theirs, _) = run(&directory, "--as porcupine bad");
    let line = r#"{:process 1, :type :invoke, :f :append, :key "k", :value "x"}"#;
    assert!(theirs.contains(line), "{theirs}");
    assert_eq!(code, Some(0));
    fs::write(directory.join("theirs"), &theirs).unwrap();
    let (code, printed, _) = run(&directory, "theirs");
    assert!(printed.contains("line 3"), "{printed}");
    assert_eq!(code, Some(1));
    let (code, printed, _) = run(&directory, "--as json theirs");
    assert!(printed.contains(r#""op":"append""#), "{printed}");
    assert_eq!(code, Some(0));
    let (code, _, complaints) = run(&directory, "--as jepsen theirs");
    assert!(complaints.contains("a Jepsen log contains registers"), "{complaints}");
    assert_eq!(code, Some(64));
}

#[test]
fn a_conversion_keeps_the_verdict_without_any_option() {
    let histories = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/histories");
    let directory = directory("verdicts");
    for (source, verdict) in [
        ("read-null.json", 1),
        ("read-nil.edn", 1),
        ("--nil-read unknown read-nil.edn", 0),
        ("failed-cas.log", 0),
        ("--failed-cas compared failed-cas.log", 1),
    ] {
        for format in ["json", "porcupine", "jepsen"] {
            let (_, text, _) = run(&histories, &format!("--as {format} {source}"));
            fs::write(directory.join("converted"), &text).unwrap();
            for options in ["", "--nil-read empty --failed-cas compared"] {
                let (code, ..) = run(&directory, &format!("{options} converted"));
                assert_eq!(code, Some(verdict), "{source} as {format} {options}:\n{text}");
            }
        }
    }
}

#[test]
fn a_view_is_written_beside_the_verdict() {
    let directory = directory("view");
    let (code, printed, _) = run(&directory, "--view view.json bad");
    assert!(printed.contains("illegal  bad"), "{printed}");
    assert_eq!(code, Some(1));
    let view = fs::read_to_string(directory.join("view.json")).unwrap();
    assert!(view.starts_with(r#"{"raftlab_history":1,"verdict":"illegal""#), "{view}");
    assert_eq!(run(&directory, "--view nowhere/view.json bad").0, Some(64));
}

#[test]
fn a_view_replaces_only_a_view() {
    let directory = directory("replaced");
    fs::write(directory.join("other"), STALE).unwrap();
    for arguments in ["--view other bad", "--view other other"] {
        let (code, _, complaints) = run(&directory, arguments);
        assert!(complaints.starts_with("error: other: --view would overwrite"), "{complaints}");
        assert_eq!(code, Some(64));
        assert_eq!(fs::read_to_string(directory.join("other")).unwrap(), STALE);
    }
    for _ in 0..2 {
        assert_eq!(run(&directory, "--view view.json bad").0, Some(1));
    }
}

#[test]
fn a_compressed_history_is_named_and_can_come_through_a_pipe() {
    let directory = directory("compressed");
    fs::write(directory.join("history.edn.gz"), b"\x1F\x8B\x08\x00").unwrap();
    let (code, _, complaints) = run(&directory, "history.edn.gz");
    assert!(complaints.contains("is compressed: unpack it, as in `gzip -dc"), "{complaints}");
    assert_eq!(code, Some(64));
    let input = fs::File::open(directory.join("bad")).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_linear")).arg("-").stdin(input).output().unwrap();
    assert!(output.stdout.starts_with(b"illegal  -  2 operations"), "{output:?}");
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_is_an_error_and_a_closed_pipe_is_not() {
    let directory = directory("full");
    let convert = |output: Stdio| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_linear"));
        command.args(["--as", "json", "bad"]).current_dir(&directory).stdout(output);
        command.output().unwrap()
    };
    let full = convert(fs::File::create("/dev/full").unwrap().into());
    assert!(full.stderr.starts_with(b"error: cannot write the output: No space"), "{full:?}");
    assert_eq!(full.status.code(), Some(4));
    let (_, writer) = std::io::pipe().unwrap();
    assert_eq!(convert(writer.into()).status.code(), Some(0));
}

#[test]
fn what_takes_long_says_so_while_it_runs() {
    let directory = directory("long");
    // Many clients write the same few values at the same time, so nothing can be pruned.
    let line = |client: u64, op: &str, value: u64, time: u64| {
        let times = format!(r#""call":{time},"return":{}"#, time + 1000);
        format!("{{\"client\":{client},{times},\"op\":\"{op}\",\"value\":{value}}}\n")
    };
    let writes = (0..40).map(|client| line(client, "write", client % 5, client));
    let reads = (0..40).map(|client| line(100 + client, "read", client * 7 % 5, 500 + client));
    let text: String = writes.chain(reads).chain([line(99, "read", 9, 5000)]).collect();
    fs::write(directory.join("hard"), text).unwrap();
    let (_, printed, said) = run(&directory, "--seconds 3 --steps 4000000000 hard");
    assert!(said.contains("still checking hard after"), "{printed}{said}");
}

#[test]
fn the_histories_of_the_guide_get_the_verdicts_of_its_answers() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    for page in ["docs/linearizability.md", "docs/zh/linearizability.md"] {
        let page = fs::read_to_string(root.join(page)).unwrap();
        let exercises: Vec<&str> = page.split("`make linear FILE=").skip(1).collect();
        assert_eq!(exercises.len(), fs::read_dir(root.join("docs/histories")).unwrap().count());
        for exercise in exercises {
            let spans: Vec<&str> = exercise.split('`').step_by(2).collect();
            let mut linear = Command::new(env!("CARGO_BIN_EXE_linear"));
            let code = linear.arg(root.join(spans[0])).output().unwrap().status.code();
            assert!(
                matches!((spans[1], code), ("ok", Some(0)) | ("illegal", Some(1))),
                "{exercise}"
            );
        }
    }
}
