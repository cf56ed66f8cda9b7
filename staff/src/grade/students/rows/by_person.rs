//! Finds the row of an upload by its student, whom a roster or Gradescope's export names.

use super::saved_rows::SavedRows;
use super::{Assigned, Row, WRONG_MATCH_ADVICE, Work};
use crate::grade::names::lowercase;
use crate::grade::notice_of_list;
use crate::grade::results::sheet::Grade;
use crate::grade::students::clue::Clue;
use crate::grade::students::people::{Match, People, Person};
use crate::grade::students::roster::{Roster, moodle};
use crate::grade::uploads::class::Student;
use crate::grade::uploads::gradescope::METADATA_FILE;
use crate::grade::uploads::upload_names::{ExportedName, Service};
use course::Result;
use std::collections::BTreeSet;

struct Matcher<'m> {
    people: &'m People,
    roster: Option<&'m Roster>,
    /// The names of the rows that are given away, in lower case, as some file systems compare them.
    taken: BTreeSet<String>,
    ambiguous: Vec<String>,
}

/// An upload without a student keeps the row that its name gave it.
pub(super) fn assign(assigned: &mut Assigned, saved_rows: &SavedRows) -> Result<()> {
    let SavedRows { people, roster, grades: saved, .. } = *saved_rows;
    let taken = saved.iter().map(|grade| lowercase(&grade.name)).collect();
    let mut matcher = Matcher { people, roster, taken, ambiguous: Vec::new() };
    let teams: Vec<Team> = assigned.works.iter().map(|work| matcher.team_of(work)).collect();
    if !matcher.ambiguous.is_empty() {
        let list = matcher.ambiguous.join("\n");
        return Err(format!(
            "nothing was graded, because it is not clear whose these are:\n{list}"
        )
        .into());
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
    let mut doubts = Doubts::default();
    for (work, team) in assigned.works.iter_mut().zip(teams) {
        doubts.add_team(work, &team, &listed);
        let Team { members, unlisted, .. } = team;
        if members.is_empty() && unlisted.is_empty() {
            continue;
        }
        work.rows = members.iter().map(|member| listed[*member].clone()).collect();
        work.rows.extend(unlisted.into_iter().map(|it| matcher.row_of_unlisted(it, saved)));
        if let Some(status) = roster.and_then(|roster| roster.status(*members.first()?)) {
            let late = moodle::is_late(status);
            let deliveries = work.handed_in.deliveries.iter_mut();
            deliveries.for_each(|it| it.origin.late = late.or(it.origin.late));
            // The status says nothing about work that came by email.
            let is_described =
                roster.is_some_and(|it| it.is_worksheet_for(work.handed_in.exported_name()));
            doubts.unknown_statuses.extend((is_described && late.is_none()).then_some(status));
        }
    }
    assigned.notices.extend(doubts.notices());
    assigned.listed = if roster.is_some() { listed } else { Vec::new() };
    Ok(())
}

/// What the staff must know about the matches.
#[derive(Default)]
struct Doubts<'d> {
    unmatched: Vec<String>,
    /// Gradescope's submitters whom the roster lacks.
    unlisted: Vec<String>,
    loose: Vec<String>,
    /// The statuses in Moodle's worksheet that do not show whether an upload was late.
    unknown_statuses: Vec<&'d str>,
}

impl Doubts<'_> {
    /// The work still has the rows that its name gave it.
    fn add_team(&mut self, work: &Work, team: &Team, listed: &[Row]) {
        let upload = &work.handed_in.name;
        self.unlisted.extend(team.unlisted.iter().map(|person| format!("{person} in {upload}")));
        let mut loose: Vec<&Row> = team.loose_members.iter().map(|it| &listed[*it]).collect();
        if team.members.is_empty() && team.unlisted.is_empty() {
            // An earlier upload of the same name may have gone to a listed student.
            loose
                .extend(listed.iter().filter(|it| work.rows.iter().any(|row| row.name == it.name)));
            self.unmatched.extend(loose.is_empty().then(|| upload.clone()));
        }
        let students = loose.into_iter().filter_map(|row| row.student.as_ref());
        self.loose.extend(students.map(|student| format!("{upload} goes to {student}")));
    }

    fn notices(self) -> impl Iterator<Item = String> {
        let unmatched = notice_of_list("these uploads belong to no listed student", self.unmatched);
        let advice = "To assign one, rename it to its student's id, or correct the roster";
        let unmatched = unmatched.map(|notice| format!("{notice}. {advice}"));
        let unlisted = notice_of_list("the roster does not list these submitters", self.unlisted);
        let advice = format!("To assign one, enter their id as `:sid:` in {METADATA_FILE}");
        let unlisted = unlisted.map(|notice| format!("{notice}. {advice}"));
        let loose = notice_of_list("these names do not match exactly, so check them", self.loose);
        let loose = loose.map(|notice| format!("{notice}. {WRONG_MATCH_ADVICE}"));
        let lateness = self.unknown_statuses.first().map(|status| {
            format!(
                "the lateness of {} of the uploads is unknown, because the kit does not understand \
                 a status such as {status:?}. Download the worksheet in English, and grade again",
                self.unknown_statuses.len()
            )
        });
        [unmatched, unlisted, loose, lateness].into_iter().flatten()
    }
}

