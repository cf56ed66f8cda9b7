//! Each format contains what its readers expect, even if the name of a submission has special
//! characters.

use super::{escape_table_cell, format_points, to_gradescope, to_junit, to_markdown};
use crate::grade::results::class_table::to_csv;
use crate::grade::results::sheet::{Grade, NoResults};
use crate::grade::rules::GradingRules;
use course::{Course, Test};

fn tests_of_2a() -> Vec<Test> {
    Course::load().parts_named("2A")[0].tests.clone()
}

fn refused() -> Grade {
    let rules = GradingRules::mit(vec![String::from("2A")]);
    let reason = NoResults::Refused(String::from("a \"link\", <b>\nout | of its tree"));
    Grade::not_run("bob, \"b|b\" <i>", &Course::load(), &rules, reason)
}

#[test]
fn a_class_is_a_table() {
    let table = |grade: Grade| {
        to_csv(&Course::load(), &[grade], &Default::default()).expect("the table can be written")
    };
    let text = table(refused());
    assert_eq!(
        text,
        "name,points,possible,2A,reason\n\
         \"bob, \"\"b|b\"\" <i>\",0,100,0,\"a \"\"link\"\", <b>\nout | of its tree\"\n"
    );
    let formula = table(Grade { name: String::from("=HYPERLINK(1)"), ..refused() });
    assert!(formula.contains("\n'=HYPERLINK(1),0,"), "{formula}");
    assert_eq!([0.0, 65.0, 66.666, 12.5].map(format_points), ["0", "65", "66.67", "12.5"]);
}

#[test]
fn the_table_says_what_does_not_compile_in_which_parts() {
    let rules = GradingRules::mit(vec![String::from("2A"), String::from("3")]);
    let of_lab_3 = Err(NoResults::Refused(String::from("it does not compile")));
    let all_ran = Ok(Vec::new());
    let grade = Grade::new("bob", &Course::load(), &rules, |part| {
        if part.name == "2A" { &all_ran } else { &of_lab_3 }
    });
    let text =
        to_csv(&Course::load(), &[grade], &Default::default()).expect("the table can be written");
    assert!(text.ends_with(",3R 3A 3B: it does not compile\n"), "{text}");
}

#[test]
fn markdown_and_xml_hold_any_text() {
    let page = to_markdown(&refused());
    assert!(page.starts_with("# `bob, \"b|b\" <i>`: 0 of 100 points\n"), "{page}");
    assert!(page.contains("No test was run: `a \"link\", <b> out | of its tree`\n"), "{page}");
    let error = "error[E0433]: cannot find `fs` in `std` (raft/src/log.rs:1:2)";
    assert_eq!(escape_table_cell(error), error);
    assert_eq!(escape_table_cell("`Vec<u8>` | `u8`"), "`` `Vec<u8>` \\| `u8` ``");
    let xml = to_junit(&refused()).expect("the report can be written");
    let count = tests_of_2a().len();
    assert!(xml.contains(&format!("<testsuite name=\"2A\" tests=\"{count}\"")), "{xml}");
    assert!(xml.contains(&format!("failures=\"{count}\"")), "{xml}");
    assert!(xml.contains("&lt;b&gt;") && !xml.contains("<b>"), "{xml}");
    // GitLab shows `classname` as the suite, and the text of the `failure` element.
    let case = "<testcase name=\"initial_election_2a\" classname=\"2A\">";
    assert!(xml.contains(case) && xml.contains("of its tree</failure>"), "{xml}");
}

#[test]
fn gradescope_has_a_score_for_each_test() {
    let gradescope = to_gradescope(&refused());
    assert_eq!(gradescope["score"], 0.0);
    let formats = ["output_format", "test_output_format"].map(|it| &gradescope[it]);
    assert_eq!(formats, ["text", "text"]);
    let test = &gradescope["tests"][0];
    let tests = tests_of_2a();
    assert_eq!(test["name"], format!("Test (2A): {}", tests[0].title));
    assert_eq!(test["max_score"], f64::from(tests[0].points));
    assert_eq!(test["status"], "failed");
}

#[test]
fn a_part_without_points_passes_only_if_its_tests_do() {
    let rules = GradingRules::mit(vec![String::from("3R")]);
    let reason = NoResults::Refused(String::from("it does not compile"));
    let grade = Grade::not_run("bob", &Course::load(), &rules, reason);
    let test = &to_gradescope(&grade)["tests"][0];
    assert_eq!(test["status"], "failed");
    assert!(test["output"].as_str().is_some_and(|it| it.ends_with("it does not compile")));
}

#[test]
fn unknown_points_are_not_a_score_of_zero() {
    let rules = GradingRules::mit(vec![String::from("2A")]);
    let reason = NoResults::NotGraded(String::from("the disk is full"));
    let grade = Grade::not_run("bob", &Course::load(), &rules, reason);
    assert_eq!(to_gradescope(&grade).get("score"), None);
    assert_eq!(to_gradescope(&Grade { needs_review: true, ..grade })["score"], 0.0);
}
