//! Moodle's grading worksheet: its participants, its groups and its words for late work.

use super::Roster;
use crate::grade::names::{are_identical, composed, letters, without_accents};
use crate::grade::students::people::{Match, Person};
use crate::grade::uploads::upload_names::{ExportedName, Service};
use course::Result;
use std::collections::BTreeMap;

/// Moodle's words in English, German and Chinese.
const PARTICIPANT: &[&str] = &["Participant", "Teilnehmer/in", "参与人", "参与者"];
const GROUP: &[&str] = &["Group", "Gruppe", "小组"];
const STATUS: &[&str] = &["Status", "状态"];
const SUBMITTED: &[&str] = &["Submitted", "Draft", "Reopened", "abgegeben", "Entwurf", "提交"];
const LATE: &[&str] = &[" late", " zu spät", "迟", "之后"];
/// These follow or precede a time too, but do not mean that the work is late.
const ON_TIME: &[&str] =
    &[" early", "Extension granted", "zu früh", "Verlängerung", "提早", "提前"];

/// Returns the number in `Participant 102`.
pub(crate) fn participant(cell: &str) -> Option<&str> {
    PARTICIPANT.iter().find_map(|word| cell.trim().strip_prefix(word)).map(str::trim)
}

/// Reads a status such as `Submitted for grading - 2 hours late`. Returns `None` if the status is
/// in an unknown language, or has a time with unknown words.
pub(crate) fn is_late(status: &str) -> Option<bool> {
    let status = composed(status);
    let has_any = |text: &str, words: &[&str]| words.iter().any(|word| text.contains(word));
    if has_any(&status, LATE) {
        return Some(true);
    }
    let mut times = status.split(" - ").filter(|it| it.contains(|it: char| it.is_numeric()));
    let is_understood = has_any(&status, SUBMITTED) && times.all(|it| has_any(it, ON_TIME));
    is_understood.then_some(false)
}

impl Roster {
    /// Returns the students whom Moodle's name for a participant or a group identifies.
    pub(super) fn owners_in_moodle(&self, uploader: &Person) -> Result<Match> {
        let participant = self.participant_named(uploader);
        if !participant.is_nobody() && !participant.is_loose {
            return Ok(participant);
        }
        let group = self.members_of(&uploader.name)?;
        match (participant.is_nobody(), group.is_nobody()) {
            (_, true) => Ok(participant),
            // A participant and a group both fit, and neither exactly.
            (false, _) if group.is_loose => {
                let student = self.people.list(participant.students);
                Err(format!("fits {student} and the group of {}", self.people.list(group.students))
                    .into())
            }
            _ => Ok(group),
        }
    }

    /// The number in a team's upload is that of the group, so the name must agree too.
    fn participant_named(&self, uploader: &Person) -> Match {
        let Some(&student) = self.by_number.get(uploader.id()) else { return Match::default() };
        let name = letters(&uploader.name);
        let own = letters(&self.people.all[student].name);
        // In anonymous grading, `Participant 102` hands in as `Participant`.
        let anonymous = own.trim_end_matches(|it: char| it.is_ascii_digit());
        let with_group = letters(self.group_of(student)) + &own;
        if [own.as_str(), anonymous, with_group.as_str()].contains(&name.as_str()) {
            return Match::certain([student]);
        }
        let is_similar = without_accents(&name).ends_with(&without_accents(anonymous));
        Match::loose(is_similar.then_some(student))
    }

    /// Whether Moodle has named an upload after a group, whose members may change.
    pub(crate) fn is_of_group(&self, upload: &str) -> bool {
        let exported = ExportedName::parse(upload).filter(|it| it.service == Service::Moodle);
        let Some(uploader) = exported.map(|it| it.person()) else { return false };
        let participant = self.participant_named(&uploader);
        let fits_no_group = self.members_of(&uploader.name).is_ok_and(|it| it.is_nobody());
        (participant.is_nobody() || participant.is_loose) && !fits_no_group
    }

    fn members_of(&self, name: &str) -> Result<Match> {
        let sought = letters(name);
        let is_similar = |group: &str| {
            let group = letters(group);
            !sought.is_empty() && (group == sought || without_accents(&group) == sought)
        };
        // In the name of an upload, Moodle writes a blank for an underscore.
        let as_exported = self.groups_that(|group| are_identical(&group.replace('_', " "), name));
        let mut fitting = self.groups_that(|group| are_identical(group, name));
        // The groups `a b` and `a_b` get the same name in an export, so even `a b` is uncertain.
        let is_shared_name = as_exported.len() > 1;
        let has_no_exact_group = fitting.is_empty() && as_exported.is_empty();
        let is_loose = is_shared_name || has_no_exact_group;
        if fitting.is_empty() {
            fitting =
                if as_exported.is_empty() { self.groups_that(is_similar) } else { as_exported };
        }
        if fitting.len() > 1 {
            let names = Vec::from_iter(fitting.keys().map(|group| format!("{group:?}")));
            return Err(format!("fits the groups {}", names.join(" and ")).into());
        }
        let members = fitting.into_values().flatten().copied();
        Ok(if is_loose { Match::loose(members) } else { Match::certain(members) })
    }

    /// Returns the groups whose names fit, with their members.
    fn groups_that(&self, fits: impl Fn(&str) -> bool) -> BTreeMap<&String, &Vec<usize>> {
        self.groups.iter().filter(|(group, _)| fits(group)).collect()
    }

    fn group_of(&self, student: usize) -> &str {
        let mut groups = self.groups.iter();
        groups.find(|(_, members)| members.contains(&student)).map_or("", |(group, _)| group)
    }

    /// Returns the members of each group. A student without a group is in none of them.
    pub(super) fn read_groups(&self) -> BTreeMap<String, Vec<usize>> {
        let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        let Some(column) = self.table.column(GROUP) else { return groups };
        for student in 0..self.rows.len() {
            groups.entry(composed(self.row(student)[column].trim())).or_default().push(student);
        }
        groups.remove("");
        groups
    }

    /// Whether this is Moodle's worksheet, and Moodle has named the upload.
    pub(crate) fn is_worksheet_for(&self, upload: &str) -> bool {
        let service = ExportedName::parse(upload).map(|exported| exported.service);
        service == Some(Service::Moodle) && self.service == service
    }

    /// Returns a student's status in Moodle's worksheet. No other roster says who was late.
    pub(crate) fn status(&self, student: usize) -> Option<&str> {
        let column = self.table.column(STATUS).filter(|_| self.service == Some(Service::Moodle))?;
        Some(self.row(student)[column].trim())
    }
}

#[test]
fn a_status_in_an_unknown_language_does_not_mean_on_time() {
    for (status, expected) in [
        ("Submitted for grading", Some(false)),
        ("Submitted for grading -  - Graded", Some(false)),
        ("Submitted for grading - Extension granted until: 3 May", Some(false)),
        ("Zur Bewertung abgegeben", Some(false)),
        ("Submitted for grading - 2 hours late", Some(true)),
        ("Zur Bewertung abgegeben - 2 Stunden zu spa\u{308}t", Some(true)),
        ("Remis pour évaluation - en retard de 2 heures", None),
        ("Submitted for grading - 2 uur te laat", None),
        ("Ingestuurd om te beoordelen", None),
        ("", None),
    ] {
        assert_eq!(is_late(status), expected, "{status}");
    }
}
