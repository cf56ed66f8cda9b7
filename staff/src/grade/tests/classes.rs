//! Generated classes, with namesakes, accents, similar groups and corrections. No points reach
//! another student without a notice, and no number in the roster changes without one.
//!
//! Nothing is compiled here. Each upload gets points that no other one has, so the gradebook shows
//! where each upload has gone.

use super::import;
use crate::grade::names::{are_equivalent, are_identical, letters, without_accents};
use crate::grade::results::corrections::{CORRECTIONS_FILE, Corrections};
use crate::grade::results::falls::Baseline;
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::saved_grades::{load_all, merge_with_saved, save_grade};
use crate::grade::results::sheet::{Grade, NoResults};
use crate::grade::results::tables::Tables;
use crate::grade::rules::GradingRules;
use crate::grade::spreadsheet::{Table, number};
use crate::grade::students::roster::Roster;
use crate::grade::students::rows::{self, Work};
use crate::grade::uploads::class;
use crate::grade::uploads::origin::Origin;
use crate::sample::{self, Folder};
use course::Result;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;
use unicode_normalization::UnicodeNormalization;

const NAMES: &[&str] = &[
    "Lê Hùng",
    "Le Hung",
    "Lê Hưng",
    "Li Yang",
    "Yang Li",
    "Li Ming",
    "Li Ming",
    "José Núñez",
    "Ann-Marie Li",
    "Annmarie Li",
    "Al Li",
    "Ali",
    "张三",
    "Bo Wu",
    "Cy Dee",
    "Eve O'Hara",
];
const GROUPS: &[&str] = &["T1-11", "T11-1", "T1 11", "t1-11", "Äpfel", "Apfel", "Team Ali", "T2-1"];
const CELLS: &[&str] = &["", "", "", "EX", "1.00", "2", "85.5"];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Source {
    Canvas,
    Moodle,
    MoodleGroups,
    Folders,
}
const SOURCES: &[Source] = &[Source::Canvas, Source::Moodle, Source::MoodleGroups, Source::Folders];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Spelling {
    Exact,
    Decomposed,
    WithoutAccents,
    OtherPunctuation,
    Id,
    IdInside,
}
use Spelling::{Decomposed, Exact, Id, IdInside, OtherPunctuation, WithoutAccents};

#[derive(Debug, Clone)]
struct Student {
    id: usize,
    name: String,
    group: &'static str,
    /// What the roster has for the first part.
    cell: &'static str,
    /// `None` if the student hands in nothing.
    spelling: Option<Spelling>,
}

impl Student {
    /// Returns the name or the group, as the upload spells it.
    fn spelled(&self, source: Source) -> Option<String> {
        let name = if source == Source::MoodleGroups { self.group } else { &self.name };
        Some(match self.spelling? {
            Decomposed => name.nfd().collect(),
            WithoutAccents => without_accents(name),
            OtherPunctuation => name.replace([' ', '-'], "."),
            Id if source == Source::Folders => self.id.to_string(),
            IdInside if source == Source::Folders => format!("lab2-{}", self.id),
            Exact | Id | IdInside => name.to_owned(),
        })
    }

    fn upload(&self, source: Source) -> Option<String> {
        let spelled = self.spelled(source)?;
        let id = self.id;
        Some(match source {
            Source::Canvas => format!("{}_{id}_7_raft.zip", letters(&spelled)),
            Source::Moodle | Source::MoodleGroups => {
                format!("{spelled}_{id}_assignsubmission_file")
            }
            Source::Folders => spelled,
        })
    }

    fn points(&self) -> f64 {
        (self.id - 1000) as f64
    }

    /// Whether the upload of `author` is this student's, or plainly says so.
    fn may_get_upload_of(&self, author: &Student, source: Source) -> bool {
        let spelled = author.spelled(source).expect("the author has an upload");
        match source {
            Source::Canvas | Source::Moodle => self.id == author.id,
            Source::MoodleGroups => {
                self.group == author.group || are_identical(self.group, &spelled)
            }
            Source::Folders => self.id == author.id || are_equivalent(&self.name, &spelled),
        }
    }
}

