//! The step `loop`: follows `make watch` through a part, as a learner would who copies each
//! solution that `make solution` shows.

use super::{CheckRun, trees};
use crate::problem::Problem;
use crate::work_tree::{WorkTree, remove, target_directory};
use course::{Course, edition};
use handout::items::{Item, items};
use handout::through::Through;
use handout::tree::Tree;
use handout::{build, editions};
use staff::tree::{about, read_text, write_file};
use std::fs;
use std::path::Path;

/// Returns a case for each part of each edition, such as `2026-3A`.
pub fn all_parts(_: &Course) -> Result<Vec<String>, Problem> {
    let mut cases = Vec::new();
    for edition in editions::all()? {
        let parts = Through::nothing(&edition.course);
        cases.extend(parts.open().iter().map(|part| format!("{}-{part}", edition.name())));
    }
    Ok(cases)
}

pub fn follow(check: &CheckRun) -> Result<(), Problem> {
    let first = (edition().name(), check.course.parts[0].name.as_str());
    let (edition, part) = check.case.rsplit_once('-').unwrap_or(first);
    let work_tree = WorkTree::in_folder(&target_directory().join("course"))?;
    work_tree.replace(&tree_at_start_of(edition, part)?)?;
    remove(&work_tree.build.join("lab"))?;
    let lab = |words: &[&str]| {
        let mut cargo = work_tree.command(course::cargo().get_program());
        cargo.arg("lab").args(words);
        let output = build::output(cargo.env("LAB_SEED", "0").env("LC_ALL", "C"))?;
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        Ok::<_, String>(String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let mut visited = Vec::new();
    loop {
        let screen = lab(&["watch", "--once"])?;
        println!("{screen}");
        if screen.contains("Press f") {
            break;
        }
        // After the steps, a test may still need what a step without a task describes.
        let headline = screen.lines().find_map(|line| line.strip_prefix("next  "));
        let step = headline.and_then(|line| line.split(" of ").next()).unwrap_or(part).to_owned();
        if visited.contains(&step) || screen.contains("fix the compiler's errors") {
            return Err(Problem::Found(format!("the solutions do not lead past {step}")));
        }
        let solution = lab(&["solution"])?;
        let hint = lab(&["hint"])?;
        if step.starts_with(part)
            && headline.is_some()
            && !(solution.contains(&step) && hint.contains(&step))
        {
            return Err(Problem::Found(format!("the hint or the solution is not about {step}")));
        }
        delete_comments(&work_tree.tree, &screen)?;
        paste(&work_tree.tree, &solution)?;
        visited.push(step);
    }
    if visited.is_empty() {
        return Err(Problem::Found(format!("{part} passes before any work")));
    }
    Ok(())
}

/// Returns the files that `make learn` writes.
fn tree_at_start_of(edition: &str, part: &str) -> Result<Tree, Problem> {
    let known = editions::all()?.iter().find(|it| it.name() == edition).expect("a known case");
    let parts = Through::nothing(&known.course);
    let before = parts.open()[..parts.position(part)?].last().cloned().unwrap_or_default();
    trees::learners_files(edition, &before)
}

/// Deletes the TODO comments at the places that a screen names.
fn delete_comments(tree: &Path, screen: &str) -> Result<(), String> {
    let places = screen.lines().filter_map(|line| line.strip_prefix("edit  ")?.split(' ').next());
    for (file, number) in places.filter_map(|place| place.split_once(':')) {
        let file = tree.join(file);
        let text = read_text(&file)?;
        let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
        let line = &mut lines[number.parse::<usize>().map_err(about(&file))? - 1];
        if line.contains("// TODO ") {
            *line = "\n";
        }
        write_file(&file, lines.concat())?;
    }
    Ok(())
}

fn paste(tree: &Path, solution: &str) -> Result<(), String> {
    let sections = solution.split("// ---- ").skip(1);
    for (file, code) in sections.filter_map(|section| section.split_once('\n')) {
        let file = tree.join(file);
        let mut source = fs::read_to_string(&file).unwrap_or_default();
        for item in items(code)? {
            source = with_item(&source, &item)?;
        }
        write_file(&file, source)?;
    }
    Ok(())
}

/// Replaces the item of the same name, or adds the item to its block.
fn with_item(source: &str, item: &Item) -> Result<String, String> {
    let present = items(source)?;
    let neighbor = present.iter().rfind(|it| it.block == item.block);
    let place = match (present.iter().find(|it| it.is_version_of(item)), neighbor) {
        (Some(old), _) => old.lines.clone(),
        (None, Some(neighbor)) => neighbor.lines.end..neighbor.lines.end,
        (None, None) if item.block.is_empty() => return Ok(format!("{source}{}\n", item.code)),
        (None, None) => return Ok(format!("{source}{} {{\n{}\n}}\n", item.block, item.code)),
    };
    let mut lines: Vec<&str> = source.lines().collect();
    lines.splice(place, [item.code.as_str()]);
    Ok(lines.join("\n") + "\n")
}
