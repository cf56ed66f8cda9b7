//! Chooses the files of a handout, and turns each into the file that the student receives.
//!
//! The tracked files on the allow list are handed out, except the files for staff, the kit's own
//! tests, and the pages about the reference. In the students' crates, marks say which code
//! belongs to a part that is still open. The lines that name left-out
//! files (`mod` lines, members of the workspace, links in the summary) are removed as well. They
//! need no marks, because the list of files determines them.

use super::marks::{MarkedSource, first_mark, first_mark_in_non_rust};
use super::through::{Style, Through};
use super::{allow_list, asides, bare, editions, git, guide, kit_tests, manifests, table};
use crate::files::files_below;
use course::{Result, about, student_crates};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::mem;
use std::path::{Path, PathBuf};
use upgrade::Vendor;

pub use upgrade::in_student_crate;

/// The paths that are not handed out. Marked code, the kit's own tests and hidden files are
/// left out as well.
const LEFT_OUT: [&str; 16] = [
    "CHANGELOG.md",
    "checks",
    "docs/ARCHITECTURE.md",
    "docs/CONTRIBUTING.md",
    "docs/any-threads.md",
    "docs/changing-the-course.md",
    "docs/editions.md",
    "docs/for-staff.md",
    "docs/grading.md",
    "docs/measurements.md",
    "editions",
    "kit/README.md",
    "kit/plain/example",
    "kit/plain/suite",
    "kit/trace-text",
    "staff",
];

/// The hidden names in the workspace that are handed out. The others belong to Git, the staff or an
/// editor.
const HANDED_OUT_DOTFILES: [&str; 5] =
    [".cargo", ".devcontainer.json", ".gitattributes", ".gitignore", ".vscode"];

/// The README of the handouts, which replaces the one of this tree.
const README: &str = "staff/handout/README.md";

/// The name and the text of the file that ripgrep and the editors that use it obey.
const SEARCH_FILTER: (&str, &str) =
    (".ignore", "# A search in your editor skips these folders. Git still tracks them.\n/kit/\n");

/// The module of a student's crate with the unit tests for the steps of the guide.
const STEP_TESTS: &str = "steps";

/// The first lines of a student's crate. Until all tasks are done, some of the given code is
/// unused.
const ALLOW_UNUSED_ATTRIBUTE: &str = "\
#![allow(
    unused,
    unreachable_code,
    reason = \"some of the given code is unused until all tasks are done; then delete this, and \\
        the imports that you do not use\"
)]
";

pub type Tree = BTreeMap<PathBuf, Vec<u8>>;

/// Whether a path of the workspace is left out, with everything below it.
fn is_left_out(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default();
    let is_hidden = name.to_string_lossy().starts_with('.');
    let is_of_results = |start| path.to_string_lossy().starts_with(start);
    LEFT_OUT.iter().any(|left_out| path.starts_with(left_out))
        || ["cluster-data", "grades"].into_iter().any(is_of_results)
        || kit_tests::is_test_program(path)
        || (is_hidden && !HANDED_OUT_DOTFILES.iter().any(|name| path == Path::new(name)))
        || (path.parent() == Some(Path::new(".vscode")) && name != "tasks.json")
        || path.ends_with("target")
}

/// Whether a path is a source of a student's crate, which may contain marks.
pub fn is_marked_source(path: &Path) -> bool {
    in_student_crate(path) && path.extension().is_some_and(|extension| extension == "rs")
}

/// Returns all files of the handout, as the student receives them.
pub fn tree(workspace: &Path, through: &Through) -> Result<Tree> {
    handed_out(workspace, files(workspace)?, through)
}

