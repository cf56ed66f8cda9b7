//! The step `old-programs`: compiles the solutions, scenario files and programs of earlier releases
//! against this tree, runs the programs, and plays the scenario texts. The step `handout-programs`
//! uses a handout, whose manifests and sources differ.
//!
//! The step calls the compiler itself, with the libraries that Cargo has built for the graded
//! tests. A workspace per release would build the whole kit again.

use super::{
    LAST_RELEASE, RELEASES_FOLDER, UnpackedRelease, crate_name, json_array, sorted_entries,
    unpack_releases,
};
use crate::check::CheckRun;
use crate::check::programs::{
    build_artifacts, cargo, dependency_options, expect, package_metadata, run, rustc,
};
use crate::places;
use crate::problem::Problem;
use checks::tools::answer;
use checks::tree::{about, files_below, read_text, write_file};
use course::{DEFAULT_EDITION, Edition, TestRequest, root};
use handout::{editions, through::Through, tree::tree};
use serde_json::Value;
use staff::work_tree::WorkTree;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The crates that a program may use.
const PUBLIC_CRATES: [&str; 11] = [
    "cluster", "harness", "hunt", "labdisk", "labgob", "labrpc", "labrt", "linear", "scenario",
    "serde", "trace",
];

/// The start of the line in which a program states its output.
const EXPECTED_OUTPUT_PREFIX: &str = "//! Prints: ";

pub fn check_old_programs(check: &CheckRun) -> Result<(), Problem> {
    let compiler = Compiler::new(root(), cargo(&[]))?;
    for release in unpack_releases("old-programs")? {
        let check_release = || {
            copy_programs(&release)?;
            let edits = apply_changelog_edits(&release)?;
            compiler.clone().compile_solution(&release)?;
            let scenarios = compiler.compile_scenarios(&release)?;
            let programs = compiler.run_programs(&release)? + play_scenario_texts(check, &release)?;
            println!(
                "{}: compiled the solution and {scenarios} test programs, and ran {programs} small \
                 program(s) and scenario text(s), with {edits} edits from CHANGELOG.md",
                release.name
            );
            check.add_passed(programs);
            Ok::<(), Problem>(())
        };
        check_release().map_err(|problem| problem.at(&release.name))?;
    }
    Ok(())
}

pub fn check_programs_in_handout(check: &CheckRun) -> Result<(), Problem> {
    let work_tree = places::for_handout()?;
    work_tree.make(&tree(root(), &Through::nothing(check.course))?)?;
    compile_in_handout(check, &work_tree, DEFAULT_EDITION)
}

/// Runs the programs of an edition's releases on the handout in the work tree, and compiles the
/// graded tests of the last one there.
pub fn compile_in_handout(
    check: &CheckRun,
    work_tree: &WorkTree,
    edition: &str,
) -> Result<(), Problem> {
    let compiler = Compiler::new(&work_tree.tree, work_tree.command(cargo(&[]).get_program()))?;
    let releases = unpack_releases("handout-programs")?;
    for release in releases.iter().filter(|release| release.edition == edition) {
        copy_programs(release)?;
        apply_changelog_edits(release)?;
        check.add_passed(compiler.run_programs(release)?);
        if release.name.starts_with(LAST_RELEASE) {
            compiler.compile_scenarios(release)?;
        }
    }
    Ok(())
}

fn copy_programs(release: &UnpackedRelease) -> Result<(), String> {
    let folder = release.folder.join("programs");
    fs::create_dir(&folder).map_err(about(&folder))?;
    for program in
        sorted_entries(&root().join(RELEASES_FOLDER).join("programs").join(&release.name))?
    {
        let copy = folder.join(program.file_name().unwrap_or_default());
        fs::copy(&program, copy).map_err(about(&program))?;
    }
    Ok(())
}

