//! A page of docs/zh has as many headings as its original, at the same levels. It also has the same
//! code blocks, because commands and output are not translated. Chinese pages and messages use the
//! vocabulary of the course's Chinese text.

use checks::tree::{Source, assert_tidy, sources};
use std::path::Path;

const TRANSLATIONS: &str = "docs/zh";

/// Words that the course's text does not use, each with the word that it uses instead.
const REPLACED_WORDS: [(&str, &str); 4] =
    [("追随者", "跟随者"), ("候选人", "候选者"), ("索引", "下标"), ("日志复制", "日志同步")];

#[test]
fn chinese_pages_follow_their_originals() {
    assert_tidy(strayed(&sources()));
}

fn strayed(sources: &[Source]) -> Vec<String> {
    let is_translation = |it: &&Source| it.path.with_file_name("").ends_with(TRANSLATIONS);
    let pages: Vec<&Source> = sources.iter().filter(is_translation).collect();
    assert!(!pages.is_empty(), "{TRANSLATIONS} has no pages");
    pages.into_iter().filter_map(|page| strayed_page(page, sources)).collect()
}

/// Returns the first place where a page does not follow its original.
fn strayed_page(page: &Source, sources: &[Source]) -> Option<String> {
    let folder = page.path.ancestors().nth(2).unwrap_or(Path::new(""));
    let path = folder.join(page.path.file_name().expect("a page is a file"));
    let Some(original) = sources.iter().find(|source| source.path == path) else {
        let what = format!("its original {} does not exist: rename the page", path.display());
        return Some(page.finding(1, what));
    };
    strayed_heading(page, original).or_else(|| strayed_code(page, original))
}

fn strayed_heading(page: &Source, original: &Source) -> Option<String> {
    let [ours, theirs] = [page, original].map(|page| page.headings().collect::<Vec<_>>());
    let original = original.path.display();
    let levels = ours.iter().zip(&theirs).find(|((_, ours, _), (_, theirs, _))| ours != theirs);
    if let Some(((line, level, _), (there, expected, heading))) = levels {
        let what = format!(
            "heading of level {level}, where line {there} of {original} has level {expected} \
             (\"{heading}\")"
        );
        return Some(page.finding(*line, what));
    }
    let what = format!("{} headings, and {original} has {}", ours.len(), theirs.len());
    let last = ours.last().map_or(1, |(line, ..)| *line);
    (ours.len() != theirs.len()).then(|| page.finding(last, what))
}

fn strayed_code(page: &Source, original: &Source) -> Option<String> {
    let [ours, theirs] = [page, original].map(Source::code_blocks);
    let original = original.path.display();
    let differs = ours.iter().zip(&theirs).find(|((_, ours), (_, theirs))| ours != theirs);
    if let Some(((line, _), (there, _))) = differs {
        let what = format!("this code differs from line {there} of {original}: copy it");
        return Some(page.finding(*line, what));
    }
    let what = format!("{} blocks of code, and {original} has {}", ours.len(), theirs.len());
    (ours.len() != theirs.len()).then(|| page.finding(1, what))
}

#[test]
fn a_page_that_does_not_follow_is_found() {
    let original = "# Raft\n\nText.\n\n## Terms\n\n```console\n$ make help\n```\n";
    let original = [Source::new("docs/raft.md", original)];
    let found = |page: &str| strayed_page(&Source::new("docs/zh/raft.md", page), &original);
    assert_eq!(found("# 木筏\n\n## 任期\n\n文字。\n\n```console\n$ make help\n```\n"), None);
    for (page, expected) in [
        (
            "# 木筏\n\n### 任期\n\n```console\n$ make help\n```\n",
            "3: heading of level 3, where line 5 of docs/raft.md has level 2 (\"Terms\")",
        ),
        ("# 木筏\n\n```console\n$ make help\n# 二\n```\n", "1: 1 headings, and docs/raft.md has 2"),
        (
            "# 木筏\n## 任期\n```console\n$ make 帮助\n```\n",
            "3: this code differs from line 7 of docs/raft.md: copy it",
        ),
        ("# 木筏\n## 任期\n", "1: 0 blocks of code, and docs/raft.md has 1"),
    ] {
        assert_eq!(found(page), Some(format!("docs/zh/raft.md:{expected}")));
    }
    let new = "docs/zh/new.md:1: its original docs/new.md does not exist: rename the page";
    assert_eq!(strayed(&[Source::new("docs/zh/new.md", "# 新\n")]), [new]);
}

#[test]
fn chinese_text_uses_the_words_of_the_course() {
    assert_tidy(sources().iter().flat_map(replaced_words).collect());
}

fn replaced_words(source: &Source) -> Vec<String> {
    let mut findings = Vec::new();
    if !["docs", "kit"].iter().any(|folder| source.path.starts_with(folder)) {
        return findings;
    }
    for (number, line) in source.lines() {
        for (old, new) in REPLACED_WORDS {
            if line.contains(old) {
                findings.push(source.finding(number, format!("write {new} for {old}")));
            }
        }
    }
    findings
}

#[test]
fn a_replaced_word_is_found() {
    let found = |path: &str, text: &str| replaced_words(&Source::new(path, text));
    assert_eq!(found("docs/zh/a.md", "# 一\n索引 2\n"), ["docs/zh/a.md:2: write 下标 for 索引"]);
    assert_eq!(found("kit/lab/src/a.rs", "追随者").len(), 1);
    assert_tidy(found("docs/zh/a.md", "跟随者的下标"));
    assert_tidy(found("staff/a.rs", "索引"));
}
