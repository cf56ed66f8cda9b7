//! Remembers what a build has read and written, so that the same build needs no Cargo while none of
//! that changes. Cargo takes a tenth of a second to find that it has nothing to do, which is longer
//! than most commands.
//!
//! The sources come from the compiler's own lists, so they include files outside the tree. They are
//! compared by the time of their last change, which no program can set. If anything about a build
//! is unknown, it is not remembered, and Cargo decides as usual.

use course::{SortedSet, cargo_messages, root};
use labos::files;
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{env, fs};

/// The Makefile asks with this option whether it may start the runner without Cargo.
const IS_CURRENT: &str = "--is-current";

/// `build.sh` names its folder with this option, after it has built the runner.
const WAS_BUILT: &str = "--was-built";

/// The files that may configure Cargo or Rust, in the tree and in every folder above it.
const SETTINGS: [&str; 4] =
    [".cargo/config", ".cargo/config.toml", "rust-toolchain", "rust-toolchain.toml"];

/// What is remembered about the build with certain arguments.
pub(crate) struct LastBuild(PathBuf);

/// The lines of the file begin with one of these marks. Cargo's messages follow.
const SOURCE: &str = "< ";
const PROGRAM: &str = "> ";
const VARIABLE: &str = "$ ";

impl LastBuild {
    pub(crate) fn of(arguments: &[&str], target: &Path) -> LastBuild {
        let mut hasher = DefaultHasher::new();
        (root(), arguments).hash(&mut hasher);
        LastBuild(target.join(format!("debug/.built-{:016x}", hasher.finish())))
    }

    /// Returns Cargo's messages about the programs, if the build would compile nothing.
    pub(crate) fn messages(&self) -> Option<String> {
        let text = fs::read_to_string(&self.0).ok()?;
        let (hash, rest) = text.split_once('\n')?;
        let (list, messages) = rest.split_once("\n\n")?;
        (hash == state_of(list)).then(|| messages.to_owned())
    }

    /// Remembers a build that has succeeded, unless a source has changed since it `began`.
    pub(crate) fn remember(&self, messages: &[u8], began: SystemTime) -> Option<()> {
        // Cargo may have missed a file from a backup, or a folder that was replaced meanwhile. This
        // gives such files a new time.
        course::touch_restored_sources(root(), self.0.ancestors().nth(2)?).ok()?;
        let (list, of_programs) = list_of(messages)?;
        // The state is taken first, so that no change can fall between it and the comparison.
        let state = state_of(&list);
        let sources = list.lines().filter_map(|line| fs::metadata(line.strip_prefix(SOURCE)?).ok());
        sources.map(|file| files::changed(&file)).all(|time| time < began).then_some(())?;
        let unfinished = self.0.with_extension(std::process::id().to_string());
        fs::write(&unfinished, format!("{state}\n{list}\n\n{of_programs}")).ok()?;
        files::move_file(&unfinished, &self.0).ok()
    }
}

/// Returns the target directory, if this program is the one that Cargo would start.
pub(crate) fn target_of_current_runner() -> Option<PathBuf> {
    let target = own_target()?;
    LastBuild::of(&[], &target).messages().map(|_| target)
}

fn own_target() -> Option<PathBuf> {
    Some(env::current_exe().ok()?.ancestors().nth(2)?.to_owned())
}

/// Answers the Makefile and `build.sh`. Returns `None` for any other command line.
pub(crate) fn answer_make(words: &[OsString]) -> Option<bool> {
    match words {
        [option] if option == IS_CURRENT => Some(target_of_current_runner().is_some()),
        [option, folder] if option == WAS_BUILT => Some(remember_runner(folder.as_ref()).is_some()),
        _ => None,
    }
}

fn remember_runner(folder: &Path) -> Option<()> {
    let target = own_target()?;
    let messages = fs::read(folder.join("messages")).ok()?;
    let mut programs = course::CargoArtifact::all_in(&messages).into_iter();
    let built = files::canonical(&programs.find_map(|it| it.program)?).ok()?;
    (built == files::canonical(&env::current_exe().ok()?).ok()?).then_some(())?;
    let began = files::changed(&fs::metadata(folder.join("began")).ok()?);
    LastBuild::of(&[], &target).remember(&messages, began)
}

