//! Types into the watch. It runs below a shell, in a terminal that Linux's `script` provides.

use crate::bench::{Bench, await_file, await_gone};
use std::fs;
use std::io::{Read, Write};
use std::process::{Child, Stdio};

const KEYS: &str = "q quit ";
const CTRL_C: &str = "\x03";
const CTRL_Z: &str = "\x1a";

struct Terminal(Child);

impl Terminal {
    fn with_watch(bench: &Bench, settings: &[(&str, &str)]) -> Terminal {
        Terminal::with_command(bench, "watch", settings)
    }

    fn with_command(bench: &Bench, words: &str, settings: &[(&str, &str)]) -> Terminal {
        let arguments = ["-qec", "PS1='ready> ' bash --norc --noprofile -i", "/dev/null"];
        let mut script = bench.program("script", &arguments, settings);
        script.env("LAB", env!("CARGO_BIN_EXE_lab")).env("LAB_SEED", "7");
        script.env("HISTFILE", "").env_remove("DISPLAY").env_remove("WAYLAND_DISPLAY");
        let mut terminal = Terminal(script.stdin(Stdio::piped()).spawn().expect("script starts"));
        terminal.answer("", "ready> ");
        terminal.answer(&format!("\"$LAB\" {words}\n"), "");
        terminal
    }

