//! The comments of a scenario, in the reader's language.

use explain::Language;
use std::fs;
use std::path::Path;

/// One paragraph for each comment of the kit's scenarios: a line in English, and one in Chinese.
const TRANSLATIONS: &str = include_str!("captions.txt");

/// Returns the comments above the first step of a file, and then those of each step.
pub(crate) fn of(file: &Path, language: Language) -> Vec<String> {
    let comments = scenario::comments(&fs::read(file).unwrap_or_default());
    let translated = |comment: String| {
        let pair = translations().find(|(english, _)| *english == comment);
        pair.map_or(comment, |(english, chinese)| language.choose(english, chinese).to_owned())
    };
    comments.into_iter().map(translated).collect()
}

fn translations() -> impl Iterator<Item = (&'static str, &'static str)> {
    let mut lines = TRANSLATIONS.lines().filter(|line| !line.is_empty());
    std::iter::from_fn(move || Some((lines.next()?, lines.next()?)))
}

#[test]
fn every_comment_of_the_kits_scenarios_has_a_translation() {
    let mut comments = course::SortedSet::new();
    for folder in ["docs/scenarios", "editions/2026/docs/scenarios"] {
        for file in fs::read_dir(course::root().join(folder)).unwrap() {
            comments.extend(of(&file.unwrap().path(), Language::English));
        }
    }
    comments.remove(&String::new());
    let translated: course::SortedSet<String> = translations().map(|it| it.0.to_owned()).collect();
    assert_eq!(comments, translated);
    assert!(translations().all(|(_, chinese)| !chinese.is_ascii()));
}
