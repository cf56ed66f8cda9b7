//! Warns about real crates that a solution uses instead of the kit's replacements.

use course::{real_dependencies, student_crates};
use std::fs;
use std::path::Path;

/// Prints the warnings to standard error, to keep them out of the results.
pub(crate) fn warn(workspace: &Path) {
    warnings(workspace).iter().for_each(|warning| eprintln!("{warning}"));
}

fn warnings(workspace: &Path) -> Vec<String> {
    let of_crate = |name: &&str| {
        let path = format!("{name}/Cargo.toml");
        let manifest = fs::read_to_string(workspace.join(&path)).unwrap_or_default();
        let real = real_dependencies(&manifest).into_iter();
        real.map(move |(real, what)| format!("NOTICE: {path} depends on the real {real}: {what}."))
    };
    student_crates().iter().flat_map(of_crate).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_real_crate_is_named() {
        let folder = std::env::temp_dir().join(format!("dependencies-{}", std::process::id()));
        fs::create_dir_all(folder.join("raft")).expect("writable");
        let write = |added: &str| {
            let manifest = format!("[dependencies]\nlog.workspace = true\n{added}");
            fs::write(folder.join("raft/Cargo.toml"), manifest).expect("writable");
            warnings(&folder)
        };
        assert_eq!(write("[dev-dependencies]\nitertools = \"0.14\""), [""; 0]);
        let warnings = write(
            "itertools = \"0.14\"\nparking_lot = \"0.12\"\nstd.workspace = true\n\
             rand = { version = \"0.10\", features = [\"chacha\"] }\n\
             crossbeam-channel.workspace = true\n[dev-dependencies]\ncrossbeam-channel = \"0.5\"",
        );
        let _ = fs::remove_dir_all(&folder);
        assert_eq!(
            warnings,
            [
                "NOTICE: raft/Cargo.toml depends on the real parking_lot: its locks block the \
                 simulation: write `parking_lot.workspace = true`.",
                "NOTICE: raft/Cargo.toml depends on the real rand: its numbers depend on the seed \
                 only on Linux: write `rand.workspace = true`.",
            ]
        );
    }
}
