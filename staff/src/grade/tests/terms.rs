//! Generated terms: two deadlines, late uploads, corrections, imports, interrupted commands, and
//! exports with a forgotten setting. No points fall, reach another part's column, or fail to reach
//! the service without a word.

use super::import;
use crate::grade::results::corrections::{CORRECTIONS_FILE, Corrections};
use crate::grade::results::exports::Exports;
use crate::grade::results::falls::Baseline;
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::saved_grades::{load_all, merge_with_saved, save_grade};
use crate::grade::results::sheet::{Grade, NoResults};
use crate::grade::results::tables::Tables;
use crate::grade::rules::GradingRules;
use crate::grade::spreadsheet::{Table, number};
use crate::grade::students::roster::Roster;
use crate::grade::students::rows;
use crate::grade::uploads::class;
use crate::grade::uploads::origin::Origin;
use crate::sample::{self, Folder};
use course::Result;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;

const PARTS: [&str; 2] = ["2A", "2B"];
const ROWS: [&str; 2] = ["Ann_11", "Bo_12"];

/// The headings of the two columns. Those of the second pair name no part.
const HEADINGS: [[&str; 2]; 2] = [["Lab 2A", "Lab 2B"], ["Elections", "Logs"]];
const FIRST_COLUMN: usize = 3;

/// Parts, students and columns are positions in the lists above.
#[derive(Debug, Clone, Copy)]
enum Action {
    Grade { part: usize, column: usize, upload: Option<Upload>, is_interrupted: bool },
    Correct { part: usize, student: usize, points: u8 },
    Import,
}

#[derive(Debug, Clone, Copy)]
struct Upload {
    student: usize,
    points: u8,
    is_late: bool,
}

type Cell = (usize, usize);

