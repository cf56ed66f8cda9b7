//! A file of rules decides what counts. The error for a mistake shows where it is.

use super::{GradingRules, Scoring};
use crate::sample::Folder;
use course::{Course, Result};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn read(text: impl AsRef<[u8]>) -> Result<GradingRules> {
    let folder = Folder::with(&[]);
    folder.write("grade.toml", text);
    GradingRules::read(&folder.at("grade.toml"), &Course::load())
}

#[test]
fn by_itself_a_test_must_always_pass() {
    let rules = read("parts = [\"2\"]\nruns = 5").expect("valid rules");
    let course = Course::load();
    let parts: Vec<&str> =
        rules.graded_parts(&course).iter().map(|part| part.name.as_str()).collect();
    assert_eq!(parts, ["2A", "2B", "2C", "2D"]);
    let score = rules.scoring_for(rules.graded_parts(&course)[0]);
    assert_eq!(
        [0.0, 0.8, 0.999, 1.0].map(|share| score.share_of_points(share)),
        [0.0, 0.0, 0.0, 1.0]
    );
}

/// The rules of the ACM Class at SJTU, 2023. If t of 400 runs pass, a required lab earns (t-200)/2
/// per cent, and a bonus lab (t-380)²/4 per cent.
#[test]
fn other_courses_formulas_can_be_written() {
    let required = Scoring { above: 0.5, ..Scoring::default() };
    let bonus = Scoring { above: 0.95, power: 2.0, ..Scoring::default() };
    for passed in [0_u32, 200, 201, 300, 380, 390, 399, 400] {
        let share = f64::from(passed) / 400.0;
        let theirs = f64::from(passed.saturating_sub(200)) / 2.0 * 0.01;
        assert!((required.share_of_points(share) - theirs).abs() < 1e-9, "{passed}");
        let theirs = f64::from(passed.saturating_sub(380)).powi(2) * 0.0025;
        assert!((bonus.share_of_points(share) - theirs).abs() < 1e-9, "{passed}");
    }
}

#[test]
fn mistakes_are_shown_where_they_stand() {
    let no_effect = "has no effect: the graded parts are 2A";
    for (text, expected) in [
        ("parts = [\"2A\"]\nruns = 1\n[score]\nabvoe = 0.5", "line 4"),
        ("parts = [\"2A\"]\nruns = 1\n[score]\nabvoe = 0.5", "abvoe"),
        ("parts = [\"2A\"]\nruns = 1\n[score]\nabvoe = 0.5", "`above`"),
        ("parts = [\"2E\"]\nruns = 1", "there is no part \"2E\"; the parts are 1 2 3 4 5 1A 2A"),
        ("parts = [\"2A\"]", "no tests to run"),
        ("parts = [\"2A\"]\nseeds = \"7.9\"", "\"7.9\" is not a range of seeds"),
        ("parts = []\nruns = 1", "no parts to grade"),
        ("parts = [\"2A\"]\nruns = 1\n[part.2]\npoints = 5", "[part.2] names several parts"),
        ("parts = [\"2A\"]\nruns = 1\n[part.2A]\n[part.A]", "[part.2A] and [part.A] are both 2A"),
        ("parts = [“2A”]\nruns = 1", "'“' is not ASCII"),
        ("parts = [\"2A\"]\nruns ＝ 1", "'＝' is not ASCII"),
        ("parts = [\"2A\"]\nruns = 1\n[part.2B]\npoints = 5", no_effect),
        ("processes = true\nparts = [\"2A\"]\nseeds = \"7\"", "`processes = true` needs `runs`"),
        ("processes = true\nparts = [\"3\"]\nruns = 1", "not possible for 3R: its"),
        ("parts = [\"2A\"]\nruns = 1\n[part.2A]\nabove = 50", "from 0 to 1"),
    ] {
        let why = read(text).expect_err("the rules are invalid");
        assert!(why.message.contains(expected), "{why}");
    }
}

#[test]
fn one_run_comes_first_where_all_must_pass() {
    let course = Course::load();
    let batches = |text: &str| {
        let rules = read(text).expect("valid rules");
        rules.run_batches(&rules.graded_parts(&course))
    };
    let both = "parts = [\"2\"]\nruns = 5\nseeds = \"7..9\"";
    assert_eq!(batches(both), ["MODE=sim SEEDS=7..8", "MODE=sim SEEDS=8..9", "RUNS=1", "RUNS=4"]);
    let share = format!("{both}\n[part.2D]\nabove = 0.5");
    assert_eq!(batches(&share), ["MODE=sim SEEDS=7..9", "RUNS=5"]);
    assert_eq!(batches("parts = [\"2\"]\nruns = 1"), ["RUNS=1"]);
    let processes = format!("{both}\nprocesses = true");
    assert_eq!(
        batches(&processes)[1..],
        ["MODE=sim SEEDS=8..9", "MODE=process RUNS=1", "MODE=process RUNS=4"]
    );
}

