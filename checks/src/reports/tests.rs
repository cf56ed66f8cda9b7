//! What the samples of a page show of a stored report.

use super::excerpt::{excerpt, without_code};
use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const OUTPUT: &str = "\
FAIL  a  Test
error: a long
       sentence
  --> a.rs:9:5
 9 | if a {
   | ^^ guess
...
12 |     b();
   = two events:
       0.100  one
       0.200  two
   = harm: S0
again  make replay
";

/// The pieces of which the parts of an excerpt consist, in any order.
const PARTS: &str = r"(error|two|again|FAIL|\.\.|, | -|[0-9]){0,6}";

fn stored() -> StoredReport {
    let text = format!("Bug: b\nCommand: make sim SEED=1\nScreen: 80x24\n\n{OUTPUT}");
    let report = StoredReport::parse("a", &text).expect("a stored report");
    assert_eq!(report.text(), text);
    report
}

#[test]
fn an_excerpt_has_whole_entries_and_marks_its_gaps() {
    let events = "   = two events:\n       0.100  one\n       0.200  two\n";
    let shown = |parts| excerpt(OUTPUT, parts).expect("known labels");
    assert_eq!(shown("FAIL, two"), format!("FAIL  a  Test\n  ...\n{events}"));
    assert_eq!(shown("two..again"), format!("{events}   = harm: S0\nagain  make replay\n"));
    assert_eq!(shown("two -1"), "   = two events:\n  ...\n       0.200  two\n");
    assert_eq!(shown("two +1"), format!("{events}   = harm: S0\n"));
    assert_eq!(shown("again +9"), shown("again"));
    assert_eq!(shown("error"), "error: a long\n       sentence\n");
    assert!(shown("error..harm").contains("...\n12 |     b();\n"));
    for wrong in ["note", "two +x", "err", "again..error", "two -x", "sentence"] {
        assert!(excerpt(OUTPUT, wrong).is_err(), "{wrong}");
    }
}

#[test]
fn code_is_hidden_only_if_it_has_a_guess() {
    assert_eq!(without_code(OUTPUT), OUTPUT.replace("if a {", "...").replace("b();", "..."));
    let observed = OUTPUT.replace("guess", "cause");
    assert_eq!(without_code(&observed), observed);
    assert_eq!(without_code("  a.rs:9 `get`: if a {\n"), "  a.rs:9 `get`: ...\n");
}

#[test]
fn only_the_marked_blocks_of_a_page_are_rewritten() {
    let page =
        |sample| format!("```\nown\n```\n<!-- report a: harm -->\n```console\n{sample}```\n");
    let rewritten = with_samples(&Source::new("a.md", &page("stale\n")), &[stored()]);
    assert_eq!(rewritten, Ok(page("$ make sim SEED=1\n   = harm: S0\n")));
    for broken in ["<!-- report a: harm -->\ntext\n", "<!-- report a -->\n```\n```\n"] {
        assert!(with_samples(&Source::new("a.md", broken), &[stored()]).is_err(), "{broken}");
    }
}

#[test]
fn a_sample_may_begin_a_hidden_passage() {
    let page = |sample| format!("<!-- report a: harm -->\n<!-- only 2026\n```\n{sample}```\n-->\n");
    let rewritten = with_samples(&Source::new("a.md", &page("stale\n")), &[stored()]);
    assert_eq!(rewritten, Ok(page("   = harm: S0\n")));
}

#[test]
fn a_header_may_name_an_edition() {
    let text = format!("Edition: 2026\n{}", stored().text());
    let report = StoredReport::parse("a", &text).expect("a stored report");
    assert_eq!(report.edition.as_deref(), Some("2026"));
    assert_eq!(report.text(), text);
}

#[test]
fn a_header_needs_a_command_and_a_screen() {
    for header in ["Screen: 80x24", "Command: make sim", "Command: ls\nScreen: 80x24", "Seed: 1"] {
        assert!(StoredReport::parse("a", header).is_err(), "{header}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn an_excerpt_has_only_lines_of_the_output(parts in PARTS) {
        let text = excerpt(OUTPUT, &parts).unwrap_or_default();
        let mut rest = OUTPUT.lines();
        for line in text.lines().filter(|line| *line != "  ...") {
            prop_assert!(rest.any(|known| known == line), "{}", text);
        }
    }
}

#[test]
fn a_failed_assertion_keeps_its_message_and_gets_the_wrong_step() {
    let stored = read_all().expect("the stored reports can be read");
    for name in ["broken-rule", "own-assertion"] {
        let report = stored.iter().find(|report| report.name == name).expect("a stored report");
        // The headline is the wrong transition. A full screen omits the message that was handled.
        for row in ["panicked at raft/src/invariants.rs", "\nerror: S", " s: it ", "^ guess"] {
            assert!(report.output.contains(row), "{name} lacks {row}");
        }
    }
}
