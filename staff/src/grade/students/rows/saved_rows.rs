//! Finds the saved grade of each student of a list.

use super::WRONG_MATCH_ADVICE;
use crate::grade::names::are_identical;
use crate::grade::notice_of_list;
use crate::grade::results::sheet::Grade;
use crate::grade::students::clue::Clue;
use crate::grade::students::people::{Match, People, Person};
use crate::grade::students::roster::Roster;
use crate::grade::uploads::upload_names::{ExportedName, Service};
use course::{Part, Result};
use std::collections::BTreeMap;

pub(super) struct SavedRows<'s> {
    pub people: &'s People,
    pub roster: Option<&'s Roster>,
    pub grades: &'s [Grade],
    /// The parts of this command.
    pub parts: &'s [&'s Part],
}

impl SavedRows<'_> {
    /// Returns the name of each student's row. `continued` has the rows that an upload continues by
    /// its name, with that upload's student. A row that fits several students is nobody's.
    pub(super) fn names(
        &self,
        continued: &BTreeMap<&str, usize>,
        notices: &mut Vec<String>,
    ) -> Result<BTreeMap<usize, String>> {
        let mut by_owner: BTreeMap<usize, Vec<&Grade>> = BTreeMap::new();
        let mut others = Vec::new();
        let mut loose = Vec::new();
        for grade in self.grades {
            let name = &grade.name;
            let continued = continued.get(name.as_str()).copied();
            let found = match (self.owner_of(grade), continued) {
                (Ok(found), _) if !found.is_nobody() => found,
                // Only the upload links the row to a student. If the row names a student already,
                // that may be another person, so the staff must check.
                (_, Some(_)) if grade.student.is_some() => Match::loose(continued),
                (_, Some(_)) => Match::certain(continued),
                (found, None) => {
                    let why = found.err().map(|why| format!(", which {why}"));
                    others.push(format!("{name}{}", why.unwrap_or_default()));
                    continue;
                }
            };
            let owner = found.students[0];
            if found.is_loose {
                loose.push(format!("{name} goes to {}", self.people.all[owner]));
            }
            by_owner.entry(owner).or_default().push(grade);
        }
        if self.roster.is_some() {
            let what =
                "these saved grades belong to no listed student, so the gradebook lacks them";
            notices.extend(notice_of_list(what, others));
        }
        let loose = notice_of_list("these saved grades do not match exactly, so check them", loose);
        notices.extend(loose.map(|notice| format!("{notice}. {WRONG_MATCH_ADVICE}")));
        let choose = |(owner, grades)| Ok((owner, self.choose(owner, grades, notices)?));
        by_owner.into_iter().map(choose).collect()
    }

    /// Commands without a roster may have given a student a row for each deadline.
    fn choose(
        &self,
        owner: usize,
        mut grades: Vec<&Grade>,
        notices: &mut Vec<String>,
    ) -> Result<String> {
        // Prefer a row with points for this command's parts, then one that names its student.
        grades.sort_by_key(|grade| (!self.has_these_parts(grade), grade.student.is_none()));
        let name = &grades[0].name;
        for other in &grades[1..] {
            let person = &self.people.all[owner];
            let both = format!("the saved rows {name} and {} both fit {person}", other.name);
            if self.has_these_parts(other) {
                return Err(format!(
                    "{both}, and both have points for this command's parts: move the folder of \
                     the one that should not count out of OUT"
                )
                .into());
            }
            notices.push(format!("{both}, and this command uses the first"));
        }
        Ok(name.clone())
    }

    fn has_these_parts(&self, grade: &Grade) -> bool {
        self.parts.iter().any(|part| grade.part(&part.name).is_some())
    }

    fn owner_of(&self, grade: &Grade) -> Result<Match> {
        let Some(student) = &grade.student else { return self.owner_by_name(grade) };
        let mut found = self.people.find(&Clue::of_person(student));
        if found.as_ref().is_ok_and(Match::is_nobody) {
            found = Ok(self.owner_with_corrected_name(grade, student));
        }
        // Canvas's number outlasts a change of name. Moodle's only tells namesakes apart.
        let is_canvas = self.roster.is_some_and(|it| it.service == Some(Service::Canvas));
        match found {
            Ok(found) if is_canvas && (found.is_nobody() || found.is_loose) => {
                Ok(self.owner_by_upload(grade, student).unwrap_or(found))
            }
            Ok(found) => Ok(found),
            Err(why) => self.owner_by_upload(grade, student).ok_or(why),
        }
    }

    /// A row stays with its ids, even if the list now has quite another name for them, as after a
    /// wrong encoding. But a row that an upload from Canvas has named has another kind of id.
    fn owner_with_corrected_name(&self, grade: &Grade, student: &Person) -> Match {
        let mut uploads = grade.upload_names().filter_map(|name| ExportedName::parse(name));
        let has_listed_ids =
            grade.name == student.folder_name() || !uploads.any(|it| it.is_canvas());
        let position = self.people.all.iter().position(|person| person.ids == student.ids);
        Match::loose(position.filter(|_| has_listed_ids && !student.ids.is_empty()))
    }

    /// Reads the student's number or group in an upload from the roster's own service.
    fn owner_by_upload(&self, grade: &Grade, student: &Person) -> Option<Match> {
        let roster = self.roster?;
        grade.upload_names().find_map(|name| {
            ExportedName::parse(name).filter(|it| Some(it.service) == roster.service)?;
            let mut owners = roster.owners_of(name).ok()?;
            if roster.is_of_group(name) {
                let is_named =
                    |it: &usize| are_identical(&self.people.all[*it].name, &student.name);
                owners.students.retain(is_named);
            }
            (owners.students.len() == 1).then_some(owners)
        })
    }

    /// A damaged grade no longer names its student, but its folder may.
    fn owner_by_folder(&self, grade: &Grade) -> Option<usize> {
        let is_named =
            |student: &usize| are_identical(&self.people.all[*student].folder_name(), &grade.name);
        let mut named = (0..self.people.all.len()).filter(is_named);
        named.next().filter(|_| named.next().is_none())
    }

    fn owner_by_name(&self, grade: &Grade) -> Result<Match> {
        if grade.is_unreadable()
            && let Some(owner) = self.owner_by_folder(grade)
        {
            return Ok(Match::certain([owner]));
        }
        let Some(roster) = self.roster else { return Ok(Match::default()) };
        if roster.is_of_group(&grade.name) {
            let advice = "grade its upload with the roster, and then remove this row's folder";
            return Err(format!("is named after a group ({advice})").into());
        }
        let owner = roster.owners_of(&grade.name)?;
        match ExportedName::parse(&grade.name).filter(|it| it.service == Service::Moodle) {
            // The participant had another number in that assignment.
            Some(exported) if owner.is_nobody() && !self.has_these_parts(grade) => {
                self.people.find(&Clue::of_export(&exported))
            }
            _ => Ok(owner),
        }
    }

    /// Returns the names of the uploads from which this command's parts were graded.
    pub(super) fn uploads(&self) -> impl Iterator<Item = &String> {
        let parts = self.grades.iter().filter_map(|grade| grade.part(&self.parts[0].name));
        parts.flat_map(|part| &part.upload).flat_map(|upload| &upload.names)
    }
}
