//! Runs the tests of a patched tree with make, as a student would.

use course::{Course, Error, Result};
use handout::tree::Tree;
use staff::results::{Results, has_passed};
use staff::work_tree::{WorkTree, target_directory};
use staff::zoo::patch::{Kind, Patch, REFERENCE, Zoo};
use staff::zoo::plant::Planter;
use std::ffi::OsString;
use std::fmt;
use std::path::PathBuf;

/// How many similar names the error for an unknown name lists.
const MAX_SUGGESTIONS: usize = 3;

/// A patch, with the base that it is applied to: the name of another patch, or `None` for the
/// reference.
#[derive(Clone, Copy)]
pub struct Specimen<'z> {
    pub patch: &'z Patch,
    pub base: Option<&'z str>,
}

impl Specimen<'_> {
    pub fn base_name(&self) -> &str {
        self.base.unwrap_or(REFERENCE)
    }

    pub fn is_on_first_base(&self) -> bool {
        self.patch.bases.first().is_some_and(|base| base.as_deref() == self.base)
    }

    /// The name of the file that keeps the results.
    pub fn file_name(&self) -> String {
        format!("{}@{}.json", self.patch.name, self.base_name())
    }
}

impl fmt::Display for Specimen<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} on {}", self.patch.name, self.base_name())
    }
}

/// The zoo, and everything that is needed to run the tests on it.
pub struct ZooRunner<'k> {
    pub course: &'k Course,
    pub zoo: &'k Zoo,
    pub planter: &'k Planter,
}

impl<'k> ZooRunner<'k> {
    /// Returns the patches of a kind, on each of their bases. `names` may contain patches, labs and
    /// parts (`4`, `4B`). Without names, returns all patches.
    pub fn chosen(&self, kind: Kind, names: &[String]) -> Result<Vec<Specimen<'k>>> {
        let is =
            |patch: &Patch, name: &String| [&patch.name, &patch.lab, &patch.part].contains(&name);
        let is_known = |name: &&String| self.zoo.of(kind).any(|patch| is(patch, name));
        if let Some(name) = names.iter().find(|name| !is_known(name)) {
            let known = self.zoo.of(kind).map(|patch| patch.name.as_str());
            return Err(Error::usage(unknown(kind, name, known.collect())));
        }
        let is_meant =
            |patch: &&Patch| names.is_empty() || names.iter().any(|name| is(patch, name));
        let patches = self.zoo.of(kind).filter(is_meant);
        let on_each = |patch: &'k Patch| {
            patch.bases.iter().map(move |base| Specimen { patch, base: base.as_deref() })
        };
        let mut specimens: Vec<_> = patches.flat_map(on_each).collect();
        // The patches are grouped by lab, so that Cargo does not rebuild the packages of other labs
        // in between.
        specimens.sort_by_key(|specimen| &specimen.patch.lab);
        Ok(specimens)
    }

    /// Returns the tree in which a patch and its base are applied.
    pub fn tree(&self, specimen: &Specimen) -> Result<Tree> {
        let patches = self.zoo.stack(specimen.patch, specimen.base);
        self.planter.tree(&patches)
    }

    pub fn plant(&self, specimen: &Specimen) -> Result<WorkTree> {
        self.planter.make(&self.tree(specimen)?)
    }
}

/// Returns the error for a patch that does not exist. It lists similar names.
fn unknown(kind: Kind, name: &str, mut known: Vec<&str>) -> String {
    let likeness = |known: &str| strsim::jaro_winkler(name, known);
    known.sort_by(|one, other| likeness(other).total_cmp(&likeness(one)));
    known.truncate(MAX_SUGGESTIONS);
    let (folder, known) = (kind.folder(), known.join(", "));
    format!("there is no {name:?} in {}; did you mean {known}?", folder.display())
}

/// Runs tests in a tree. If one of them has no run, this is an error, unless `FIRST=1` has stopped
/// them at a failure.
pub fn run(
    work_tree: &WorkTree,
    arguments: &[&str],
    tests: &[String],
    variables: &[(&str, OsString)],
) -> Result<Results> {
    let (results, said) = work_tree.run_make_tests(arguments, tests, variables)?;
    match results.ended.as_str() {
        "not-built" => return Err(Error::found(format!("does not compile:\n{said}"))),
        "interrupted" | "kit-fault" => return Err(said.into()),
        _ => {}
    }
    let has_stopped_early =
        arguments.contains(&"FIRST=1") && results.all().any(|(_, run)| !has_passed(run));
    let Some(test) = results.not_run().filter(|_| !has_stopped_early) else { return Ok(results) };
    let place = work_tree.tree.display();
    Err(format!("{test} was not run; is the disk full? In {place}: {said}").into())
}

/// Returns the folder that keeps the records of the bugs.
pub fn kept() -> PathBuf {
    course::edition().results_in(&target_directory()).join("course/zoo")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_name_is_answered_with_three_like_it() {
        let known = vec!["two-votes", "vote-not-saved", "term-not-saved", "votes-not-counted"];
        assert_eq!(
            unknown(Kind::Bug, "vote-not-save", known),
            "there is no \"vote-not-save\" in staff/zoo/bugs; did you mean vote-not-saved, \
             votes-not-counted, term-not-saved?"
        );
    }
}
