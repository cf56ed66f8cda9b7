//! The crates that a solution may use. These are the dependencies in the manifests of a handout.
//! Solutions are graded with these manifests, so a crate that a student adds is not available.

use crate::edition;

/// The dependencies that every student's crate may use.
const COMMON_DEPENDENCIES: [&str; 10] = [
    "bytes",
    "crossbeam-channel",
    "labdisk",
    "labgob",
    "labrpc",
    "log",
    "parking_lot",
    "rand",
    "serde",
    "std",
];

/// Solutions for earlier handouts use this crate. The manifests contain it, but messages do not
/// list it among the allowed crates.
pub const LEGACY_DEPENDENCY: &str = "labrt";

/// Crates that the kit replaces with its own crates of the same name, each with the reason why the
/// real crate does not work in simulation.
const REPLACED_CRATES: [(&str, &str); 3] = [
    ("crossbeam-channel", "its channels block the simulation"),
    ("parking_lot", "its locks block the simulation"),
    ("rand", "its numbers depend on the seed only on Linux"),
];

/// The dependencies that the student's crate of this name may use.
pub fn dependencies(name: &str) -> Vec<&'static str> {
    let mut all = COMMON_DEPENDENCIES.to_vec();
    for student in edition().outline.crates.iter().filter(|student| student.name == name) {
        all.extend(student.uses.iter().map(String::as_str));
    }
    all.sort_unstable();
    all
}

/// Returns the forbidden dependencies in the manifest of a student's crate. Returns none if the
/// manifest cannot be parsed. Dev-dependencies are not checked, because unit tests may use any
/// crate.
pub fn added_dependencies(name: &str, manifest: &str) -> Vec<String> {
    let named = declared_dependencies(manifest).into_iter().map(|(named, _)| named);
    let is_known = |it: &str| it == LEGACY_DEPENDENCY || dependencies(name).contains(&it);
    named.filter(|added| !is_known(added)).collect()
}

/// Returns the real crates that a manifest uses instead of the kit's replacements, each with the
/// reason why it does not work and how to fix it.
pub fn real_dependencies(manifest: &str) -> Vec<(&'static str, String)> {
    let named = declared_dependencies(manifest);
    let is_real = |name: &str| {
        let found = named.iter().find(|(it, _)| it == name);
        found.is_some_and(|(_, from)| from.is_str() || from.get("version").is_some())
    };
    let real = REPLACED_CRATES.into_iter().filter(|(name, _)| is_real(name));
    real.map(|(name, why)| (name, format!("{why}: write `{name}.workspace = true`"))).collect()
}

/// The dependencies in a manifest, each with its source.
fn declared_dependencies(manifest: &str) -> Vec<(String, toml::Value)> {
    let manifest: toml::Table = manifest.parse().unwrap_or_default();
    let platforms = manifest.get("target").and_then(|it| it.as_table()).into_iter().flatten();
    let of_platforms = platforms.map(|(_, platform)| platform.get("dependencies"));
    let tables = [manifest.get("dependencies")].into_iter().chain(of_platforms);
    tables.filter_map(|it| it?.as_table().cloned()).flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_added_crate_is_found_however_it_is_written() {
        let manifest = "[package]\nname = \"raft\"\n[dependencies]\nlabrt.workspace = true\n\
                        raft.workspace = true\nitertools = \"0.14\"\n\
                        [dev-dependencies]\ntempfile = \"3\"";
        assert_eq!(added_dependencies("raft", manifest), ["itertools", "raft"]);
        assert_eq!(added_dependencies("rsm", manifest), ["itertools"]);
        assert_eq!(added_dependencies("raft", "[dependencies"), [""; 0]);
    }
}