/// Refuses Moodle's worksheet of another assignment, which would get this one's points.
fn check_worksheet(works: &[Work], saved_rows: &SavedRows) -> Result<()> {
    let worksheet = saved_rows.roster.filter(|it| it.service == Some(Service::Moodle));
    let Some(worksheet) = worksheet else { return Ok(()) };
    let uploads = works.iter().map(|work| work.handed_in.exported_name());
    let mut uploads: Vec<&str> = uploads.chain(saved_rows.uploads().map(String::as_str)).collect();
    uploads.retain(|name| ExportedName::parse(name).map(|it| it.service) == worksheet.service);
    // Moodle numbers the participants anew in each assignment, so a wrong worksheet lists none.
    let lists_any_upload = uploads.iter().any(|name| worksheet.lists(name));
    match uploads.first().filter(|_| !lists_any_upload) {
        None => Ok(()),
        Some(name) => Err(format!(
            "the roster lists none of the uploads, such as {name}: use this assignment's worksheet"
        )
        .into()),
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
    /// The members whose match the staff must check.
    loose_members: Vec<usize>,
    /// The submitters whom the roster lacks.
    unlisted: Vec<Person>,
}

impl Team {
    fn add(&mut self, found: Match) {
        if found.is_loose {
            self.loose_members.extend(&found.students);
        }
        self.members.extend(found.students);
    }
}

impl Matcher<'_> {
    fn team_of(&mut self, work: &Work) -> Team {
        let team = self.find_team(work).unwrap_or_else(|why| {
            let advice = advice_for_ambiguous(&work.handed_in, self.roster);
            self.ambiguous.push(format!("{} {why}: {advice}", work.handed_in.name));
            Team::default()
        });
        if team.members.is_empty() {
            self.taken.extend(work.rows.iter().map(|row| lowercase(&row.name)));
        }
        team
    }

    fn find_team(&self, Work { handed_in, .. }: &Work) -> Result<Team> {
        let mut team = Team::default();
        for person in &handed_in.team {
            let found = self.people.find(&Clue::of_submitter(person))?;
            if found.is_nobody() {
                team.unlisted.push(person.clone());
            }
            team.add(found);
        }
        if let Some(roster) = self.roster.filter(|_| handed_in.team.is_empty()) {
            team.add(owners_of(handed_in, roster)?);
        }
        Ok(team)
    }

    fn row_of_unlisted(&mut self, person: Person, saved: &[Grade]) -> Row {
        match saved.iter().find(|grade| grade.student.as_ref().is_some_and(|it| it.is(&person))) {
            Some(grade) => Row::of(grade),
            None => Row { name: self.free_name(&person), student: Some(person) },
        }
    }

    fn free_name(&mut self, person: &Person) -> String {
        let name = person.folder_name();
        let numbered = (2..).map(|number| format!("{name}-{number}"));
        let mut names = [name.clone()].into_iter().chain(numbered);
        names.find(|name| self.taken.insert(lowercase(name))).expect("a number is free")
    }
}

/// A name such as `cs_425_1001_raft` can be read as Canvas's or as one that a person chose. If the
/// two readings find different students, neither counts.
fn owners_of(handed_in: &Student, roster: &Roster) -> Result<Match> {
    let as_exported = roster.owners_of(handed_in.exported_name())?;
    if !handed_in.only_resembles_canvas() {
        return Ok(as_exported);
    }
    let as_chosen = roster.people.find(&Clue::of_name(&handed_in.name))?;
    if as_exported.is_nobody() || as_exported.students == as_chosen.students {
        return Ok(as_chosen);
    }
    if as_chosen.is_nobody() {
        return Ok(as_exported);
    }
    Err(format!("fits {}", roster.people.list([as_exported.students, as_chosen.students].concat()))
        .into())
}

fn advice_for_ambiguous(handed_in: &Student, roster: Option<&Roster>) -> String {
    if !handed_in.team.is_empty() {
        format!("enter the student's id as `:sid:` in {METADATA_FILE}")
    } else if roster.is_some_and(|roster| roster.is_of_group(handed_in.exported_name())) {
        String::from("spell the group's name in the upload's name exactly as the worksheet does")
    } else {
        String::from("rename the upload to its student's id")
    }
}
