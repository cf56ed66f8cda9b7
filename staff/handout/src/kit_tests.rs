//! Removes the kit's own tests from a handout: test programs, test modules, `#[test]` functions,
//! and the files that only they include. The graded tests stay.

use super::tree::{Tree, file_of_module, in_student_crate};
use crate::files::normalize;
use course::{Result, about};
use proc_macro2::{Delimiter, LexError, TokenStream, TokenTree};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

/// Whether a path is a test program of the kit, or a folder of them.
pub(crate) fn is_test_program(path: &Path) -> bool {
    let names: Vec<_> = path.iter().map(|name| name.to_string_lossy()).collect();
    match names.iter().map(AsRef::as_ref).collect::<Vec<&str>>()[..] {
        // The programs in these packages are graded, except the tests of their clusters.
        ["tests", _, "tests", name, ..] => name.starts_with("failing"),
        ["tests", ..] => false,
        [_, "tests", ..] | ["kit", _, "tests", ..] => true,
        _ => false,
    }
}

pub(crate) fn remove_kit_tests(tree: &mut Tree) -> Result<()> {
    let is_rust = |path: &Path| path.extension().is_some_and(|extension| extension == "rs");
    let mut sources =
        Vec::from_iter(tree.iter_mut().filter(|(path, _)| is_in_kit(path) && is_rust(path)));
    // A module comes after the file that declares it, so a module of tests is never parsed.
    sources.sort_by_cached_key(|(path, _)| file_of_module(path, "any").iter().count());
    let mut test_modules = BTreeSet::new();
    let mut included = BTreeSet::new();
    for (path, text) in sources {
        if is_in_any(path, &test_modules) {
            continue;
        }
        let source = String::from_utf8_lossy(text).into_owned();
        let found = SourceScan::of(&source).map_err(about(path))?;
        for name in &found.test_modules {
            let file = file_of_module(path, name);
            test_modules.extend([file.with_extension(""), file]);
        }
        included
            .extend(found.included_files.iter().map(|file| normalize(&path.with_file_name(file))));
        *text = found.without_tests(&source).into_bytes();
    }
    let is_needed = |path: &Path| is_rust(path) || included.contains(path);
    tree.retain(|path, _| !is_in_kit(path) || (is_needed(path) && !is_in_any(path, &test_modules)));
    Ok(())
}

/// Whether a source is one of these files, or in one of these folders.
fn is_in_any(source: &Path, paths: &BTreeSet<PathBuf>) -> bool {
    source.ancestors().any(|path| paths.contains(path))
}

/// Returns a source without the `#[test]` functions with these names.
pub(crate) fn without_functions(source: &str, names: &[&str]) -> Result<String> {
    let mut found = SourceScan::default();
    found.scan(source.parse().map_err(|error| format!("{error}"))?);
    let lines: Vec<&str> = source.lines().collect();
    let is_named = |line: &str| names.iter().any(|name| line.contains(&format!("fn {name}(")));
    found.test_lines.retain(|test| test.clone().any(|number| is_named(lines[number - 1])));
    Ok(found.without_tests(source))
}

/// Returns a source with empty lines in place of the items before the one at this position.
fn blank_items_before(source: &str, position: usize) -> String {
    let items = source[..position].rmatch_indices("\n\n");
    let mut items = items.map(|(at, _)| at).filter(|at| !source[at + 2..].starts_with(' '));
    let (start, end) = source.split_at(items.next().unwrap_or(0));
    "\n".repeat(start.matches('\n').count()) + end
}

/// Whether a file is in the `src` folder of a crate that students do not write.
fn is_in_kit(path: &Path) -> bool {
    !in_student_crate(path) && path.iter().any(|name| name == "src")
}

/// What a source contains.
#[derive(Default)]
struct SourceScan {
    /// The lines of the items that only tests compile, from 1.
    test_lines: Vec<RangeInclusive<usize>>,
    /// The names of those items that are modules with their own files.
    test_modules: Vec<String>,
    /// The files that the other items include.
    included_files: Vec<String>,
}

impl SourceScan {
    /// Begins at the first item that may matter, because parsing all of the kit would take seconds.
    fn of(source: &str) -> Result<SourceScan, LexError> {
        let mut found = SourceScan::default();
        let words = ["test]", "(test", "include_"];
        if let Some(first) = words.iter().filter_map(|word| source.find(word)).min() {
            found.scan(blank_items_before(source, first).parse().or_else(|_| source.parse())?);
        }
        Ok(found)
    }

    fn scan(&mut self, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let mut rest = tokens.as_slice();
        while let [first, after @ ..] = rest {
            if attributes(rest).any(|attribute| is_for_tests(&attribute)) {
                let item;
                (item, rest) = rest.split_at(length_of_item(rest));
                self.add_test(item);
                continue;
            }
            match (first, after) {
                (TokenTree::Group(group), _) => self.scan(group.stream()),
                (TokenTree::Ident(name), [_, TokenTree::Group(file), ..])
                    if name == "include_str" || name == "include_bytes" =>
                {
                    self.included_files
                        .push(file.stream().to_string().trim_matches('"').to_owned());
                }
                _ => {}
            }
            rest = after;
        }
    }

