//! Finds the row of an upload by its student, whom a roster or Gradescope's export names.

use super::saved_rows::SavedRows;
use super::{Assigned, Row, Work};
use crate::grade::results::sheet::Grade;
use crate::grade::students::people::{Clue, People, Person};
use crate::grade::students::roster::Roster;
use crate::grade::uploads::upload_names::{ExportedName, Service};
use std::collections::BTreeSet;

struct Matcher<'m> {
    people: &'m People,
    roster: Option<&'m Roster>,
    /// The names of the rows that are given away, in lower case, as some file systems compare them.
    taken: BTreeSet<String>,
    ambiguous: Vec<String>,
}

/// An upload without a student keeps the row that its name gave it.
pub fn assign(assigned: &mut Assigned, saved_rows: &SavedRows) -> Result<(), String> {
    let SavedRows { people, roster, grades: saved, .. } = *saved_rows;
    let taken = saved.iter().map(|grade| grade.name.to_lowercase()).collect();
    let mut matcher = Matcher { people, roster, taken, ambiguous: Vec::new() };
    let teams: Vec<Team> = assigned.works.iter().map(|work| matcher.team_of(work)).collect();
    if !matcher.ambiguous.is_empty() {
        return Err(format!("nothing was graded:\n{}", matcher.ambiguous.join("\n")));
    }
    check_worksheet(&assigned.works, saved_rows)?;
    let works = assigned.works.iter().zip(&teams);
    let continued = works.filter_map(|(work, team)| continued_row(work, team, roster)).collect();
    let mut names = saved_rows.names(&continued, &mut assigned.notices)?;
    let row = |(position, person): (usize, &Person)| Row {
        name: names.remove(&position).unwrap_or_else(|| matcher.free_name(person)),
        student: Some(person.clone()),
    };
    let listed: Vec<Row> = people.all.iter().enumerate().map(row).collect();
    let mut unknown = Vec::new();
    for (work, Team { members, strangers }) in assigned.works.iter_mut().zip(teams) {
        let upload = &work.handed_in.name;
        unknown.extend(strangers.iter().map(|person| format!("{upload} by {person}")));
        if members.is_empty() && strangers.is_empty() {
            unknown.push(upload.clone());
            continue;
        }
        work.rows = members.iter().map(|member| listed[*member].clone()).collect();
        work.rows.extend(strangers.into_iter().map(|it| matcher.row_of_stranger(it, saved)));
        if let Some(late) = roster.and_then(|roster| roster.is_late(*members.first()?)) {
            work.handed_in.deliveries.iter_mut().for_each(|it| it.origin.late = Some(late));
        }
    }
    if !unknown.is_empty() {
        let list = unknown.join("; ");
        assigned.notices.push(format!("these uploads belong to no listed student: {list}"));
    }
    assigned.listed = if roster.is_some() { listed } else { Vec::new() };
    Ok(())
}

/// Refuses Moodle's worksheet of another assignment, which would get this one's points.
fn check_worksheet(works: &[Work], saved_rows: &SavedRows) -> Result<(), String> {
    let worksheet = saved_rows.roster.filter(|it| it.service == Some(Service::Moodle));
    let Some(worksheet) = worksheet else { return Ok(()) };
    let uploads = works.iter().map(|work| work.handed_in.exported_name());
    let mut uploads: Vec<&str> = uploads.chain(saved_rows.uploads().map(String::as_str)).collect();
    uploads.retain(|name| ExportedName::parse(name).map(|it| it.service) == worksheet.service);
    let is_listed = |name: &&str| worksheet.owners_of(name).is_ok_and(|all| !all.is_empty());
    match uploads.first().filter(|_| !uploads.iter().any(is_listed)) {
        None => Ok(()),
        Some(name) => Err(format!(
            "the roster lists none of the uploads, such as {name}: use this assignment's worksheet"
        )),
    }
}

/// Returns the row that an upload continues by its name, with its student. Only a service's number
/// is certain enough for a row that names a student already. A group's number names no student.
fn continued_row<'w>(
    work: &'w Work,
    team: &Team,
    roster: Option<&Roster>,
) -> Option<(&'w str, usize)> {
    if roster.is_some_and(|roster| roster.is_of_group(work.handed_in.exported_name())) {
        return None;
    }
    let [row] = &work.rows[..] else { return None };
    let is_exported = ExportedName::parse(work.handed_in.exported_name()).is_some();
    (row.student.is_none() || is_exported).then_some((&row.name, *team.members.first()?))
}

#[derive(Default)]
struct Team {
    members: Vec<usize>,
    /// The submitters whom the roster lacks.
    strangers: Vec<Person>,
}

impl Matcher<'_> {
    fn team_of(&mut self, work: &Work) -> Team {
        let team = self.find_team(work).unwrap_or_else(|why| {
            let advice = "put only the right id into its name, or correct the roster";
            self.ambiguous.push(format!("{} {why}: {advice}", work.handed_in.name));
            Team::default()
        });
        if team.members.is_empty() {
            self.taken.extend(work.rows.iter().map(|row| row.name.to_lowercase()));
        }
        team
    }

    fn find_team(&self, Work { handed_in, .. }: &Work) -> Result<Team, String> {
        let mut team = Team::default();
        for person in &handed_in.team {
            match self.people.find(&Clue::of_person(person))? {
                Some(member) => team.members.push(member),
                None => team.strangers.push(person.clone()),
            }
        }
        if let Some(roster) = self.roster.filter(|_| handed_in.team.is_empty()) {
            team.members = roster.owners_of(handed_in.exported_name())?;
            if team.members.is_empty() && handed_in.only_resembles_canvas() {
                team.members.extend(self.people.find(&Clue::of_name(&handed_in.name))?);
            }
        }
        Ok(team)
    }

    fn row_of_stranger(&mut self, person: Person, saved: &[Grade]) -> Row {
        match saved.iter().find(|grade| grade.student.as_ref() == Some(&person)) {
            Some(grade) => Row::of(grade),
            None => Row { name: self.free_name(&person), student: Some(person) },
        }
    }

    fn free_name(&mut self, person: &Person) -> String {
        let name = person.folder_name();
        let numbered = (2..).map(|number| format!("{name}-{number}"));
        let mut names = [name.clone()].into_iter().chain(numbered);
        names.find(|name| self.taken.insert(name.to_lowercase())).expect("a number is free")
    }
}