/// Returns the handout that is made from these files of a workspace.
pub fn handed_out(workspace: &Path, files: Tree, through: &Through) -> Result<Tree> {
    let mut tree = files;
    editions::remove_foreign_tests(&mut tree)?;
    let mut tree = editions::with_names(tree)?;
    let sources = take_sources(&mut tree);
    refuse_marks_elsewhere(&tree)?;
    if !sources.values().any(|text| first_mark(text).is_some()) {
        let crates = student_crates().join(", ");
        return Err(format!("no task is marked in {crates}: is this a handout already?").into());
    }
    kit_tests::remove_kit_tests(&mut tree)?;
    tree.extend(strip_open_solutions(&sources, through)?);
    guide::make_guide(&mut tree)?;
    asides::choose_asides(&mut tree, through)?;
    table::replace_table(&mut tree)?;
    if through.style == Style::Bare {
        tree = bare::make_bare(workspace, &tree, through)?;
    }
    editions::add_provided(&mut tree)?;
    for (path, text) in &mut tree {
        if let Ok(whole) = str::from_utf8(text) {
            *text = adapt_for_handout(path, whole).map_err(about(path))?.into_bytes();
        }
    }
    super::in_order::add_package(&mut tree)?;
    manifests::remove_unused_dependencies(&mut tree)?;
    tree.insert(SEARCH_FILTER.0.into(), SEARCH_FILTER.1.into());
    let readme = workspace.join(README);
    let text = fs::read(&readme).map_err(about(&readme))?;
    tree.insert(PathBuf::from("README.md"), guide::render(README.as_ref(), &text)?);
    Ok(tree)
}

/// Returns the sources of the students' crates that are handed out, without the code of open parts.
pub(crate) fn strip_open_solutions(
    texts: &BTreeMap<PathBuf, String>,
    through: &Through,
) -> Result<Tree> {
    let mut sources = BTreeMap::new();
    for (path, text) in texts {
        let source = MarkedSource::read(text, through)
            .map_err(|problem| format!("{}:{problem}", path.display()))?;
        sources.insert(path, source);
    }
    let mut left_behind = BTreeSet::new();
    for (path, source) in &sources {
        if source.is_open(through) {
            left_behind.insert((*path).clone());
        }
        let is_handed_out = |name: &str| name == STEP_TESTS && through.style != Style::Exercise;
        let tests = source.test_modules().into_iter().filter(|name| !is_handed_out(name));
        left_behind.extend(tests.map(|name| file_of_module(path, name)));
    }
    let is_left = |path: &Path| left_behind.iter().any(|left| is_in_module(path, left));
    let kept = sources.iter().filter(|(path, _)| !is_left(path));
    let hand_out = |(path, source): (&&PathBuf, &MarkedSource)| {
        let modules = source.module_names().into_iter();
        let gone = modules.filter(|name| is_left(&file_of_module(path, name)));
        let text = source.handed_out(through, &gone.map(str::to_owned).collect());
        ((*path).clone(), text.into_bytes())
    };
    Ok(kept.map(hand_out).collect())
}

/// Reads those students' crates in a folder that this edition has.
pub fn read_crates(folder: &Path) -> Result<Tree> {
    read_tracked(folder, list_crates(folder)?)
}

fn list_crates(folder: &Path) -> Result<Vec<PathBuf>> {
    files_below(folder, Path::is_dir, |path| !in_student_crate(path))
}

/// Returns a tree in which these crates replace its own. The whole `src` of a crate is replaced,
/// and the manifest if `crates` has one.
pub fn with_crates(tree: &Tree, crates: &Tree) -> Tree {
    let part = |path: &Path| path.iter().take(2).collect::<PathBuf>();
    let replaced: BTreeSet<PathBuf> = crates.keys().map(|path| part(path)).collect();
    let kept = tree.iter().filter(|(path, _)| !replaced.contains(&part(path)));
    kept.chain(crates).map(|(path, text)| (path.clone(), text.clone())).collect()
}

/// Refuses marks outside the students' crates, because nothing would remove them there.
fn refuse_marks_elsewhere(tree: &Tree) -> Result<()> {
    for (path, text) in tree {
        let is_rust = path.extension().is_some_and(|extension| extension == "rs");
        let first = if is_rust { first_mark } else { first_mark_in_non_rust };
        if let Some(line) = str::from_utf8(text).ok().and_then(first) {
            let crates = student_crates().join(", ");
            let problem =
                format!("only the students' crates ({crates}) may contain TASK and FROM marks");
            return Err(format!("{}:{line}: {problem}", path.display()).into());
        }
    }
    Ok(())
}