#[test]
fn points_that_replace_those_of_the_course_are_announced() {
    let notice = |more: &str| {
        let rules = read(format!("parts = [\"2\"]\nruns = 1\n{more}")).expect("valid rules");
        rules.replaced_points_notice(&Course::load())
    };
    let expected = "the policy replaces the course's points: 2D is worth 5 instead of 100";
    assert_eq!(notice("[part.2D]\npoints = 5").as_deref(), Some(expected));
    assert_eq!([notice(""), notice("[score]\npoints = 100")], [None, None]);
}

#[test]
fn a_hunt_is_graded_by_its_own_number_of_scenarios() {
    let course = Course::load();
    let batches = |text: &str| {
        let rules = read(text).expect("valid rules");
        rules.run_batches(&course.parts_named("hunt-2B"))
    };
    let both = "parts = [\"2\", \"hunt-2B\"]\nruns = 2\nprocesses = true\nseeds = \"70..80\"\n";
    assert_eq!(
        batches(&format!("{both}[part.hunt-2B]\npoints = 10\nscenarios = 500")),
        ["MODE=sim SEEDS=70..95 ALONE=off", "MODE=sim SEEDS=95..570 ALONE=off"]
    );
    let shipped = include_str!("../../../grade/with-hunts.toml");
    let rules = read(shipped).expect("the shipped rules are valid");
    let of_2d = rules.run_batches(&course.parts_named("hunt-2D"));
    assert_eq!(of_2d[1], "MODE=sim SEEDS=100..2000 ALONE=off");
    assert_eq!(rules.run_batches(&course.parts_named("2D")), ["RUNS=1"]);
    assert_eq!(
        batches("parts = [\"hunt-2\"]\nlone_servers = true\n[score]\nabove = 0.9"),
        ["MODE=sim SEEDS=0..100"]
    );
    let refused = read(format!("{both}[part.2B]\nscenarios = 5")).expect_err("2B is not a hunt");
    assert!(
        refused.message.contains("[part.2B] has `scenarios`, but only a hunt plays any"),
        "{refused}"
    );
}

#[test]
fn a_part_has_the_same_names_in_the_list_and_in_its_table() {
    let course = Course::load();
    for (name, ours) in [
        ("PartA", "2A"),
        ("part-a", "2A"),
        ("A", "2A"),
        ("2a", "2A"),
        ("Lab 2A", "2A"),
        ("3C", "2C"),
        ("4C", "3B"),
        ("3A", "3A"),
        ("5", "5A"),
        ("hunt-3D", "hunt-2D"),
        ("Beyond-PartB", "beyond-2B"),
    ] {
        let text = format!("parts = [{name:?}]\nruns = 1\n[part.{name:?}]\npoints = 7");
        let rules = read(text).expect(name);
        let [part] = rules.graded_parts(&course)[..] else { panic!("{name}") };
        assert_eq!((part.name.as_str(), rules.points_for(part)), (ours, 7.0));
    }
}

#[test]
fn rules_are_read_as_people_save_and_type_them() {
    let text = "parts = [\"2\"]\nseeds = \"100\"\n";
    let utf16 = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let variants: [Vec<u8>; 6] = [
        format!("\u{feff}{}", text.replace('\n', "\r\n")).into(),
        utf16,
        [b"# \xd5\xc5\xc8\xfd\n", text.as_bytes()].concat(),
        text.replace('\n', "\r").into(),
        "parts = [2]\nseeds = 100".into(),
        "parts = \"2\"\nseeds = 100".into(),
    ];
    for variant in variants {
        assert_eq!(format!("{:?}", read(variant)), format!("{:?}", read(text)));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn a_comment_in_any_encoding_changes_nothing(
        comment in prop::collection::vec(prop_oneof![b' '..=b'~', 0x80..=0xff_u8], 0..40),
    ) {
        let rules = read([b"parts = [\"2A\"] # ", &comment[..], b"\nruns = 3"].concat());
        prop_assert_eq!(rules.map(|rules| rules.runs), Ok(3));
    }
}

#[test]
fn the_recommended_policy_keeps_the_maximum_of_each_part_of_each_edition() {
    for edition in course::Edition::all(course::root()).expect("the editions are valid") {
        let course = &edition.course;
        for part in course.parts.iter().filter(|part| part.in_course() == part.name) {
            let rules = GradingRules::mit(vec![part.name.clone()]);
            let rules = GradingRules { recommended: Some(Default::default()), ..rules };
            let pieces = rules.all_pieces(course);
            let sum: f64 = pieces.iter().map(|(piece, rules)| rules.points_for(piece)).sum();
            assert_eq!(sum, f64::from(part.points()), "{}", part.name);
            assert_eq!(pieces.iter().any(|(it, _)| it.is_hunt()), course.hunt(part).is_some());
        }
    }
}
