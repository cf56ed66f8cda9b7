//! The modules of `lab` are in the layers that ARCHITECTURE.md lists. Each uses only modules that
//! stand after it in that table, so there is no cycle.

use checks::tree::{Source, assert_tidy, sources};

const TABLE: &str = "| layer |";

#[test]
fn the_runner_has_layers_and_no_cycle() {
    let sources = sources();
    let page = sources.iter().find(|source| source.path.ends_with("docs/ARCHITECTURE.md"));
    let lines = page.expect("the page exists").lines().map(|(_, line)| line);
    let rows = lines.skip_while(|line| !line.starts_with(TABLE)).take_while(|it| !it.is_empty());
    let order: Vec<&str> = rows.flat_map(|row| row.split('`').skip(1).step_by(2)).collect();
    assert_tidy(sources.iter().flat_map(|source| upward_uses(source, &order)).collect());
}

fn upward_uses(source: &Source, order: &[&str]) -> Vec<String> {
    let Ok(path) = source.path.strip_prefix("kit/lab/src") else { return Vec::new() };
    let module = first_word(path.to_str().unwrap_or_default());
    if !source.is("rs") || path.ends_with("tests.rs") || module == "sample" {
        return Vec::new();
    }
    let Some(place) = order.iter().position(|name| *name == module) else {
        return vec![source.finding(1, "add this module to a layer in docs/ARCHITECTURE.md")];
    };
    let code: Vec<&str> = source.lines().filter_map(|(_, line)| line.split("//").next()).collect();
    let code = code.join("\n").replace(&"super::".repeat(path.iter().count()), "crate::");
    let mut findings = Vec::new();
    for (at, start) in code.match_indices("crate::") {
        for used in modules_in(&code[at + start.len()..]) {
            if order[..place].contains(&used) {
                let what =
                    format!("{used} stands before {module} in the layers: move the item down");
                findings.push(source.finding(code[..at].matches('\n').count() + 1, &what));
            }
        }
    }
    findings
}

/// Returns `a` for `a::b`, and `a` and `d` for `{a::{b, c}, d}`.
fn modules_in(path: &str) -> Vec<&str> {
    let mut modules = vec![first_word(path)];
    let mut depth = 0;
    for (at, sign) in path.char_indices() {
        depth += i32::from(sign == '{') - i32::from(sign == '}');
        match (depth, sign) {
            (0, _) => break,
            (1, '{' | ',') => modules.push(first_word(path[at + 1..].trim_start())),
            _ => {}
        }
    }
    modules
}

fn first_word(text: &str) -> &str {
    text.split(|it: char| !it.is_alphanumeric() && it != '_').next().unwrap_or_default()
}

#[test]
fn a_use_of_an_earlier_module_is_found() {
    for (file, code, expected) in [
        ("run.rs", "use crate::cli::Command;", 1),
        ("run/cargo.rs", "use crate::{\ntext::{a, b},\ncli};", 1),
        ("run/cargo.rs", "super::super::cli::parse()", 1),
        ("new.rs", "", 1),
        ("run/cargo.rs", "use super::cli; use crate::{run, text::{a, cli}}; // crate::cli", 0),
        ("cli.rs", "use crate::run;", 0),
    ] {
        let source = Source::new(&format!("kit/lab/src/{file}"), code);
        assert_eq!(upward_uses(&source, &["cli", "run", "text"]).len(), expected, "{code}");
    }
}