/// Returns the files of a workspace that may be handed out.
pub fn files(workspace: &Path) -> Result<Tree> {
    let mut files = read_tracked(workspace, list_known_and_unknown(workspace)?.0)?;
    files.entry(Vendor::CONFIGURATION.into()).and_modify(Vendor::remove_from);
    Ok(files)
}

/// Reads those of the files that Git tracks. A handout is the same, however Git or an editor has
/// ended the lines of the clone.
fn read_tracked(folder: &Path, paths: Vec<PathBuf>) -> Result<Tree> {
    let mut files = read(folder, git::tracked_and_not(folder, paths).0)?;
    for bytes in files.values_mut().filter(|bytes| bytes.contains(&b'\r')) {
        if let Ok(text) = str::from_utf8(bytes) {
            *bytes = text.replace("\r\n", "\n").into_bytes();
        }
    }
    Ok(files)
}

/// Returns the notices that name the files of a workspace which no handout gets: the unknown ones,
/// and those that Git does not track.
pub fn notices_of_left_out(workspace: &Path) -> Result<Vec<String>> {
    let (mut known, unknown) = list_known_and_unknown(workspace)?;
    let of_edition = course::edition().own("");
    for folder in [Path::new(bare::CRATES), &of_edition.join(editions::PROVIDED)] {
        let crates = list_crates(&workspace.join(folder)).unwrap_or_default();
        known.extend(crates.iter().map(|file| folder.join(file)));
    }
    let (pages, _) = list_known_and_unknown(&workspace.join(&of_edition))?;
    known.extend(pages.iter().filter(|it| it.starts_with("docs")).map(|it| of_edition.join(it)));
    let untracked = BTreeSet::from_iter(git::tracked_and_not(workspace, known).1);
    let notice = |what, files: Vec<PathBuf>, advice| {
        let names = Vec::from_iter(files.iter().map(|file| file.display().to_string())).join(", ");
        let advice = format!("If students need one of them, {advice}");
        (!files.is_empty())
            .then(|| format!("NOTICE: {what} files were left out: {names}. {advice}."))
    };
    let notices = [
        notice("unknown", unknown, "add it to staff/handout/src/allow_list.rs"),
        notice(
            "untracked",
            Vec::from_iter(untracked),
            "add it to Git (docs/setup.md#commit-your-work)",
        ),
    ];
    Ok(notices.into_iter().flatten().collect())
}

/// Returns the files that may be handed out, and the unknown files and folders.
fn list_known_and_unknown(workspace: &Path) -> Result<(Vec<PathBuf>, Vec<PathBuf>)> {
    let unknown = RefCell::new(BTreeSet::new());
    let is_unknown = |path: &Path| {
        let is_known = allow_list::is_known(path, workspace.join(path).is_dir());
        if !is_known {
            unknown.borrow_mut().insert(path.to_owned());
        }
        !is_known
    };
    let foreign = editions::foreign_paths()?;
    let is_foreign = |path: &Path| foreign.iter().any(|folder| path == Path::new(folder));
    let vendored = Vendor::of(workspace).folders;
    let is_vendored = |path: &Path| vendored.contains(&workspace.join(path));
    let is_skipped = |path: &Path| {
        is_left_out(path) || is_foreign(path) || is_vendored(path) || is_unknown(path)
    };
    let files = files_below(workspace, Path::is_dir, is_skipped)?;
    Ok((files, unknown.into_inner().into_iter().collect()))
}

pub fn read(folder: &Path, paths: Vec<PathBuf>) -> Result<Tree> {
    let with_text = |path: PathBuf| {
        let file = folder.join(&path);
        Ok((path, fs::read(&file).map_err(about(&file))?))
    };
    paths.into_iter().map(with_text).collect()
}

