//! Combines a grade with the one that an earlier command saved for the same student.

use super::{Grade, PartGrade};
use course::{Course, Part};

impl Grade {
    pub fn with_key(mut self, key: &str) -> Grade {
        key.clone_into(&mut self.key);
        self.parts.iter_mut().for_each(|part| key.clone_into(&mut part.key));
        self
    }

    /// Returns the grade for these parts, if the tests of each one ran with this key.
    pub fn valid_for(&self, key: &str, parts: &[&Part]) -> Option<Grade> {
        let is_valid = |saved: &&PartGrade| saved.key == key && saved.reason.is_none();
        let valid = parts.iter().map(|part| self.part(&part.name).filter(is_valid).cloned());
        Some(Grade::of_parts(&self.name, valid.collect::<Option<_>>()?).with_key(key))
    }

    /// Returns this grade together with the parts that only the earlier grade has, in course order.
    /// A part that both have records the points that it had before.
    pub fn merged_with(&self, earlier: Option<&Grade>, course: &Course) -> Grade {
        let mut parts = self.parts.clone();
        for old in earlier.iter().flat_map(|grade| &grade.parts) {
            match parts.iter_mut().find(|part| part.part == old.part) {
                None => parts.push(old.clone()),
                Some(part) if part.key == old.key && part.score == old.score => {
                    part.earlier_score = old.earlier_score;
                }
                Some(part) => part.earlier_score = old.score.or(old.earlier_score),
            }
        }
        parts.sort_by_key(|grade| course.parts.iter().position(|part| part.name == grade.part));
        let whole = Grade::of_parts(&self.name, parts);
        let reason = self.reason.as_ref().and(whole.common_reason());
        Grade { key: self.key.clone(), reason, ..whole }
    }

    fn part(&self, name: &str) -> Option<&PartGrade> {
        self.parts.iter().find(|part| part.part == name)
    }
}
