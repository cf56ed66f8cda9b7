//! The part of the progress that travels with Git: the finished parts, and the chosen one.

use course::{Part, root};
use labos::files::move_file;
use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Once;

pub(crate) const FILE: &str = "progress.txt";

const FORMAT: &str = "raftlab progress 1";
const COMMENT: &str = "# The watch writes this file. Commit it. It never affects a grade.";

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Tracked {
    done: BTreeSet<String>,
    /// The part that the learner has chosen last, apart from those on request.
    pub at: Option<String>,
    /// The part on request that the learner has chosen since. Afterwards, they return to `at`.
    pub detour: Option<String>,
}

/// A clone of the kit must stay clean, so it keeps the file in `target/lab`.
fn file(folder: &Path) -> PathBuf {
    if is_in_tree() { root().join(FILE) } else { folder.join(FILE) }
}

pub(crate) fn is_in_tree() -> bool {
    !root().join("staff").is_dir()
}

impl Tracked {
    /// Returns `None` if there is no file.
    pub(crate) fn read(folder: &Path) -> Option<Tracked> {
        let bytes = fs::read(file(folder)).ok()?;
        Some(Tracked::parse(&scenario::decode(&bytes)))
    }

    /// Case does not matter. Other lines are skipped, so a file with a merge conflict has the parts
    /// of both sides.
    fn parse(text: &str) -> Tracked {
        let mut tracked = Tracked::default();
        for line in text.to_uppercase().lines() {
            match line.split_whitespace().collect::<Vec<_>>()[..] {
                ["DONE", part] => _ = tracked.done.insert(part.to_owned()),
                ["AT", part] => tracked.at = Some(part.to_owned()),
                ["DETOUR", part] => tracked.detour = Some(part.to_owned()),
                _ => {}
            }
        }
        tracked
    }

    fn to_text(&self) -> String {
        let mut text = format!("{FORMAT}\n{COMMENT}\n");
        text.extend(self.done.iter().map(|part| format!("done {part}\n")));
        text.extend(self.at.iter().map(|part| format!("at {part}\n")));
        text.extend(self.detour.iter().map(|part| format!("detour {part}\n")));
        text
    }

    /// Writes the file only if its meaning changes.
    pub(crate) fn write(&self, folder: &Path) {
        let file = file(folder);
        if Tracked::read(folder).unwrap_or_default() != *self
            && let Err(error) = self.replace(&file)
        {
            static NOTICE: Once = Once::new();
            NOTICE.call_once(|| eprintln!("NOTICE: cannot update {}: {error}", file.display()));
        }
    }

    fn replace(&self, file: &Path) -> io::Result<()> {
        let before = match fs::read(file) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            before => before?,
        };
        let before = scenario::decode(&before).to_lowercase();
        let is_ours = before.lines().any(|line| line.trim_end().ends_with(FORMAT));
        if !is_ours && !before.trim().is_empty() {
            return Err(io::Error::other("it is your own file, or that of a newer kit"));
        }
        let unfinished = file.with_file_name(format!(".{FILE}.{}", std::process::id()));
        fs::create_dir_all(file.parent().expect("a file is in a folder"))?;
        let written =
            fs::write(&unfinished, self.to_text()).and_then(|()| move_file(&unfinished, file));
        written.inspect_err(|_| _ = fs::remove_file(&unfinished))
    }

    pub(crate) fn is_detour(&self, part: &Part) -> bool {
        self.detour.as_ref() == Some(&part.name)
    }

    pub(crate) fn is_done(&self, part: &Part) -> bool {
        self.done.contains(&part.name)
    }

    pub(crate) fn set_done(&mut self, part: &str, is_done: bool) {
        if is_done {
            self.done.insert(part.to_owned());
        } else {
            self.done.remove(part);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn any_progress() -> impl Strategy<Value = Tracked> {
        let done = prop::collection::btree_set("[2-6][A-DR]", 0..5);
        let fields = (done, prop::option::of("[2-6][A-DR]"), prop::option::of("1A"));
        fields.prop_map(|(done, at, detour)| Tracked { done, at, detour })
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]
        #[test]
        fn a_merge_conflict_loses_no_finished_part(
            ours in any_progress(),
            theirs in any_progress(),
            end in "\r?\n",
        ) {
            prop_assert_eq!(&Tracked::parse(&ours.to_text()), &ours);
            let sides = [ours.to_text(), theirs.to_text()].join("=======\n");
            let text = format!("<<<<<<< HEAD\n{sides}>>>>>>> main\n");
            let merged = Tracked::parse(&text.replace('\n', &end));
            prop_assert_eq!(merged.done, &ours.done | &theirs.done);
            prop_assert_eq!(merged.at, theirs.at.or(ours.at));
        }
    }

    #[test]
    fn a_file_is_read_and_updated_in_any_case_and_in_utf_16() {
        let folder = tempfile::tempdir().unwrap();
        let expected = Tracked { done: ["2A".into()].into(), at: Some("3R".into()), detour: None };
        let text = expected.to_text().replace('\n', "\r\n");
        let marked = format!("\u{feff}{text}");
        for bytes in [
            text.to_lowercase().into_bytes(),
            text.to_uppercase().into_bytes(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ] {
            fs::write(file(folder.path()), bytes).unwrap();
            let mut tracked = Tracked::read(folder.path()).unwrap();
            assert_eq!(tracked, expected);
            tracked.set_done("2B", true);
            tracked.write(folder.path());
            assert_eq!(fs::read_to_string(file(folder.path())).unwrap(), tracked.to_text());
        }
    }

    #[test]
    fn only_a_file_of_this_format_is_replaced_and_only_after_a_change() {
        let folder = tempfile::tempdir().unwrap();
        let path = file(folder.path());
        let tracked = Tracked { at: Some("3A".into()), ..Tracked::default() };
        for text in ["My own notes.\n", "raftlab progress 2\n", "raftlab progress 1\r\nat 3A\r\n"] {
            fs::write(&path, text).unwrap();
            tracked.write(folder.path());
            assert_eq!(fs::read_to_string(&path).unwrap(), text);
        }
        fs::write(&path, "\u{feff}raftlab progress 1\r\nat 2A\r\n").unwrap();
        tracked.write(folder.path());
        assert_eq!(Tracked::read(folder.path()), Some(tracked));
    }
}