/// Takes the Rust sources of the students' crates out of a tree, and returns them.
pub fn take_sources(tree: &mut Tree) -> BTreeMap<PathBuf, String> {
    let all = mem::take(tree).into_iter();
    let (sources, others): (Tree, Tree) = all.partition(|(path, _)| is_marked_source(path));
    *tree = others;
    let text = |text: Vec<u8>| String::from_utf8_lossy(&text).into_owned();
    sources.into_iter().map(|(path, bytes)| (path, text(bytes))).collect()
}

/// Returns the file of a module that a source declares.
pub(crate) fn file_of_module(source: &Path, name: &str) -> PathBuf {
    let is_root = ["lib.rs", "main.rs", "mod.rs"].iter().any(|root| source.ends_with(root));
    let folder = if is_root { source.with_file_name("") } else { source.with_extension("") };
    folder.join(format!("{name}.rs"))
}

/// Whether a source is the file of this module, or of a module inside it.
fn is_in_module(source: &Path, module: &Path) -> bool {
    source == module || source.starts_with(module.with_extension(""))
}

/// Removes the lines that name left-out files: members of the workspace, and makefiles.
pub(crate) fn adapt_for_handout(path: &Path, text: &str) -> Result<String> {
    match path.to_str() {
        Some("Cargo.toml") => {
            let foreign = editions::foreign_paths()?;
            // A profile names a package without its folder.
            let is_foreign = |it: &Path| foreign.iter().any(|other| Path::new(other).ends_with(it));
            manifests::adapt_workspace_manifest(text, |it| is_left_out(it) || is_foreign(it))
        }
        Some("Makefile") => Ok(without_staff_makefiles(text)),
        _ if path.ends_with("Cargo.toml") => manifests::adapt_package_manifest(path, text),
        _ if path.ends_with("src/lib.rs") && in_student_crate(path) => {
            let name = path.iter().next().unwrap_or_default().to_string_lossy();
            let text = with_allow_unused(&with_example_not_run(text));
            Ok(after_attributes(&text, &manifests::use_of_all(&name)))
        }
        _ => Ok(text.to_owned()),
    }
}

/// Removes `-include staff/staff.mk`.
fn without_staff_makefiles(text: &str) -> String {
    let is_of_staff = |line: &str| {
        let included = line.trim().trim_start_matches('-').strip_prefix("include ");
        included.is_some_and(|file| Path::new(file).ancestors().any(is_left_out))
    };
    let kept: String = text.split_inclusive('\n').filter(|line| !is_of_staff(line)).collect();
    format!("{}\n", kept.trim_end())
}

/// Keeps the example in the crate's documentation from being run. It compiles before the tasks are
/// done, but would panic.
fn with_example_not_run(text: &str) -> String {
    let mut is_in_example = false;
    let line_of_handout = |line: &str| {
        let is_fence = line.trim_end() == "//! ```";
        is_in_example ^= is_fence;
        let begins = is_fence && is_in_example;
        if begins { "//! ```no_run\n".to_owned() } else { line.to_owned() }
    };
    text.split_inclusive('\n').map(line_of_handout).collect()
}

/// Adds the attribute to the crate's root, after the crate's documentation.
fn with_allow_unused(text: &str) -> String {
    let is_head = |line: &&str| line.starts_with("//!");
    let head: usize = text.split_inclusive('\n').take_while(is_head).map(str::len).sum();
    let (head, rest) = text.split_at(head);
    format!("{head}\n{ALLOW_UNUSED_ATTRIBUTE}\n{}", rest.trim_start())
}

/// Adds an item above the crate's first one. At the end of the file, an upgrade could not merge it
/// with whatever a student has appended.
fn after_attributes(text: &str, item: &str) -> String {
    let last_attribute = text.rfind("\n#![").expect("the handout has added an attribute");
    let length = text[last_attribute..].find("]\n").map(|end| end + "]\n".len());
    let end = length.map_or(text.len(), |length| last_attribute + length);
    let (head, rest) = text.split_at(end);
    format!("{head}{item}{rest}")
}

#[cfg(test)]
mod tests;
