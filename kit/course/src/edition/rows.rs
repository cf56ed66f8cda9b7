//! Checks the rows of a table, and makes the parts of an edition from them.

use super::names::is_in_word;
use super::{Edition, MAIN_TABLE, Names};
use crate::{Course, Part, PartKey, stored};

impl Edition {
    pub(super) fn add_row(&mut self, mut row: Part, main: Option<&Course>) -> Result<(), String> {
        if main.is_some() {
            if !matches!(row.in_course().as_bytes(), [b'0'..=b'9', b'A'..=b'Z']) {
                return Err(String::from("a part needs a `name` of a digit and a capital letter"));
            }
            if !self.outline.labs.contains_key(row.lab()) {
                return Err(format!("`labs` in [edition] lacks {}", row.lab()));
            }
        }
        match (row.same_as.take(), main) {
            (Some(original), Some(main)) => self.add_shared(row, &original, main),
            (Some(_), None) => Err(String::from("only a table in editions/ may have `same_as`")),
            (None, _) => self.add_part(row),
        }
    }

    /// Adds a part of the main table under another name, with its hunt and its part beyond the
    /// course. The row's own tests are added, or replace those with the same names.
    fn add_shared(&mut self, row: Part, original: &str, main: &Course) -> Result<(), String> {
        let originals: Vec<&Part> =
            main.parts.iter().filter(|part| part.in_course() == original).collect();
        if row.is_beyond() {
            return Err(format!("{} comes with its part, and needs no row", row.name));
        }
        if originals.is_empty() {
            return Err(format!("`same_as` is {original:?}, which is not a part of {MAIN_TABLE}"));
        }
        if let Some(other) = self.course.part(&originals[0].key) {
            return Err(format!("{} is already the same as {original}", other.name));
        }
        // A later part of a crate uses the code of the earlier ones.
        for earlier in main.parts.iter().take_while(|part| part.name != original) {
            if earlier.package == originals[0].package && self.course.part(&earlier.key).is_none() {
                return Err(format!(
                    "{original} builds on {}, which must come first",
                    earlier.name
                ));
            }
        }
        let texts = [&row.package, &row.binary, &row.heading, &row.figures];
        let has_options = row.scenarios.is_some() || row.servers.is_some() || row.on_request;
        let has_limits = row.tests_per_core > 0 || row.in_one_process.is_some();
        if has_options || has_limits || texts.iter().any(|text| !text.is_empty()) {
            return Err(String::from(
                "`same_as` allows only `name`, `title`, `renamed`, steps and tests",
            ));
        }
        for test in row.renamed.keys().filter(|_| self.has_all_tests) {
            if main.test(test).is_none_or(|(part, _)| part.in_course() != original) {
                return Err(format!("`renamed` has {test}, which is not a test of {original}"));
            }
        }
        let names = Names::new(&[Part { key: originals[0].key.clone(), ..row.clone() }], None);
        for original in originals {
            let mut part = original.clone();
            part.name = names.translate(&part.name);
            for test in &mut part.tests {
                test.name = names.translate(&test.name);
            }
            for test in part.step_rows.iter_mut().flatten().flat_map(|step| &mut step.tests) {
                *test = names.translate(test);
            }
            if !part.is_beyond() {
                apply_row(&mut part, &row, self.has_all_tests)?;
            }
            self.add_part(part)?;
        }
        Ok(())
    }

    fn add_part(&mut self, mut part: Part) -> Result<(), String> {
        self.check_fields(&part)?;
        if self.has_all_tests {
            part.check_steps()?;
        }
        if self.course.parts.iter().any(|other| other.name == part.name) {
            return Err(format!("there is already a part {}", part.name));
        }
        if part.key.as_str().is_empty() {
            part.key = PartKey::new(self.name(), part.in_course());
        }
        part.on_request |= self.course.part(&part.key).is_some_and(|extended| extended.on_request);
        stored::add_deaths(&mut part);
        let tests = std::mem::take(&mut part.tests);
        let last = self.course.parts.len();
        self.course.parts.push(part);
        for mut test in tests {
            if self.has_all_tests && self.course.test(&test.name).is_some() {
                return Err(format!("there is already a test {}", test.name));
            }
            let is_plain =
                test.name.starts_with(char::is_alphabetic) && test.name.chars().all(is_in_word);
            if !is_plain && !self.is_main() {
                return Err(format!("{:?} is not a name for a test's function", test.name));
            }
            if test.function.is_empty() {
                test.function = test.name.clone();
            }
            self.course.parts[last].tests.push(test);
        }
        Ok(())
    }

    fn check_fields(&self, part: &Part) -> Result<(), String> {
        for (field, is_missing) in [
            ("name", part.name.is_empty()),
            ("title", part.title.is_empty()),
            ("package", part.package.is_empty()),
            ("binary", part.binary.is_empty()),
            ("heading", part.heading.is_empty()),
            ("figures", part.figures.is_empty()),
            ("tests_per_core", part.tests_per_core == 0),
            ("test", part.tests.is_empty() && self.has_all_tests),
        ] {
            if is_missing {
                return Err(format!("missing field `{field}`"));
            }
        }
        if part.servers.is_some_and(|servers| !(1..=7).contains(&servers)) {
            return Err(String::from("`servers` must be from 1 to 7"));
        }
        let student = part.student_crate();
        if !self.is_main() && !self.outline.crate_names().any(|name| name == student) {
            return Err(format!("`crates` in [edition] lacks {student}"));
        }
        Ok(())
    }
}

/// Makes the changes that a row with `same_as` asks for.
fn apply_row(part: &mut Part, row: &Part, has_all_tests: bool) -> Result<(), String> {
    part.renamed = row.renamed.clone();
    if row.step_rows.is_some() {
        part.step_rows = row.step_rows.clone();
    }
    if !row.title.is_empty() {
        part.title = row.title.clone();
    }
    for mut test in row.tests.iter().cloned() {
        let Some(replaced) = part.tests.iter_mut().find(|other| other.name == test.name) else {
            if test.function.is_empty() && has_all_tests {
                return Err(format!("{} replaces no test, so it needs a `function`", test.name));
            }
            part.tests.push(test);
            continue;
        };
        if test.function.is_empty() {
            test.function = replaced.function.clone();
        }
        *replaced = test;
    }
    Ok(())
}