struct Term {
    folder: Folder,
    headings: [&'static str; 2],
    /// The gradebook in the service, from which each command gets a fresh roster.
    service: Table,
    corrections: BTreeMap<Cell, u8>,
    /// The points of each student and part after the last command that has ended.
    shown: BTreeMap<Cell, f64>,
    /// The part that each column has received.
    received: [Option<usize>; 2],
}

impl Term {
    fn new(headings: [&'static str; 2]) -> Term {
        let [first, second] = headings;
        let roster =
            format!("Student,ID,Section,{first} (70),{second} (71)\nAnn,11,S,,\nBo,12,S,,");
        Term {
            folder: Folder::with(&[]),
            headings,
            service: Table::parse(roster.as_bytes()).expect("a table"),
            corrections: BTreeMap::new(),
            shown: BTreeMap::new(),
            received: [None; 2],
        }
    }

    /// Does what `make grade` does. Returns its notices, or `None` if it is interrupted.
    fn grade(&self, action: Action) -> Result<Option<String>> {
        let Action::Grade { part, column, upload, is_interrupted } = action else { unreachable!() };
        let course = sample::course();
        let rules = GradingRules::mit(vec![PARTS[part].to_owned()]);
        let parts = rules.graded_parts(&course);
        let out = self.folder.at("out");
        let roster = Roster::of(self.service.clone())?;
        let gradebook = Gradebook::new(&roster, &parts, Some(self.headings[column]))?;
        gradebook.check_columns(&course, &Exports::load(&out), upload.is_some())?;
        let saved = load_all(&out);
        let assigned =
            rows::assign(class::read(&[], &|_, _| Ok(false))?, Some(&roster), &saved, &parts)?;
        let corrections = Corrections::read(&out, &course, &assigned.all_rows(&saved))?;
        let baseline = Baseline::begin(&out, &saved)?;
        let mut graded = Vec::new();
        if let Some(Upload { student, points, is_late }) = upload {
            let row = &assigned.listed[student];
            let late = if is_late { "LATE_" } else { "" };
            let name = format!("name_{late}{}_{points}_raft.zip", 11 + student);
            let mut grade =
                Grade::not_run(&row.name, &course, &rules, NoResults::Refused(name.clone()));
            grade.student.clone_from(&row.student);
            grade.parts[0].score = Some(points.into());
            grade.parts[0].upload = Some(Origin::named(vec![name]));
            let earlier =
                saved.iter().find(|earlier| earlier.name == row.name).map(Grade::as_tested);
            let grade = corrections.apply(&grade.merged_with(earlier.as_ref(), &course));
            save_grade(&out.join(&row.name), &grade, &grade)?;
            graded.push(grade);
        }
        if is_interrupted {
            return Ok(None);
        }
        let tables = Tables {
            course: &course,
            rules: &rules,
            out: &out,
            parts: &parts,
            corrections: &corrections,
            gradebook: Some(gradebook),
            listed: &assigned.listed,
            settings: vec![("PARTS".into(), PARTS[part].into())],
            overwrites: false,
            baseline: &baseline,
        };
        let written = tables.write(&saved, &merge_with_saved(saved.clone(), graded))?;
        baseline.end();
        Ok(Some(written.notices.join("\n")))
    }

    fn saved_points(&self) -> BTreeMap<Cell, f64> {
        let grades = load_all(&self.folder.at("out"));
        let points = |(student, part): Cell| {
            let grade = grades.iter().find(|grade| grade.name == ROWS[student])?;
            Some(((student, part), grade.part(PARTS[part])?.score?))
        };
        [(0, 0), (0, 1), (1, 0), (1, 1)].into_iter().filter_map(points).collect()
    }

    fn act(&mut self, action: Action) {
        match action {
            Action::Import => {
                let file = self.folder.at("out").join(GRADEBOOK_FILE);
                if file.exists() {
                    import(&file, &mut self.service);
                }
            }
            Action::Correct { part, student, points } => {
                self.corrections.insert((student, part), points);
                let line = |((student, part), points): (&Cell, &u8)| {
                    format!("{},{},{points},appeal\n", ROWS[*student], PARTS[*part])
                };
                let lines: String = self.corrections.iter().map(line).collect();
                let text = format!("student,part,points,reason\n{lines}");
                self.folder.write(format!("out/{CORRECTIONS_FILE}"), text);
            }
            Action::Grade { part, column, .. } => {
                let names_other = self.headings == HEADINGS[0] && column != part;
                let is_wrong = names_other || self.received[column].is_some_and(|it| it != part);
                let outcome = self.grade(action);
                assert_eq!(outcome.is_err(), is_wrong, "{outcome:?}");
                if let Ok(Some(said)) = outcome {
                    self.received = self.received.map(|other| other.filter(|it| *it != part));
                    self.received[column] = Some(part);
                    self.check_notices(part, &said);
                }
            }
        }
    }

    fn check_notices(&mut self, exported: usize, said: &str) {
        let now = self.saved_points();
        for (&(student, part), &points) in &now {
            let [row, name] = [ROWS[student], PARTS[part]];
            let before = self.shown.get(&(student, part)).filter(|before| **before > points);
            let fall = before.map(|before| format!("{row} in {name} from {before} ("));
            assert!(fall.is_none_or(|fall| said.contains(&fall)), "{row} {name}: {said}");

            let Some(column) = self.received.iter().position(|it| *it == Some(part)) else {
                continue;
            };
            let has_arrived =
                number(&self.service.rows[student][FIRST_COLUMN + column]) == Some(points);
            if part != exported && self.corrections.contains_key(&(student, part)) && !has_arrived {
                let names_it =
                    |line: &str| line.contains(row) && line.contains(&format!("PARTS={name}`"));
                assert!(said.lines().any(names_it), "{row} {name}: {said}");
            }
        }
        self.shown = now;
    }
}

fn actions() -> impl Strategy<Value = Action> {
    let upload = (0..2_usize, 0..=100_u8, any::<bool>());
    let upload = upload.prop_map(|(student, points, is_late)| Upload { student, points, is_late });
    let rarely = || prop::bool::weighted(0.15);
    let grade = (0..2_usize, rarely(), prop::option::weighted(0.7, upload), rarely());
    let grade = grade.prop_map(|(part, forgets_a_setting, upload, is_interrupted)| {
        let column = if forgets_a_setting { 1 - part } else { part };
        Action::Grade { part, column, upload, is_interrupted }
    });
    let correct = (0..2_usize, 0..2_usize, 0..=100_u8);
    let correct =
        correct.prop_map(|(part, student, points)| Action::Correct { part, student, points });
    prop_oneof![5 => grade, 2 => correct, 2 => Just(Action::Import)]
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn nothing_falls_moves_or_gets_lost_without_a_word(
        headings in select(&HEADINGS[..]),
        actions in vec(actions(), 1..12),
    ) {
        let mut term = Term::new(headings);
        for action in actions {
            term.act(action);
        }
    }
}