/// Returns a line for everything that a build depends on, and the messages about its programs.
fn list_of(messages: &[u8]) -> Option<(String, String)> {
    let mut sources = vec![root().join("Cargo.toml"), root().join("Cargo.lock")];
    sources.extend(root().ancestors().flat_map(|folder| SETTINGS.map(|name| folder.join(name))));
    let home = |name: &str, usual: &str| {
        env::var_os(name).map(PathBuf::from).or(env::home_dir().map(|home| home.join(usual)))
    };
    sources.push(home("CARGO_HOME", ".cargo")?.join("config.toml"));
    sources.extend(compilers(&home("RUSTUP_HOME", ".rustup")?));
    let mut lines = SortedSet::new();
    let mut of_programs = String::new();
    // The files of a registry never change.
    let is_local = |id: &str| id.starts_with("path+");
    for message in cargo_messages(messages) {
        let Some(manifest) = message["manifest_path"].as_str().map(Path::new) else { continue };
        if !is_local(message["package_id"].as_str()?) {
            continue;
        }
        sources.extend([manifest.to_owned(), manifest.with_file_name("build.rs")]);
        if message["target"]["kind"][0] == "custom-build" {
            // A build script may read anything, but those of the kit do not.
            manifest.starts_with(root().join("kit")).then_some(())?;
            continue;
        }
        let read = compilers_list(Path::new(message["filenames"][0].as_str()?))?;
        for file in files_in(&read)?.map(|file| root().join(file)) {
            sources.push(file.exists().then_some(file)?);
        }
        let names = read.lines().filter_map(|it| it.strip_prefix("# env-dep:")?.split('=').next());
        lines.extend(names.map(|name| format!("{VARIABLE}{name}")));
        if let Some(program) = message["executable"].as_str() {
            lines.insert(format!("{PROGRAM}{program}"));
            of_programs += &format!("{message}\n");
        }
    }
    for source in sources {
        lines.insert(format!("{SOURCE}{}", source.to_str().filter(|it| !it.contains('\n'))?));
    }
    (!of_programs.is_empty()).then(|| (Vec::from_iter(lines).join("\n"), of_programs))
}

/// Returns the files of which one changes if Rust is updated, or if another version is chosen.
fn compilers(rustup: &Path) -> Vec<PathBuf> {
    let toolchains = fs::read_dir(rustup.join("toolchains")).into_iter().flatten().flatten();
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = toolchains.map(|it| it.path().join("bin")).chain(env::split_paths(&path));
    let programs = folders.map(|it| it.join(format!("rustc{}", env::consts::EXE_SUFFIX)));
    programs.filter(|it| it.exists()).chain([rustup.join("settings.toml")]).collect()
}

/// Reads the file `name.d`, which the compiler writes beside `name` and `libname.rlib`.
fn compilers_list(built: &Path) -> Option<String> {
    let name = built.file_stem()?.to_str()?;
    let names = [Some(name), name.strip_prefix("lib")].into_iter().flatten();
    names.map(|it| fs::read_to_string(built.with_file_name(format!("{it}.d")))).find_map(Result::ok)
}

/// Returns the files in the first rule, which has make's syntax: `built: a.rs with\ blank.rs`.
fn files_in(rules: &str) -> Option<impl Iterator<Item = String>> {
    let files = rules.lines().next()?.split_once(": ")?.1.replace("\\ ", "\0");
    Some(Vec::from_iter(files.split(' ').map(|file| file.replace('\0', " "))).into_iter())
}

/// Returns a hash of the present state of everything in a list, and of Cargo's variables.
fn state_of(list: &str) -> String {
    let mut hasher = DefaultHasher::new();
    // Cargo describes the package of a program that it starts. No build inherits that.
    let is_of_package =
        |name: &str| ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|it| name.starts_with(it));
    let is_setting = |name: &str| {
        name == "PATH"
            || name.starts_with("CARGO_")
            || name.starts_with("RUST") && !name.starts_with("RUST_")
    };
    let read = Vec::from_iter(list.lines().filter_map(|line| line.strip_prefix(VARIABLE)));
    let variables = env::vars_os().filter(|(name, _)| {
        let name = name.to_string_lossy();
        !is_of_package(&name) && (is_setting(&name) || read.contains(&&*name))
    });
    for variable in SortedSet::from_iter(variables) {
        variable.hash(&mut hasher);
    }
    course::cargo().get_program().hash(&mut hasher);
    for line in list.lines().filter(|line| !line.starts_with(VARIABLE)) {
        let file = fs::metadata(line.get(SOURCE.len()..).unwrap_or_default()).ok();
        // Each command links a program under a name of its own, which counts as a change.
        let changed = file.as_ref().filter(|_| line.starts_with(SOURCE)).map(files::changed);
        (file.map(|it| (it.len(), it.modified().ok())), changed).hash(&mut hasher);
    }
    format!("{:016x}", hasher.finish())
}

#[test]
fn a_blank_in_a_name_does_not_split_it() {
    let files = files_in("/t/a.d: a.rs with\\ blank.rs C:\\b.rs\n\na.rs:\n").expect("a rule");
    assert_eq!(Vec::from_iter(files), ["a.rs", "with blank.rs", "C:\\b.rs"]);
}
