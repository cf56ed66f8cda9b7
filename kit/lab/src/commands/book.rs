//! `lab book`: builds the guide as a book, with mdbook.

mod pages;

use crate::run::cargo::cannot_start;
use course::{Error, Result, edition, root};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

const MDBOOK_VERSION: &str = "0.5.4";

/// "Only English pages are searched. For Chinese, use the browser's Find on the print page."
const CHINESE_SEARCH_LIMIT: &str = "只能搜索英文页面。要查找中文，请在打印页使用浏览器的查找功能。";

/// Builds the book. A warning from mdbook counts as a failure.
pub(crate) fn book() -> Result<String> {
    let target = edition().results_in("target".as_ref());
    let sources = root().join(&target).join("course/book");
    let _ = fs::remove_dir_all(&sources);
    pages::gather(&root().join(tree_with_guide()?), &sources)?;
    let mut build = Command::new(mdbook()?);
    build.arg("build").arg(sources).env("MDBOOK_LOG", "warn");
    let book = target.join("book");
    let output = build.arg("--dest-dir").arg(root().join(&book)).output()?;
    let said = String::from_utf8_lossy(&output.stderr);
    if !output.status.success() || said.contains("WARN") || said.contains("ERROR") {
        return Err(Error::kit_fault(format!("mdbook found a problem:\n{}", said.trim_end())));
    }
    mark_as_chinese(&root().join(&book).join("zh"))?;
    Ok(format!("The book: {}\n", book.join("index.html").display()))
}

/// Sets the language of the built pages in a folder, if it exists, because mdbook has one language
/// per book. The search leaves these pages out, so the search box states that limit.
fn mark_as_chinese(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let page = entry?.path();
        if page.extension().is_some_and(|extension| extension == "html") {
            let html = fs::read_to_string(&page)?
                .replacen(r#"<html lang="en""#, r#"<html lang="zh-Hans""#, 1)
                .replacen("Search this book ...", CHINESE_SEARCH_LIMIT, 1);
            fs::write(page, html)?;
        }
    }
    Ok(())
}

/// Returns the tree whose `docs` are this edition's. Only a handout has another edition's pages
/// side by side.
fn tree_with_guide() -> Result<PathBuf> {
    if edition().is_main() {
        return Ok(PathBuf::new());
    }
    let tree = edition().results_in("target".as_ref()).join("course/guide");
    let _ = fs::remove_dir_all(root().join(&tree));
    let mut cargo = course::cargo();
    cargo.args(["run", "--package=staff", "handout"]).arg(&tree).current_dir(root());
    if !cargo.status().map_err(|error| cannot_start(&cargo, &error))?.success() {
        return Err(Error::kit_fault(String::from("cannot make the pages: see above")));
    }
    Ok(tree)
}

/// Returns the mdbook on the path. If there is none, builds one into `target`, once.
fn mdbook() -> Result<PathBuf> {
    let folder = root().join("target/mdbook").join(MDBOOK_VERSION);
    let own = folder.join("bin/mdbook");
    let runs = |program: &PathBuf| Command::new(program).arg("--version").output().is_ok();
    if let Some(found) = [PathBuf::from("mdbook"), own.clone()].into_iter().find(runs) {
        return Ok(found);
    }
    eprintln!("mdbook is not installed, so Cargo compiles it. This happens only once.");
    let mut cargo = course::cargo();
    cargo.args([
        "install",
        "mdbook",
        "--version",
        MDBOOK_VERSION,
        "--locked",
        "--no-default-features",
        "--features=search",
    ]);
    cargo.args(["--debug", "--root"]).arg(folder);
    if !cargo.status().map_err(|error| cannot_start(&cargo, &error))?.success() {
        let problem = "mdbook is not installed and cannot be built: put it on the PATH";
        return Err(Error::kit_fault(problem.to_owned()));
    }
    Ok(own)
}
