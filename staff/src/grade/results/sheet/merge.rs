//! Combines a grade with the one that an earlier command saved for the same student.

use super::{Grade, NO_UPLOAD, PartGrade, Replaced};
use crate::grade::stored;
use course::{Course, Part};

impl Grade {
    pub(crate) fn with_key(mut self, key: &str) -> Grade {
        key.clone_into(&mut self.key);
        self.parts.iter_mut().for_each(|part| key.clone_into(&mut part.key));
        self
    }

    /// Returns the grade for these parts, if the tests of each one ran with this key.
    pub(crate) fn valid_for(&self, key: &str, parts: &[&Part]) -> Option<Grade> {
        let is_valid = |saved: &&PartGrade| saved.key == key && saved.reason.is_none();
        let valid = parts.iter().map(|part| self.part(&part.name).filter(is_valid).cloned());
        // The result may serve a whole team, but its history is one student's.
        let valid =
            valid.map(|part| Some(PartGrade { earlier_score: None, replaced: None, ..part? }));
        Some(Grade::of_parts(&self.name, valid.collect::<Option<_>>()?).with_key(key))
    }

    /// Returns this grade together with the parts that only the earlier grade has, in course order.
    /// A part that both have records the points that it had before.
    pub(crate) fn merged_with(&self, earlier: Option<&Grade>, course: &Course) -> Grade {
        let mut parts = self.parts.clone();
        for old in earlier.iter().flat_map(|grade| &grade.parts) {
            match parts.iter_mut().find(|part| part.part == old.part) {
                None => parts.push(old.clone()),
                Some(part) => part.remember(old, &self.name),
            }
        }
        parts.sort_by_key(|grade| course.parts.iter().position(|part| part.name == grade.part));
        let whole = Grade::of_parts(&self.name, parts);
        let reason = self.reason.as_ref().and(whole.common_reason());
        Grade { key: self.key.clone(), student: self.student.clone(), reason, ..whole }
    }

    /// Returns the grade without the staff's corrections.
    pub(crate) fn as_tested(&self) -> Grade {
        let mut grade = self.clone();
        grade.parts.retain(|part| part.reason.as_deref() != Some(NO_UPLOAD));
        for part in &mut grade.parts {
            part.score = part.corrected.take().map_or(part.score, |corrected| corrected.from);
        }
        grade.with_sum()
    }

    pub(crate) fn is_corrected(&self) -> bool {
        self.parts.iter().any(|part| part.corrected.is_some())
    }

    /// Adds up the points of the parts again.
    pub(crate) fn with_sum(self) -> Grade {
        let sum: Option<f64> = self.parts.iter().map(|part| part.score).sum();
        let possible = self.parts.iter().fold(0.0, |sum, part| sum + part.possible);
        Grade { score: sum.filter(|_| !self.parts.is_empty()), possible, ..self }
    }

    /// Returns the parts that were graded last. The earliest releases gave a part no key.
    pub(crate) fn latest(&self) -> Grade {
        let parts = Vec::from_iter(self.parts.iter().filter(|it| it.key == self.key).cloned());
        match parts.is_empty() {
            true => self.clone(),
            false => Grade { reason: self.reason.clone(), ..Grade::of_parts(&self.name, parts) },
        }
    }

    pub(crate) fn upload_names(&self) -> impl Iterator<Item = &String> {
        self.parts.iter().flat_map(|part| &part.upload).flat_map(|upload| &upload.names)
    }

    pub(crate) fn part(&self, name: &str) -> Option<&PartGrade> {
        self.parts.iter().find(|part| part.part == name)
    }
}

impl PartGrade {
    /// Keeps what the staff must still see of the result that this one replaces.
    fn remember(&mut self, old: &PartGrade, row: &str) {
        let is_same = self.key == old.key && self.score == old.score;
        self.earlier_score = old.score.filter(|_| !is_same).or(old.earlier_score);
        self.replaced.clone_from(&old.replaced);
        let Some(upload) = &mut self.upload else { return };
        let before = stored::upload_of(old, row);
        // In Moodle, a new upload has the old name, and only a fresh worksheet shows its lateness.
        let may_be_new = upload.late.is_some() && self.key != old.key && old.replaced.is_none();
        if is_same && upload.names == before.names && upload.time == before.time {
            // This command may lack the roster or the deadline that showed the lateness.
            upload.late = upload.late.or(before.late);
        } else if upload.is_late() != before.is_late() || may_be_new {
            self.replaced =
                Some(Replaced { upload: before, score: old.score.or(old.earlier_score) });
        }
    }
}