/// Plays a release's scenario texts on this tree's reference solution, and returns their number.
fn play_scenario_texts(check: &CheckRun, release: &UnpackedRelease) -> Result<usize, Problem> {
    let mut files = sorted_entries(&release.folder.join("programs"))?;
    files.retain(|file| file.extension().is_some_and(|extension| extension == "txt"));
    for file in &files {
        let text = read_text(file)?;
        let name = text.lines().find_map(|line| line.strip_prefix("part ")).unwrap_or_default();
        let hunt = check.course.parts.iter().find(|part| part.name == format!("hunt-{name}"));
        let hunt = hunt.ok_or_else(|| format!("{} names no part with a hunt", file.display()))?;
        let mut test =
            cargo(&["test", "--quiet", "--package", &hunt.package, "--test", &hunt.binary]);
        test.args(["--", "--exact", &hunt.tests[0].name]);
        TestRequest::default().apply_to(&mut test);
        expect(test.env("LAB_SCENARIO", file).env("LAB_SEED", "0"), true, " 1 passed")
            .map_err(|problem| problem.at(&file.display().to_string()))?;
    }
    Ok(files.len())
}

/// Makes the edits that the changelog asks of this release's users, and returns their number. They
/// are rows of a table there, so the check cannot make an edit that users are not told about.
fn apply_changelog_edits(release: &UnpackedRelease) -> Result<usize, String> {
    let changelog = read_text(&root().join("CHANGELOG.md"))?;
    let start = format!("| {} | `", release.name);
    let rows = changelog.lines().filter_map(|row| row.strip_prefix(&start)?.strip_suffix("` |"));
    let edits: Vec<_> = rows.filter_map(|row| row.split_once("` | `")).collect();
    for file in files_below(&release.folder, Path::is_dir, |_| false)? {
        // A solution must compile as it is.
        if file.starts_with("tests") || file.starts_with("programs") {
            let file = release.folder.join(file);
            let apply = |source: String, (old, new): &(&str, &str)| {
                source.replace(old, &new.replace("\\|", "|"))
            };
            write_file(&file, edits.iter().fold(read_text(&file)?, apply))?;
        }
    }
    Ok(edits.len())
}

#[derive(Clone)]
struct Compiler {
    packages: Vec<Value>,
    /// The files of each compiled crate.
    crates: BTreeMap<String, Vec<PathBuf>>,
    dependency_options: BTreeSet<String>,
}

impl Compiler {
    fn new(tree: &Path, mut cargo: Command) -> Result<Compiler, Problem> {
        let built =
            build_artifacts(cargo.args(["build", "--quiet", "--package=*-tests", "--lib"]))?;
        let dependency_options = dependency_options(&built);
        let libraries = built.into_iter().filter(|artifact| artifact.file("rlib").is_some());
        let packages = package_metadata(tree, "--no-deps")?;
        let mut crates = BTreeMap::new();
        for library in libraries {
            // Dependencies name a package, whose library may have another name.
            let manifest = library.directory.join("Cargo.toml");
            let package =
                packages.iter().find(|it| it["manifest_path"].as_str() == manifest.to_str());
            let name = package.map_or(library.name.replace('-', "_"), |it| crate_name(&it["name"]));
            crates.insert(name, library.files);
        }
        Ok(Compiler { packages, crates, dependency_options })
    }

    /// Compiles a release's solution, and the libraries of this tree's tests against it. These
    /// libraries contain the signatures that the tests call.
    fn compile_solution(mut self, release: &UnpackedRelease) -> Result<(), Problem> {
        let is_released = |name: &str| release.folder.join(name).exists();
        let outline = &edition_of(release)?.outline;
        let crates = || outline.crate_names().filter(|name| is_released(name));
        let solution = crates().map(|name| (name.to_owned(), release.folder.join(name)));
        let tests = crates().map(|name| format!("{name}-tests"));
        let tests = tests.map(|package| (package.clone(), root().join("tests").join(package)));
        for (package, folder) in solution.chain(tests) {
            let name = package.replace('-', "_");
            let output = release.folder.join(format!("lib{name}.rmeta"));
            let mut rustc =
                self.rustc_command(&folder.join("src/lib.rs"), self.dependencies(&package));
            rustc.args(["--crate-type=lib", "--emit=metadata", "--crate-name", &name]);
            compile(rustc.arg("-L").arg(&release.folder), &output)?;
            self.crates.insert(name, vec![output]);
        }
        Ok(())
    }