fn roster_of(students: &[Student], source: Source) -> String {
    let mut roster = String::from(match source {
        Source::Canvas => "Student,ID,Section,2A (70),2B (71)\n",
        Source::Moodle | Source::MoodleGroups => "Identifier,Name,Email,Status,Group,2A,2B\n",
        Source::Folders => "id,name,2A,2B\n",
    });
    for Student { id, name, group, cell, .. } in students {
        let start = match source {
            Source::Canvas => format!("{name},{id},S"),
            Source::Moodle => format!("Participant {id},{name},{id},Submitted,"),
            Source::MoodleGroups => format!("Participant {id},{name},{id},Submitted,{group}"),
            Source::Folders => format!("{id},{name}"),
        };
        roster += &format!("{start},{cell},\n");
    }
    roster
}

/// A folder with the uploads of a class, and with its grades in `out`.
struct Term<'t> {
    folder: Folder,
    roster: Roster,
    /// The author of each upload, by its name.
    authors: BTreeMap<String, &'t Student>,
}

impl<'t> Term<'t> {
    fn new(students: &'t [Student], source: Source) -> Term<'t> {
        let folder = Folder::with(&[]);
        let mut authors = BTreeMap::new();
        let mut seen: Vec<String> = Vec::new();
        for student in students {
            let Some(upload) = student.upload(source) else { continue };
            // A group hands in once, and a folder cannot have one name twice.
            let key = if source == Source::MoodleGroups { student.group } else { &upload };
            if !seen.iter().any(|other| are_identical(other, key)) {
                seen.push(key.to_owned());
                folder.write(format!("class/{upload}/raft/src/lib.rs"), "");
                authors.insert(upload, student);
            }
        }
        let table = Table::parse(roster_of(students, source).as_bytes()).expect("a table");
        Term { folder, roster: Roster::of(table).expect("a roster"), authors }
    }

    /// Does what `make grade` does, and returns the notices.
    fn grade(&self, part: &str) -> Result<Vec<String>> {
        let course = sample::course();
        let rules = GradingRules::mit(vec![part.to_owned()]);
        let parts = rules.graded_parts(&course);
        let out = self.folder.at("out");
        let saved = load_all(&out);
        let paths = self.authors.keys().map(|name| self.folder.at("class").join(name));
        let class = class::read(&Vec::from_iter(paths), &|_, _| Ok(false))?;
        let assigned = rows::assign(class, Some(&self.roster), &saved, &parts)?;
        let corrections = Corrections::read(&out, &course, &assigned.all_rows(&saved))?;
        let baseline = Baseline::begin(&out, &saved)?;
        let mut graded = Vec::new();
        for Work { handed_in, rows } in &assigned.works {
            let upload = Origin::of_part(parts[0], &handed_in.deliveries);
            for row in rows {
                let reason = NoResults::Refused(String::new());
                let mut grade = Grade::not_run(&row.name, &course, &rules, reason);
                grade.student.clone_from(&row.student);
                grade.parts[0].score = Some(self.authors[&upload.names[0]].points());
                grade.parts[0].upload = Some(upload.clone());
                let earlier = saved.iter().find(|earlier| earlier.name == row.name);
                let grade = grade.merged_with(earlier, &course);
                save_grade(&out.join(&row.name), &grade, &grade)?;
                graded.push(grade);
            }
        }
        let tables = Tables {
            course: &course,
            rules: &rules,
            out: &out,
            parts: &parts,
            corrections: &corrections,
            gradebook: Some(Gradebook::new(&self.roster, &parts, None)?),
            listed: &assigned.listed,
            settings: vec![("PARTS".into(), part.into())],
            overwrites: true,
            baseline: &baseline,
        };
        let written = tables.write(&saved, &merge_with_saved(saved.clone(), graded))?;
        baseline.end();
        Ok([assigned.notices, written.notices].concat())
    }

    /// Returns each student's cell for the first part, as an import would leave it.
    fn cells(&self) -> Vec<String> {
        let mut imported = self.roster.table.clone();
        import(&self.folder.at("out").join(GRADEBOOK_FILE), &mut imported);
        let column = imported.headings.len() - 2;
        let cells = imported.rows.iter().map(|row| row[column].clone()).collect();
        for (row, original) in imported.rows.iter_mut().zip(&self.roster.table.rows) {
            row[column].clone_from(&original[column]);
        }
        assert_eq!(imported, self.roster.table, "no other cell changes");
        cells
    }
}

fn students() -> impl Strategy<Value = Vec<Student>> {
    let spellings =
        select(&[Exact, Decomposed, WithoutAccents, OtherPunctuation, Id, IdInside][..]);
    let one =
        (select(NAMES), select(GROUPS), select(CELLS), prop::option::weighted(0.7, spellings));
    vec(one, 1..7).prop_map(|all| {
        let student = |(id, (name, group, cell, spelling)): (usize, (&str, _, _, _))| Student {
            id,
            name: name.to_owned(),
            group,
            cell,
            spelling,
        };
        (1011..).zip(all).map(student).collect()
    })
}

fn check_class(students: &[Student], source: Source) {
    let term = Term::new(students, source);
    let Ok(notices) = term.grade("2A") else {
        assert!(matches!(source, Source::MoodleGroups | Source::Folders), "a number is certain");
        return assert!(!term.folder.at("out").exists(), "a refusal grades nobody");
    };
    let said = notices.join("\n");
    for (student, cell) in students.iter().zip(term.cells()) {
        let person = format!("{} ({})", student.name, student.id);
        let author = term.authors.iter().find(|(_, it)| Some(it.points()) == number(&cell));
        let Some((upload, author)) = author else {
            assert_eq!(cell, student.cell);
            let has_sure_name = matches!(student.spelling, Some(Exact | Decomposed | Id));
            let has_handed_in = term.authors.values().any(|it| it.id == student.id);
            assert!(cell == "EX" || !(has_sure_name && has_handed_in), "{person} has no points");
            let mut kept = notices.iter().filter(|notice| notice.contains("stay as they are"));
            assert!(kept.any(|notice| notice.contains(&person)), "{person}: {said}");
            continue;
        };
        let is_shown = said.contains(&format!("{upload} goes to {person}"));
        assert!(is_shown || student.may_get_upload_of(author, source), "{person}: {said}");
        let change = format!("{person} from {} to {cell} ", student.cell);
        assert_eq!(said.contains(&change), !student.cell.is_empty(), "{person}: {said}");
    }

    let line = format!("student,part,points,reason\n{},2A,99,appeal", students[0].id);
    term.folder.write(format!("out/{CORRECTIONS_FILE}"), line);
    let said = term.grade("2B").expect("the same uploads are accepted").join("\n");
    assert!(said.contains(&format!("_{}. Import", students[0].id)), "{said}");
    assert!(said.contains("PARTS=2A`"), "{said}");
    term.grade("2A").expect("the same uploads are accepted");
    assert_eq!(term.cells()[0], if students[0].cell == "EX" { "EX" } else { "99" });
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

    #[test]
    fn no_points_move_and_no_number_changes_without_a_notice(
        students in students(),
        source in select(SOURCES),
    ) {
        check_class(&students, source);
    }
}

#[test]
fn a_clean_class_of_200_gets_no_notice() {
    for source in [Source::Canvas, Source::Moodle, Source::Folders] {
        let student = |(id, name): (usize, &&str)| Student {
            id,
            name: (*name).to_owned(),
            group: "",
            cell: "",
            spelling: Some(Id),
        };
        let students = Vec::from_iter((1001..=1200).zip(NAMES.iter().cycle()).map(student));
        let term = Term::new(&students, source);
        for part in ["2B", "2A"] {
            assert_eq!(term.grade(part), Ok(Vec::new()), "{source:?}");
        }
        assert_eq!(term.cells(), Vec::from_iter((1..=200).map(|points| points.to_string())));
    }
}
