//! Warns about real crates that a solution uses instead of the kit's replacements.

use course::{added_dependencies, real_dependencies, student_crates};
use std::fs;
use std::path::Path;
use std::sync::Once;

const ADVICE_ON_TRACING: &str =
    "tracing, whose lines the kit does not show, and which grading does not provide: use `log`";

/// Prints the warnings to standard error, to keep them out of the results.
pub(crate) fn warn(workspace: &Path) {
    static WARNED: Once = Once::new();
    WARNED.call_once(|| warnings(workspace).iter().for_each(|warning| eprintln!("{warning}")));
}

fn warnings(workspace: &Path) -> Vec<String> {
    let of_crate = |name: &&str| {
        let path = format!("{name}/Cargo.toml");
        let manifest = fs::read_to_string(workspace.join(&path)).unwrap_or_default();
        let real = real_dependencies(&manifest).into_iter();
        let real = real.map(|(real, what)| format!("the real {real}: {what}"));
        let added = added_dependencies(name, &manifest).into_iter();
        let tracing = added.filter(|it| it == "tracing").map(|_| String::from(ADVICE_ON_TRACING));
        real.chain(tracing).map(move |what| format!("NOTICE: {path} depends on {what}."))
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
        assert!(write("tracing = \"0.1\"").concat().ends_with("use `log`."));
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