    /// Types, and returns what is printed up to a text.
    #[track_caller]
    fn answer(&mut self, keys: &str, end: &str) -> String {
        let keyboard = self.0.stdin.as_mut().expect("the input is a pipe");
        keyboard.write_all(keys.as_bytes()).expect("the terminal is open");
        let screen = self.0.stdout.as_mut().expect("the output is a pipe");
        let mut seen = Vec::new();
        while !seen.ends_with(end.as_bytes()) {
            let mut byte = [0];
            let has_more = !seen.ends_with(b"ready> ") && screen.read_exact(&mut byte).is_ok();
            assert!(has_more, "{end:?} is not in\n{}", String::from_utf8_lossy(&seen));
            seen.extend(byte);
        }
        String::from_utf8_lossy(&seen).into_owned()
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn the_learner_goes_to_a_part_and_lists_its_films() {
    let bench = Bench::new("watch-parts");
    // The second look is kept beside the build.
    fs::create_dir(bench.file("debug")).unwrap();
    let mut terminal = Terminal::with_watch(&bench, &[]);
    assert!(terminal.answer("", KEYS).contains("Press f to finish the part"));
    let done = terminal.answer("f", KEYS);
    assert!(done.contains("DONE") && done.contains("Press r to go on with 2B."), "{done}");
    assert!(terminal.answer("r", KEYS).contains("2B passes"));
    let list = terminal.answer("g", "to return.");
    assert!(list.contains("passes, not finished") && list.contains("  3A  key/value"), "{list}");
    assert!(terminal.answer("9z\n", "to return.").contains("error: "));
    assert!(terminal.answer("3a\n", KEYS).contains("3A passes"));
    assert!(fs::read_to_string(bench.file("lab/progress.txt")).unwrap().contains("\nat 3A\n"));
    assert!(terminal.answer("v", "to return.").contains("2  paper-stale-read"));
    assert!(terminal.answer("\n", KEYS).contains("3A passes"));
    terminal.answer("q", "ready> ");
    bench.run(&["next"], &[]).says("make finish-3A");
}

#[test]
fn the_learner_chooses_the_optional_part_and_returns() {
    let bench = Bench::new("watch-detour");
    let mut terminal = Terminal::with_watch(&bench, &[]);
    assert!(terminal.answer("", KEYS).contains("2A passes"));
    assert!(terminal.answer("g", "to return.").contains("not tested (optional)"));
    let round = terminal.answer("1a\n", KEYS);
    assert!(round.contains("1A passes") && !round.contains("p picture"), "{round}");
    assert!(terminal.answer("v", KEYS).contains("1A has no scenarios to play."));
    assert!(terminal.answer("f", KEYS).contains("Press r to go on with 2A."));
    terminal.answer("q", "ready> ");
}

#[test]
fn the_watch_uses_only_the_unoptimized_build_if_it_is_told_to() {
    for (value, is_optimized) in [("", true), ("0", false)] {
        let name = format!("watch-optimized-{value}");
        let bench = Bench { has_reference: true, ..Bench::new(&name) };
        let settings = [("OPTIMIZED", value)];
        let mut terminal = Terminal::with_command(&bench, "make watch OPTIMIZED", &settings);
        let round = terminal.answer("", KEYS);
        // Only a build in the tree's own folder runs in the background.
        let builds_ahead = is_optimized && bench.directory.starts_with(course::root());
        assert_eq!(round.contains("compiled in the background"), builds_ahead, "{round}");
        terminal.answer("g", "to return.");
        for keys in ["4b\n", "t", "f"] {
            let screen = terminal.answer(keys, KEYS);
            assert_eq!(screen.contains("--profile optimized"), is_optimized, "{screen}");
        }
        terminal.answer("q", "ready> ");
    }
}

#[test]
fn keys_work_after_ctrl_z() {
    let bench = Bench::new("watch-suspended");
    let mut terminal = Terminal::with_watch(&bench, &[]);
    terminal.answer("", KEYS);
    terminal.answer(CTRL_Z, "ready> ");
    assert!(terminal.answer("fg\n", KEYS).contains("2A passes"));
    terminal.answer("q", "ready> ");
}

#[test]
fn ctrl_c_stops_the_run_and_then_the_watch_with_its_build() {
    let bench = Bench { has_reference: true, ..Bench::new("watch-interrupted") };
    let settings = [("FAKE_re_election_2a", "hang-7"), ("FAKE_BUILD", "slow-ahead")];
    let mut terminal = Terminal::with_watch(&bench, &settings);
    let test = await_file(&bench.file("hanging-re_election_2a"));
    assert!(terminal.answer(CTRL_C, KEYS).contains("STOPPED"));
    await_gone(&test);
    // Only a build in the tree's own folder runs in the background.
    let builds_ahead = bench.directory.starts_with(course::root());
    let build = builds_ahead.then(|| await_file(&bench.file("building")));
    terminal.answer(CTRL_C, "ready> ");
    build.iter().for_each(|build| await_gone(build));
}

#[test]
fn a_key_is_answered_during_a_round_and_the_round_runs_again_below() {
    let bench = Bench::new("watch-key-in-round");
    let mut terminal = Terminal::with_watch(&bench, &[("FAKE_re_election_2a", "hang-7")]);
    await_file(&bench.file("hanging-re_election_2a"));
    terminal.answer("h", "shows the hints of this part");
    let below = terminal.answer("", "leader election: testing");
    assert!(!below.contains("\x1b[2J") && !below.contains(KEYS), "{below}");
    terminal.answer("q", "ready> ");
}

#[test]
fn a_key_is_answered_during_the_second_look() {
    let bench = Bench::new("watch-key-in-look");
    let mut terminal = Terminal::with_watch(&bench, &[("FAKE_hunt_2a", "hang-7")]);
    let scenario = await_file(&bench.file("hanging-hunt_2a"));
    let screen = terminal.answer("g", "to return.");
    assert!(screen.contains("it was interrupted"), "{screen}");
    await_gone(&scenario);
    terminal.answer("\nq", "ready> ");
}

#[test]
fn the_keys_and_the_list_of_parts_are_translated() {
    let bench = Bench::new("watch-chinese");
    let mut terminal = Terminal::with_watch(&bench, &[("LC_ALL", "zh_CN.UTF-8")]);
    assert!(terminal.answer("", "q 退出 ").contains("接着  2A 通过了"));
    assert!(terminal.answer("v", "返回。").contains("第 5.2 节"));
    terminal.answer("\n", "q 退出 ");
    assert!(terminal.answer("g", "返回。").contains("还没有测试"));
}
