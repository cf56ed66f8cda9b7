//! Files as people write them: every text is either read, or refused with its line and the cause.

use super::pasted::with_servers;
use super::*;
use crate::{Step, Trial};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

const GOOD: &str = "raftlab scenario 1\npart 2B\nstart 3 servers\ngive the leader 1 command\n";

fn error(text: &str) -> String {
    text.parse::<Scenario>().expect_err("the text is wrong").to_string()
}

#[test]
fn line_endings_a_byte_order_mark_comments_and_numbers_change_nothing() {
    let typed = "\u{feff}# mine\r\nraftlab scenario 1\r\n\r\npart 2b\r\n\
                 1  Start 3 servers # few\r\n\t2 give the Leader 1 commands";
    assert_eq!(typed.parse::<Scenario>().unwrap().to_string(), GOOD);
}

#[test]
fn an_error_names_the_line_and_the_cause() {
    let steps = [
        ("isolte A", "5: no action begins with `isolte`"),
        ("isolate S1", "5: `S1` does not fit after `isolate`; expected: a role"),
        ("isolate D", "5: no server plays D; the last role in this scenario is C"),
        ("wait 3", "5: `3` does not fit after `wait`; expected: 0.01 to 100 heartbeats"),
        ("wait 100 ms", "5: scenarios have no unit `ms`; expected: 0.01 to 100 heartbeats or"),
        ("pause A for 1.5s", "5: scenarios have no unit `s`"),
        ("give A 1 command of 2 KB", "5: scenarios have no unit `KB`"),
        ("3 isolte A", "5: no action begins with `isolte`"),
        ("give A 100 commands\ngive A 100 commands", "6: 201 commands are too many"),
        ("give A 3 commands of 900000 bytes", "5: 2700000 bytes are too many"),
        ("give A 1 command of 9 bytes\ngive A 20 commands", "6: 21 commands are too many from"),
        ("give A", "5: the line ends after `give A`; expected: 1 to 100 commands"),
        ("give A 0 commands", "5: `0` does not fit"),
        ("crash A", "5: part 2B cannot play the action `crash A`"),
        ("lose every request from client 1 to A", "5: part 2B cannot play"),
        ("duplicate the next reply from A to B", "5: a call returns one reply"),
        ("start 3 servers", "5: the first action must start the servers"),
    ];
    for (step, begin) in steps {
        let error = error(&format!("{GOOD}{step}"));
        assert!(error.starts_with(begin), "{error}");
    }
    let files = [
        ("", "1: a scenario must begin with"),
        ("raftlab scenario 3", "1: this kit reads versions 1 and 2, not version 3"),
        ("raftlab scenario 2\npart 2B\nstart 3 servers\nuse letters as values", "4: part 2B"),
        ("raftlab scenario 2\npart 4B\nstart 3 servers\nkill the controller", "4: part 4B cannot"),
        ("raftlab scenario 1\npart 6A", "2: expected `part` and one of 2A, "),
        ("raftlab scenario 1\npart 2A\n", "3: expected an action such as"),
        ("raftlab scenario 1\npart 2A\nheal", "3: the first action must start"),
        ("raftlab scenario 1\npart 4A\nstart 5 servers", "3: part 4A needs 3 servers"),
        ("raftlab scenario 1\npart 4B\nstart 3 servers\nturn to group 103", "4: part 4B has the"),
        ("raftlab scenario 1\npart 5A\nstart 5 servers and 4 spare", "3: 9 servers are too many"),
    ];
    for (text, begin) in files {
        assert!(error(text).starts_with(begin), "{}", error(text));
    }
}

#[test]
fn other_spellings_change_nothing() {
    for (usual, typed) in [
        ("raftlab scenario", "Raftlab SCENARIO"),
        ("raftlab", "```text\nraftlab"),
        ("part 2B", "part PartB"),
        ("part 2B", "Part B"),
        ("part 2B", "part：2b"),
        ("3 servers", "３\u{3000}servers ＃ 三台"),
        ("3 servers", "3\u{a0}servers\u{200b}"),
        ("give", "\x1b[1;32mgive\x1b[0m"),
        ("give", "2. give"),
        ("give", "2)give"),
        ("give", "２、give"),
        ("\n", "\r"),
    ] {
        let read = GOOD.replace(usual, typed).parse::<Scenario>();
        assert_eq!(read, GOOD.parse(), "{typed}");
    }
}

#[test]
fn an_encoding_matters_only_outside_comments() {
    let read = |bytes: &[u8]| crate::edition().read(bytes).map_err(|error| error.to_string());
    let good = read(GOOD.as_bytes());
    let refused = |line| Err(format!("{line}: the file is not UTF-8 text; save it as UTF-8"));
    for unit in [u16::to_le_bytes, u16::to_be_bytes] {
        let utf_16 = |text: &str| Vec::from_iter(text.encode_utf16().flat_map(unit));
        assert_eq!(read(&utf_16(&format!("\u{feff}# 迟到\n{GOOD}"))), good);
        assert_eq!(read(&utf_16(GOOD)), refused(1));
    }
    let with_gbk = |line: &[u8]| read(&[GOOD.as_bytes(), line].concat());
    assert_eq!(with_gbk(b"# \xB3\xD9\xB5\xBD\n"), good);
    assert_eq!(with_gbk(b"elect \xB3\xD9"), refused(5));
    assert_eq!(with_gbk(b"\xA3\xA3 after a full-width sign"), refused(5));
}

