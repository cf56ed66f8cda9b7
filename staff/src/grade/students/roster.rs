//! The list of a class: Canvas's gradebook, Moodle's grading worksheet, or a plain table of ids and
//! names. docs/grading.md names the sources of these formats.

use crate::grade::spreadsheet::{Table, cell, letters};
use crate::grade::students::people::{Clue, People, Person};
use crate::grade::uploads::upload_names::{ExportedName, Service};
use handout::files::about;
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

/// Moodle's words in English, German and Chinese.
const PARTICIPANT: &[&str] = &["Participant", "Teilnehmer/in", "参与人", "参与者"];
const GROUP: &[&str] = &["Group", "Gruppe", "小组"];
const STATUS: &[&str] = &["Status", "状态"];
const LATE: &[&str] = &[" late", " zu spät", "迟", "之后"];

/// Canvas's row below the headings, in any language.
pub const POINTS_POSSIBLE: &str = "Points Possible";

#[derive(Debug)]
pub struct Roster {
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
}

impl Roster {
    pub fn read(file: &Path) -> Result<Roster, String> {
        Roster::of(Table::read(file)?).map_err(about(file))
    }

    pub fn of(table: Table) -> Result<Roster, String> {
        let service = service_of(&table);
        let is_moodle = service == Some(Service::Moodle);
        let mut ids: Vec<usize> = IDS.iter().filter_map(|it| table.column(&[it])).collect();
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
                return Err(format!("{} and {person} have the same id: fix one", people[other]));
            }
            people.push(person);
            rows.push(position);
        }
        if people.is_empty() {
            let advice = "list the students below the headings `id` and `name`";
            return Err(format!("no students found under {:?}: {advice}", table.headings));
        }
        let identifying_columns = names.into_iter().flatten().chain(ids).collect();
        Ok(Roster {
            table,
            service,
            identifying_columns,
            people: People::new(people),
            rows,
            by_number,
        })
    }

    /// Returns the students whom the name of an upload identifies. Only Moodle names a whole team.
    pub fn owners_of(&self, upload: &str) -> Result<Vec<usize>, String> {
        let find = |clue| self.people.find(&clue).map(Vec::from_iter);
        let Some(exported) = ExportedName::parse(upload) else {
            return find(Clue::of_name(upload));
        };
        let person = exported.person();
        let numbered = self.by_number.get(person.id()).copied();
        match self.service.filter(|service| *service == exported.service) {
            Some(Service::Moodle) => match self.participant_named(&person) {
                Some(student) => Ok(vec![student]),
                None => Ok(self.members_of(&person.name)),
            },
            Some(_) => Ok(Vec::from_iter(numbered)),
            // A plain table may list Canvas's numbers, which do not change.
            None if exported.is_canvas() && numbered.is_some() => find(Clue::of_person(&person)),
            None => find(Clue::of_export(&exported)),
        }
    }

    /// The number in a team's upload is that of the group, so the name must agree too.
    fn participant_named(&self, uploader: &Person) -> Option<usize> {
        let name = letters(&uploader.name);
        let is_named = |student: &usize| {
            let own = letters(&self.people.all[*student].name);
            name.ends_with(own.trim_end_matches(|it: char| it.is_ascii_digit())) || name == own
        };
        self.by_number.get(uploader.id()).copied().filter(is_named)
    }

    /// Whether Moodle has named an upload after a group, whose members may change.
    pub fn is_of_group(&self, upload: &str) -> bool {
        let exported = ExportedName::parse(upload).filter(|it| it.service == Service::Moodle);
        let Some(uploader) = exported.map(|it| it.person()) else { return false };
        self.participant_named(&uploader).is_none() && !self.members_of(&uploader.name).is_empty()
    }

    fn members_of(&self, group_name: &str) -> Vec<usize> {
        let name = letters(group_name);
        let Some(group) = self.table.column(GROUP) else { return Vec::new() };
        (0..self.rows.len()).filter(|it| letters(&self.row(*it)[group]) == name).collect()
    }

    /// Only Moodle's worksheet says whether a student was late.
    pub fn is_late(&self, student: usize) -> Option<bool> {
        let status = self.table.column(STATUS).filter(|_| self.service == Some(Service::Moodle))?;
        Some(LATE.iter().any(|word| self.row(student)[status].contains(word)))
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

/// Returns the number in `Participant 102`.
fn participant(cell: &str) -> Option<&str> {
    PARTICIPANT.iter().find_map(|word| cell.trim().strip_prefix(word)).map(str::trim)
}