    /// Compiles a release's scenario files as if they were in this tree's packages of tests.
    fn compile_scenarios(&self, release: &UnpackedRelease) -> Result<usize, Problem> {
        let mut compiled = 0;
        for folder in sorted_entries(&release.folder.join("tests"))? {
            let package = folder.file_name().unwrap_or_default().to_string_lossy();
            // An archive has the tests of all editions.
            if !edition_of(release)?.course.parts.iter().any(|part| part.package == package) {
                continue;
            }
            let own = package.replace('-', "_");
            for path in sorted_entries(&folder.join("tests"))? {
                let source = if path.is_dir() { path.join("main.rs") } else { path };
                let crates = self.dependencies(&package).chain([(own.clone(), own.clone())]);
                let mut rustc = self.rustc_command(&source, crates);
                compile(rustc.args(["--test", "--emit=metadata"]), &release.folder.join("out"))?;
                compiled += 1;
            }
        }
        Ok(compiled)
    }

    /// Compiles and runs a release's programs. Each gets the path of a file of events.
    fn run_programs(&self, release: &UnpackedRelease) -> Result<usize, Problem> {
        let folder = release.folder.join("programs");
        let mut sources = sorted_entries(&folder)?;
        sources.retain(|source| source.extension().is_some_and(|extension| extension == "rs"));
        for source in &sources {
            let program = source.with_extension("");
            let crates = PUBLIC_CRATES.map(|name| (name.to_owned(), name.to_owned()));
            compile(self.rustc_command(source, crates).arg("-Cstrip=debuginfo"), &program)?;
            let code = read_text(source)?;
            let expected = code.lines().find_map(|line| line.strip_prefix(EXPECTED_OUTPUT_PREFIX));
            let printed = answer(Command::new(&program).arg(folder.join("events.jsonl")));
            if printed.is_none() || printed.as_deref() != expected {
                let printed = printed.map_or("fails".into(), |text| format!("prints {text:?}"));
                let (program, expected) = (program.display(), expected.unwrap_or_default());
                return Err(Problem::Found(format!("{program} {printed}; expected {expected:?}")));
            }
        }
        Ok(sources.len())
    }

    /// Returns the crates that a package of this tree depends on, each after its name there.
    fn dependencies(&self, package: &str) -> impl Iterator<Item = (String, String)> {
        let package = self.packages.iter().find(|known| known["name"] == package);
        let all = package.into_iter().flat_map(|package| json_array(&package["dependencies"]));
        all.filter(|dependency| dependency["kind"].is_null()).map(|dependency| {
            let name = if dependency["rename"].is_null() { "name" } else { "rename" };
            (crate_name(&dependency[name]), crate_name(&dependency["name"]))
        })
    }

    fn rustc_command(
        &self,
        source: &Path,
        crates: impl IntoIterator<Item = (String, String)>,
    ) -> Command {
        let mut rustc = rustc();
        rustc.arg(source).args(["--edition=2024", "--cap-lints=allow"]).current_dir(root());
        rustc.args(&self.dependency_options);
        for (name, of) in crates {
            let files = self.crates.get(&of).into_iter().flatten();
            rustc.args(files.map(|file| format!("--extern={name}={}", file.display())));
        }
        rustc
    }
}

fn edition_of(release: &UnpackedRelease) -> Result<&'static Edition, String> {
    let found = editions::all()?.iter().find(|edition| edition.name() == release.edition);
    found.ok_or_else(|| format!("unknown edition {}", release.edition))
}

fn compile(rustc: &mut Command, output: &Path) -> Result<(), Problem> {
    let source = Path::new(rustc.get_args().next().unwrap_or_default()).display().to_string();
    let advice = "restore what it uses (docs/api.md)";
    let problem = Problem::Found(format!("{source} does not compile (see above): {advice}"));
    run(rustc.arg("-o").arg(output)).map_err(|_| problem)
}
