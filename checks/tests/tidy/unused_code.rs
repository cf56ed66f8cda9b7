//! The graded tests call nothing of `linear`'s feature `files`. Each of its functions is
//! `#[inline]`, so that the compiler makes machine code of it only in a crate that calls it.

use checks::tree::{Source, assert_tidy, sources};

/// The modules of the feature, each with the modules inside it.
const MODULES: [&str; 3] =
    ["kit/linear/src/format", "kit/linear/src/register", "kit/linear/src/view/files"];

#[test]
fn a_lab_does_not_optimize_the_readers_of_files() {
    let sources = sources();
    let of_feature = Vec::from_iter(sources.iter().filter(|source| is_of_feature(source)));
    assert!(of_feature.len() > MODULES.len(), "the modules have moved");
    assert_tidy(of_feature.into_iter().flat_map(always_compiled).collect());
}

fn is_of_feature(source: &Source) -> bool {
    let module = source.path.with_extension("");
    let is_test = module.iter().any(|name| name == "tests");
    source.is("rs") && !is_test && MODULES.iter().any(|outer| module.starts_with(outer))
}

fn always_compiled(source: &Source) -> Vec<String> {
    let mut findings = Vec::new();
    let mut previous = "";
    for (number, line) in source.lines().take_while(|(_, line)| *line != "mod tests {") {
        let mut words = line.split_whitespace();
        let first = words.find(|word| !word.starts_with("pub") && *word != "const");
        let has_body = first == Some("fn") && !line.ends_with(';');
        if has_body && !["#[inline]", "#[test]"].contains(&previous) {
            findings
                .push(source.finding(number, "every service's tests compile this: add #[inline]"));
        }
        previous = line.trim();
    }
    findings
}

#[test]
fn only_a_function_without_the_attribute_is_found() {
    let found = |text: &str| always_compiled(&Source::new("a.rs", text)).len();
    assert_eq!(found("/// Reads.\npub(crate) fn read() {}\nimpl A {\n    const fn b() {}\n}\n"), 2);
    assert_eq!(found("#[inline]\npub fn read() {}\ntrait A {\n    fn b();\n}\n// fn\n"), 0);
}
