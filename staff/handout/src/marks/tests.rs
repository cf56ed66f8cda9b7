//! The effect of each mark on a source, and the marks that are refused.

use super::*;
use crate::sample::{course, nothing, through};
use course::Result;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn filter(text: &str, through: &Through) -> Result<String> {
    MarkedSource::read(text, through).map(|source| source.handed_out(through, &BTreeSet::new()))
}

/// Asserts what is left of a source with nothing filled in, and with 2A filled in.
#[track_caller]
fn assert_left(text: &str, open: &str, through_2a: &str) {
    assert_eq!(filter(text, &nothing()).as_deref(), Ok(open));
    assert_eq!(filter(text, &through("2A")).as_deref(), Ok(through_2a));
}

#[test]
fn a_task_becomes_a_todo_in_place_of_the_rest_of_the_body() {
    assert_left(
        "fn vote() {\n    // TASK 2A: vote (5.2)\n    a(\"{\");\n\n    b();\n}\n\nfn given() {}\n",
        "fn vote() {\n    todo!(\"2A: vote (5.2)\")\n}\n\nfn given() {}\n",
        "fn vote() {\n    a(\"{\");\n\n    b();\n}\n\nfn given() {}\n",
    );
}

#[test]
fn a_todo_is_a_text_and_a_format_and_fits_the_line() {
    let left = |sentence: &str| {
        let text = format!("fn a() {{\n    // TASK 2A: {sentence}\n    b();\n}}\n");
        filter(&text, &nothing()).expect("the mark is valid")
    };
    assert!(left("say \"{}\" with a \\").contains(r#"todo!("2A: say \"{{}}\" with a \\")"#));
    let long = left("word ".repeat(40).trim());
    assert!(long.lines().all(|line| line.len() <= 100), "{long}");
    assert!(long.contains("    todo!(\n        \"2A: word word "), "{long}");
}

const STRUCT: &str = "\
struct State {
    given: u8,
    // FROM 2A: whom you voted for
    /// The vote.
    voted_for: Option<u8>,
    // FROM 2B
    log: Vec<u8>,
}

fn all(state: &State) {
    match state {
        // FROM 2B: the log
        //   and its end
        State { log, .. } => {
            log.len();

            log.len()
        }

        _ => 0,
    }
}
";

#[test]
fn fields_and_arms_leave_a_comment_or_nothing() {
    let arm =
        "match state {\n        // TODO 2B: the log and its end\n\n        _ => 0,\n    }\n}\n";
    let function = format!("}}\n\nfn all(state: &State) {{\n    {arm}");
    assert_left(
        STRUCT,
        &format!("struct State {{\n    given: u8,\n    // TODO 2A: whom you voted for\n{function}"),
        &format!(
            "struct State {{\n    given: u8,\n    /// The vote.\n    voted_for: Option<u8>,\n\
             {function}"
        ),
    );
}

#[test]
fn a_section_ends_at_the_next_mark_or_with_its_block() {
    assert_left(
        "\n// FROM 2A\nfn a() {}\n\nfn given() {}\n\n// FROM 2A: more\n\nfn b() {}\n\nfn c() {}\n\n\
         // FROM 2B\n\nfn d() {}\n",
        "fn given() {}\n\n// TODO 2A: more\n",
        "fn a() {}\n\nfn given() {}\n\nfn b() {}\n\nfn c() {}\n",
    );
    let text = "impl A {\n    // FROM 2B\n\n    fn a() {}\n\n    fn b() {}\n}\n\nfn given() {}\n";
    assert_left(text, "impl A {\n}\n\nfn given() {}\n", "impl A {\n}\n\nfn given() {}\n");
}

#[test]
fn a_later_mark_within_leaves_its_sentence_too() {
    assert_left(
        "fn a() {\n    // TASK 2A: send\n    b();\n    // FROM 2B: with entries\n    c();\n\n\
         \x20   d();\n}\n",
        "fn a() {\n    todo!(\"2A: send\")\n    // TODO 2B: with entries\n}\n",
        "fn a() {\n    b();\n    // TODO 2B: with entries\n\n    d();\n}\n",
    );
}

#[test]
fn a_mark_as_the_first_line_covers_the_file() {
    let text = "// FROM 2B: how the log is encoded\n//! The log.\n\nfn a() {}\n\nfn b() {}\n";
    let source = MarkedSource::read(text, &nothing()).expect("the mark is valid");
    assert!(source.is_open(&nothing()) && source.is_open(&through("2A")));
    assert!(!source.is_open(&through("2B")));
    let filled = filter(text, &through("2B"));
    assert_eq!(filled.as_deref(), Ok("//! The log.\n\nfn a() {}\n\nfn b() {}\n"));
    let below = MarkedSource::read("\n// FROM 2B\nfn a() {}\n", &nothing());
    assert!(!below.expect("the mark is valid").is_open(&nothing()));
}

#[test]
fn the_declaration_of_a_module_that_stays_behind_goes() {
    let text = "mod a;\n/// For b.\n#[cfg(test)]\npub(crate) mod b;\n\n#[cfg(test)]\nmod c {\n}\n";
    let source = MarkedSource::read(text, &nothing()).expect("a source without marks is valid");
    assert_eq!((source.module_names(), source.test_modules()), (vec!["a", "b"], vec!["b"]));
    let left = BTreeSet::from(["b".to_owned()]);
    assert_eq!(source.handed_out(&nothing(), &left), "mod a;\n\n#[cfg(test)]\nmod c {\n}\n");
}

#[test]
fn a_wrong_mark_is_refused_with_its_line() {
    let unknown = |part| format!("there is no part {part:?}; the parts are 2A, 2B, 3A");
    let later = "2A is not later than 2B, whose mark in line 2 covers this";
    for (text, line, problem) in [
        ("fn a() {\n    // Task 2A: b\n    c();\n}\n", 2, MISSPELT_MARK_MESSAGE),
        ("// FROM2B: a\nfn a() {}\n", 1, MISSPELT_MARK_MESSAGE),
        ("a\nfn b() {} // FROM 2A\n", 2, MISSPELT_MARK_MESSAGE),
        ("a\n/// FROM 2A\nfn b() {}\n", 2, MISSPELT_MARK_MESSAGE),
        ("a;\n/* FROM 2A: b */\nfn b() {}\n", 2, MISSPELT_MARK_MESSAGE),
        ("fn a() {\n    b();\n    // TASK 2A: c\n    d();\n}\n", 3, MISPLACED_TASK_MESSAGE),
        ("fn a() {\n    // TASK 2A\n    d();\n}\n", 2, MISPLACED_TASK_MESSAGE),
        ("fn a() {\n    // TASK 2B: c\n    b();\n    // FROM 2A\n    d();\n}\n", 4, later),
        ("struct A {\n    b: u8,\n    // FROM 2A\n}\n", 3, "the mark covers nothing"),
        ("\n// FROM 2A\n// only a comment\n\nfn a() {}\n", 2, "the mark covers nothing"),
        (
            "fn a() {\n    // TASK 2A: b\n    c(\"\nd\");\n}\n",
            2,
            "line 4 is indented less than the mark, but does not end a block",
        ),
        ("a\n// FROM 9Z: a\nb\n", 2, &unknown("9Z")),
        ("a\n// FROM 2A here\nb\n", 2, &unknown("2A here")),
    ] {
        // A wrong mark is refused even if everything is filled in.
        assert_eq!(
            filter(text, &through("3A")),
            Err(format!("{line}: {problem}").into()),
            "{text}"
        );
    }
}

#[test]
fn prose_is_not_a_mark() {
    let text =
        "// FROMAGE 2A\n// From 2A on\n// From 2A on: it\nlet a = \"// FROM 2A\";\n# TASKS\n";
    assert_eq!((first_mark(text), filter(text, &nothing()).as_deref()), (None, Ok(text)));
}

/// Generates lines of all kinds, in an order that may make no sense.
fn any_lines() -> impl Strategy<Value = String> {
    let line = prop::sample::select(vec![
        "",
        "fn a() {",
        "}",
        "b();",
        "let d = \"",
        "// FROM 2A",
        "// FROM 2B: e",
        "// TASK 2A: f",
        "// TASK 3A: g",
        "//   more",
        "mod j;",
        "#[cfg(test)]",
        "// FROM 9Z",
    ]);
    let indented = (0..3_usize, line).prop_map(|(depth, line)| "    ".repeat(depth) + line + "\n");
    prop::collection::vec(indented, 0..24).prop_map(|lines| lines.concat())
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn any_text_is_filtered_or_refused(text in any_lines()) {
        for through in Through::all(&course()) {
            if let Ok(left) = filter(&text, &through) {
                prop_assert_eq!(first_mark(&left), None, "{}", left);
            }
        }
    }
}
