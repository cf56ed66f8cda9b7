//! The list of a class: Canvas's gradebook, Moodle's grading worksheet, or a plain table of ids and
//! names. docs/grading.md names the sources of these formats.

pub(crate) mod moodle;

use crate::grade::names::are_equivalent;
use crate::grade::spreadsheet::{Table, cell};
use crate::grade::students::clue::Clue;
use crate::grade::students::people::{Match, People, Person};
use crate::grade::uploads::upload_names::{ExportedName, Service};
use course::{Result, about};
use moodle::participant;
use std::collections::BTreeMap;
use std::path::Path;

/// The headings of ids, the most important first.
const IDS: &[&str] = &[
    "ID",
    "SID",
    "Student ID",
    "Student number",
    "ID number",
    "User ID",
    "Matrikelnummer",
    "学号",
    "SIS User ID",
    "SIS Login ID",
    "Login",
    "NetID",
    "Username",
    "Email",
    "Email address",
    "E-Mail-Adresse",
    "邮箱",
    "电子邮件地址",
];
const NAMES: &[&str] =
    &["Name", "Full name", "Student", "Student name", "Vollständiger Name", "姓名", "全名"];
const FIRST_NAMES: &[&str] = &["First name", "Vorname"];
const LAST_NAMES: &[&str] = &["Last name", "Surname", "Nachname"];

/// Canvas's row below the headings, in any language.
pub(crate) const POINTS_POSSIBLE: &str = "Points Possible";

#[derive(Debug)]
pub(crate) struct Roster {
    pub table: Table,
    /// `None` for a plain table.
    pub service: Option<Service>,
    pub people: People,
    /// The table's row of each of the people.
    pub rows: Vec<usize>,
    /// The columns of names and ids.
    pub identifying_columns: Vec<usize>,
    /// The students by their first id. Moodle gives them another number in each assignment.
    by_number: BTreeMap<String, usize>,
    /// The members of each of Moodle's groups.
    groups: BTreeMap<String, Vec<usize>>,
}

impl Roster {
    pub(crate) fn read(file: &Path) -> Result<Roster> {
        Roster::of(Table::read(file)?).map_err(about(file))
    }

    pub(crate) fn of(table: Table) -> Result<Roster> {
        let service = service_of(&table);
        let is_moodle = service == Some(Service::Moodle);
        let mut ids: Vec<usize> = IDS.iter().filter_map(|it| table.column(&[it])).collect();
        // Moodle's first column numbers the participants of one assignment, so it is not an id.
        ids.retain(|column| !is_moodle || *column > 0);
        let names = match table.column(NAMES) {
            Some(column) => [Some(column), None],
            None => [FIRST_NAMES, LAST_NAMES].map(|headings| table.column(headings)),
        };
        let mut people: Vec<Person> = Vec::new();
        let mut rows = Vec::new();
        let mut by_number = BTreeMap::new();
        for (position, row) in table.rows.iter().enumerate() {
            let name = names.map(|column| cell(row, column)).join(" ");
            let mut person = Person::new(&name, ids.iter().map(|column| &row[*column]));
            // Moodle's worksheet for anonymous grading has only the participants.
            if is_moodle && person.name.is_empty() {
                person = Person::new(&row[0], person.ids);
            }
            if person == Person::default() || person.name == POINTS_POSSIBLE {
                continue;
            }
            let number = participant(&row[0]).unwrap_or(person.id()).to_owned();
            if !number.is_empty()
                && let Some(other) = by_number.insert(number, people.len())
            {
                return Err(format!(
                    "{} and {person} have the same id: correct one",
                    people[other]
                )
                .into());
            }
            people.push(person);
            rows.push(position);
        }
        if people.is_empty() {
            let advice = "list the students below the headings `id` and `name`";
            return Err(format!("no students found under {:?}: {advice}", table.headings).into());
        }
        let identifying_columns = names.into_iter().flatten().chain(ids).collect();
        let mut roster = Roster {
            table,
            service,
            identifying_columns,
            people: People::new(people),
            rows,
            by_number,
            groups: BTreeMap::new(),
        };
        roster.groups = roster.read_groups();
        Ok(roster)
    }

    /// Returns the students whom the name of an upload identifies. Only Moodle names a whole team.
    /// The error continues a sentence that begins with the name.
    pub(crate) fn owners_of(&self, upload: &str) -> Result<Match> {
        let find = |clue| self.people.find(&clue);
        let Some(exported) = ExportedName::parse(upload) else {
            return find(Clue::of_name(upload));
        };
        let person = exported.person();
        let numbered = self.by_number.get(person.id()).copied();
        match self.service.filter(|service| *service == exported.service) {
            Some(Service::Moodle) => self.owners_in_moodle(&person),
            Some(_) => Ok(Match::certain(numbered)),
            // A plain table may list Canvas's numbers, which do not change.
            None if exported.is_canvas() && numbered.is_some() => find(Clue::of_person(&person)),
            None => find(Clue::of_export(&exported)),
        }
    }

    /// Whether the name of an upload fits at least one student.
    pub(crate) fn lists(&self, upload: &str) -> bool {
        !self.owners_of(upload).is_ok_and(|owners| owners.is_nobody())
    }

    /// Whether a folder or archive with only one entry is an export of that entry's student. A
    /// student's own upload stays theirs, unless it matches loosely and a service named the entry.
    pub(crate) fn is_export_of_one(&self, folder: &str, entry: &str) -> bool {
        let is_exact = self.owners_of(folder).is_ok_and(|it| !it.is_nobody() && !it.is_loose);
        let is_own = is_exact || (self.lists(folder) && ExportedName::parse(entry).is_none());
        !is_own && self.lists(entry)
    }

    /// Canvas adds this student to a course when a teacher tries the view of a student.
    pub(crate) fn is_test_student(&self, student: usize) -> bool {
        let name = &self.people.all[student].name;
        self.service == Some(Service::Canvas) && are_equivalent(name, "Test Student")
    }

    fn row(&self, student: usize) -> &[String] {
        &self.table.rows[self.rows[student]]
    }
}

fn service_of(table: &Table) -> Option<Service> {
    let begins_with_name = table.column(&["Student", "LastName"]) == Some(0);
    if begins_with_name && table.column(&["ID"]).and(table.column(&["Section"])).is_some() {
        return Some(Service::Canvas);
    }
    table.rows.iter().any(|row| participant(&row[0]).is_some()).then_some(Service::Moodle)
}

#[test]
fn the_only_entry_of_a_folder_counts_unless_the_folder_names_a_student() {
    let table = Table::parse(b"id,name\n1001,Ann\n1002,Bo").expect("a table");
    let roster = Roster::of(table).expect("a roster");
    for (folder, entry, expected) in [
        ("lab-2a.zip", "1001", true),
        ("lab-2a.zip", "my-raft", false),
        ("1002.zip", "Ann_7_assignsubmission_file", false),
        ("CS425-Lab 2A-1002.zip", "Ann_7_assignsubmission_file", true),
        ("1002-final.zip", "ann", false),
    ] {
        assert_eq!(roster.is_export_of_one(folder, entry), expected, "{folder}/{entry}");
    }
}