    fn add_test(&mut self, item: &[TokenTree]) {
        self.test_lines.push(item[0].span().start().line..=item[item.len() - 1].span().end().line);
        if let [.., TokenTree::Ident(keyword), name, TokenTree::Punct(_)] = item
            && keyword == "mod"
        {
            self.test_modules.push(name.to_string());
        }
    }

    /// Removes the tests, and the blank lines that only separated them from other items.
    fn without_tests(&self, source: &str) -> String {
        let mut kept: Vec<&str> = Vec::new();
        let mut is_after_test = false;
        for (line, number) in source.lines().zip(1..) {
            if self.test_lines.iter().any(|lines| lines.contains(&number)) {
                is_after_test = true;
                continue;
            }
            let last = kept.last().copied().unwrap_or_default();
            if is_after_test && line.is_empty() && (last.is_empty() || last.ends_with('{')) {
                continue;
            }
            if is_after_test && last.is_empty() && line.trim_start().starts_with('}') {
                kept.pop();
            }
            is_after_test = false;
            kept.push(line);
        }
        format!("{}\n", kept.join("\n").trim_end())
    }
}

/// Returns the attributes at the start of these tokens, without spaces. Doc comments count.
fn attributes(tokens: &[TokenTree]) -> impl Iterator<Item = String> {
    tokens.chunks(2).map_while(|pair| match pair {
        [TokenTree::Punct(hash), TokenTree::Group(group)] if hash.as_char() == '#' => {
            Some(group.stream().to_string().replace(' ', ""))
        }
        _ => None,
    })
}

fn is_for_tests(attribute: &str) -> bool {
    ["test", "cfg(test)"].contains(&attribute) || attribute.starts_with("cfg(all(test,")
}

/// Returns the number of tokens in the first item, which ends with a semicolon or with braces.
fn length_of_item(tokens: &[TokenTree]) -> usize {
    let is_semicolon =
        |token: &TokenTree| matches!(token, TokenTree::Punct(it) if it.as_char() == ';');
    let is_end = |token: &TokenTree| {
        is_semicolon(token)
            || matches!(token, TokenTree::Group(it) if it.delimiter() == Delimiter::Brace)
    };
    let Some(end) = tokens.iter().position(is_end) else { return tokens.len() };
    end + 1 + usize::from(tokens.get(end + 1).is_some_and(is_semicolon))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::through::Through;
    use crate::tree::tree;
    use course::{Course, root};

    const SOURCE: &str = r##"//! A crate.

#[cfg(test)]
use a::{b, c};
#[cfg(all(test, unix))]
mod sample;

const HELP: &str = include_str!("../src/help.txt");

impl A {
    fn a() -> &'static str {
        "#[test]"
    }

    /// Only for tests.
    #[cfg(test)]
    fn b() {}
}

#[test]
#[should_panic]
fn c() {
    include_str!("cases.txt");
}
"##;

    #[test]
    fn tests_go_with_their_modules_and_files() {
        let files = [
            ("lib.rs", SOURCE),
            ("help.txt", ""),
            ("cases.txt", ""),
            ("sample.rs", "const A: &str = include_str!(\"a.txt\");"),
            ("sample/more.rs", ""),
            ("a.txt", ""),
        ];
        let in_crate = |name| Path::new("kit/a/src").join(name);
        let mut tree: Tree = files.map(|(name, text)| (in_crate(name), text.into())).into();
        remove_kit_tests(&mut tree).expect("the sources are valid");
        assert_eq!(tree.keys().cloned().collect::<Vec<_>>(), ["help.txt", "lib.rs"].map(in_crate));
        assert_eq!(
            String::from_utf8_lossy(&tree[&in_crate("lib.rs")]),
            "//! A crate.\n\nconst HELP: &str = include_str!(\"../src/help.txt\");\n\n\
             impl A {\n    fn a() -> &'static str {\n        \"#[test]\"\n    }\n}\n"
        );
    }

    /// On Windows, a path may have either separator.
    #[test]
    fn the_spelling_of_a_path_does_not_hide_its_module() {
        let mut tree = Tree::from([
            ("kit/a/src/lib.rs".into(), SOURCE.into()),
            ("kit/a//src/sample.rs".into(), Vec::new()),
        ]);
        remove_kit_tests(&mut tree).expect("the sources are valid");
        assert_eq!(Vec::from_iter(tree.keys()), [Path::new("kit/a/src/lib.rs")]);
    }

    #[test]
    fn the_only_tests_in_the_kit_of_a_handout_are_the_graded_ones() {
        let course = Course::load();
        let handout = tree(root(), &Through::nothing(&course)).expect("the handout can be made");
        let mut tests = 0;
        let is_of_kit = |path: &Path| {
            let others = ["docs", crate::in_order::FOLDER];
            !others.iter().any(|it| path.starts_with(it)) && !in_student_crate(path)
        };
        for (path, text) in handout.iter().filter(|(path, _)| is_of_kit(path)) {
            let text = String::from_utf8_lossy(text);
            tests += text.lines().filter(|line| line.trim() == "#[test]").count();
            // The runner's warnings mention both in their strings.
            for code in text.lines().filter_map(|line| line.split('"').next()) {
                assert!(!code.contains("cfg(test)"), "{}", path.display());
                assert!(!code.contains("[dev-dependencies]"), "{}", path.display());
            }
        }
        assert_eq!(tests, course.tests().count());
    }
}