const REPORT: &str = "\
FAIL  hunt_2b  Test (2B): the hunt
  seen by  S1/ticker
  scenario of part 2B, where A is S2, B is S0, C
           is S1
        1  start 3 servers
        2  give the leader 1 command   # had no effect
        3  settle   # every scenario ends with this   # the failure came here
  what     no agreement
           within 10 s
  keep     make keep NAME=my-bug
";

#[test]
fn a_pasted_report_is_read_unless_steps_would_be_lost() {
    assert_eq!(REPORT.parse::<Scenario>(), GOOD.parse());
    for (text, begin) in [
        (REPORT.replace("is S1", "is S1; scenario.txt has all steps"), "3: the report lists only"),
        (REPORT.replace("  what", "elcet A\n  what"), "8: no action begins with `elcet`"),
        (format!("{REPORT}elect A"), "11: this action is outside"),
        (format!("{REPORT}{REPORT}"), "15: this action is outside"),
        (format!("{GOOD}{REPORT}"), "3: this action is outside"),
    ] {
        assert!(error(&text).starts_with(begin), "{}", error(&text));
    }
}

#[test]
fn a_pasted_diagnosis_is_read() {
    let screen = "\
note: the scenario of part 2B, where A is S2, B is S0, C
      is S1
    1  start 3 servers
    2  give the leader 1 command   # had no effect
    3  settle   # ends every scenario; the failure came here
note: it fails in 36 of 100 seeds; this saves it as a test:
  make keep NAME=my-bug

FAIL  hunt_2b  Test (2B): the hunt
error: no agreement
137 | if !self.state().1 {
again  make replay
";
    assert_eq!(screen.parse::<Scenario>(), GOOD.parse());
}

#[test]
fn a_pasted_report_may_name_servers_in_the_place_of_letters() {
    let steps = ["start 3 servers", "isolate A", "cut B from C", "give C 2 commands"];
    let report = |cast: &str, named: &str| {
        let lines = (1..).zip(steps).map(|(at, it)| format!("{at}  {}\n", with_servers(it, named)));
        format!("scenario of part 2B, where {cast}\n{}FAIL  hunt_2b\n", String::from_iter(lines))
    };
    for cast in ["A is S2, B is S0, C is S1", "A is 100.1, B is C0,\n  C is G1.0"] {
        let named = report(cast, &cast.replace('\n', ""));
        assert!(!named.contains("isolate A"), "{named}");
        assert_eq!(named.parse::<Scenario>(), report(cast, "").parse());
        assert!(named.parse::<Scenario>().is_ok(), "{named}");
    }
}

#[test]
fn the_work_of_reading_grows_linearly() {
    let work = |steps: usize| {
        let text = format!("{GOOD}give A 1 command of 9 bytes\n{}", "heal\n".repeat(steps));
        crate::step::ENTRY_COUNTS.set(0);
        assert!(text.parse::<Scenario>().unwrap().is_playable());
        crate::step::ENTRY_COUNTS.get()
    };
    let [short, middle, long] = [100, 200, 300].map(work);
    assert!(short < middle);
    assert_eq!(long - middle, middle - short);
}

/// A step's template with a random phrase for each argument. Most phrases fit their argument.
fn line() -> impl Strategy<Value = String> {
    let choices = prop::collection::vec(0..1000_usize, 16);
    (select(Step::TEMPLATES), choices).prop_map(|(template, choices)| {
        let words = template.split(' ').zip(choices).map(|(word, choice)| {
            let phrases: &[&str] = match word {
                _ if choice < 20 => &["", "-1", "1e9", "NaN", "é", "the", "4294967296", "#"],
                "{server}" | "{one}" | "{other}" => &["A", "c", "G", "the leader", "all servers"],
                "{from}" | "{to}" => &["B", "anyone", "client 2", "group 101", "the leader"],
                "{members}" => &["A", "B C", "the leader A"],
                "{span}" => &["1 heartbeat", "0.014 timeouts", "2.50 heartbeats"],
                "{message}" => &["request", "vote reply", "snapshot request"],
                "{selection}" => &["the next", "every"],
                "{action}" => &["lose", "hold", "duplicate"],
                "{outage}" => &["crash", "restart"],
                "{point}" => &["save", "vote"],
                "{operation}" => &["gets", "appends to"],
                "{commands}" | "{interval}" => &["1 command", "007 commands"],
                "{share}" => &["30 %", "1 %"],
                "{times}" => &["1 time", "3 times"],
                "{group}" => &["100", "102", "111"],
                "{groups}" => &["100", "102 101", "104 104"],
                "{size}" => &["1 byte", "1000000 bytes"],
                _ if word.starts_with('{') => &["1", "3"],
                _ => &[word],
            };
            phrases[choice % phrases.len()]
        });
        words.collect::<Vec<_>>().join(" ")
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_text_that_is_read_is_printed_and_read_again(
        part in select(crate::edition().parts()),
        lines in prop::collection::vec(line(), 0..3),
    ) {
        let (name, steps) = (part.name, lines.join("\n"));
        let text = format!("{FIRST_WORDS} 1\npart {name}\nstart 3 servers\n{steps}");
        match text.parse::<Scenario>() {
            Ok(scenario) => prop_assert_eq!(scenario.to_string().parse(), Ok(scenario)),
            Err(error) => prop_assert!((4..4 + lines.len()).contains(&error.line), "{}", error),
        }
    }

    #[test]
    fn a_script_keeps_its_meaning_when_it_is_printed(
        version in 1..=2,
        lines in prop::collection::vec(prop_oneof![line(), KILL, QUERY], 0..4),
    ) {
        if let Ok(scenario) = with_deaths(&file_of_5b(version, &lines.join("\n"))) {
            prop_assert_eq!(with_deaths(&scenario.to_string()), Ok(scenario));
        }
    }

    #[test]
    fn any_bytes_in_a_report_are_read_or_refused(cut in 0..REPORT.len(), bytes: Vec<u8>) {
        let (before, after) = REPORT.as_bytes().split_at(cut);
        if let Ok(scenario) = crate::edition().read(&[before, &bytes, after].concat()) {
            prop_assert!(scenario.is_playable());
        }
    }

    #[test]
    fn any_text_is_read_or_refused(cut in 0..GOOD.len(), rest in "(?s).{0,40}") {
        let text = format!("{}{rest}", &GOOD[..cut]);
        if let Err(error) = text.parse::<Scenario>() {
            prop_assert!(error.line <= text.split(['\r', '\n']).count() + 1);
        }
    }
}

#[test]
fn a_scenario_of_another_edition_is_named() {
    let read = |head: &str| format!("{head}\nstart 3 servers\n").parse::<Scenario>();
    assert!(read("raftlab scenario 1, edition 2023\npart 3A").is_ok());
    for head in [
        "raftlab scenario 1, edition 2026\npart 3A",
        "Raftlab scenario 1 Edition 2026\npart 5C",
        "scenario of part 3A, edition 2026, where A is S0",
    ] {
        let problem = read(head).expect_err(head).problem;
        assert!(problem.starts_with("this scenario is for the edition 2026, but"), "{problem}");
    }
    let refused = with_deaths("raftlab scenario 2\npart 5B").unwrap_err().to_string();
    assert!(refused.ends_with("with `raftlab scenario 2, edition 2026`"), "{refused}");
}

const KILL: &str = "kill the controller";
const QUERY: &str = "client 2 queries the configuration";

fn with_deaths(text: &str) -> Result<Scenario, LineError> {
    use crate::Feature::{Configurations, Deaths, Groups, Keys, Versions};
    let features = &[Keys, Configurations, Groups, Versions, Deaths];
    let parts = vec![Part { name: "5B", edition: "2026", features, servers: Some(3) }];
    Edition { name: "2026", parts, other_names: Vec::new() }.read(text.as_bytes())
}

fn file_of_5b(version: i32, steps: &str) -> String {
    format!("raftlab scenario {version}, edition 2026\npart 5B\nstart 3 servers\n{steps}\n")
}

#[test]
fn a_query_kills_only_in_version_1_and_version_2_is_written_only_if_needed() {
    let pasted = |version: &str, step: &str| {
        format!("scenario of part 5B, edition 2026{version}\n1  start 3 servers\n2  {step}")
    };
    for (text, printed) in [
        (file_of_5b(1, QUERY), file_of_5b(2, KILL)),
        (file_of_5b(2, KILL), file_of_5b(2, KILL)),
        (file_of_5b(2, QUERY), file_of_5b(2, QUERY)),
        (file_of_5b(2, "heal"), file_of_5b(1, "heal")),
        (pasted("", QUERY), file_of_5b(2, KILL)),
        (pasted(", version 2", QUERY), file_of_5b(2, QUERY)),
        (pasted(", version\n  2, where A is S0", KILL), file_of_5b(2, KILL)),
    ] {
        assert_eq!(with_deaths(&text).expect(&text).to_string(), printed);
    }
    let refused = with_deaths(&file_of_5b(1, KILL)).unwrap_err().to_string();
    assert!(refused.ends_with("with `raftlab scenario 2, edition 2026`"), "{refused}");
}

#[test]
fn a_later_step_is_shrunk_like_the_others() {
    let scenario = with_deaths(&file_of_5b(2, &[KILL, "heal", KILL, QUERY].join("\n"))).unwrap();
    let (shrunk, _) = scenario.shrink(0, |scenario, seeds| {
        let fails = scenario.steps.contains(&Step::KillController {});
        if fails { Trial::FailedAlike(seeds.start) } else { Trial::Survived }
    });
    assert_eq!(shrunk.to_string(), file_of_5b(2, KILL));
}
