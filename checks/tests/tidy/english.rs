//! The manual, and the doc comments of what students call, are in plain English. A few patterns
//! show a sentence that a reader must read twice.

use checks::tree::{Source, assert_tidy, sources};

/// The packages whose doc comments students read.
const CALLED: [&str; 4] = ["labgob/src", "labrpc/src", "kit/labdisk/src", "kit/plain"];

/// The beginnings of sentences that hide their subject. Questions may begin like this.
const OPENINGS: [&str; 9] = [
    "What ",
    "Whatever ",
    "Whoever ",
    "Whose ",
    "Of the ",
    "Of a ",
    "The same for ",
    "The same, ",
    "The same. ",
];

/// Odd phrases, each with a plain replacement.
const PHRASES: [(&str, &str); 8] = [
    (" is no ", "is not a"),
    (" are no ", "are not"),
    (" is told ", "says, with who says it"),
    (" are told ", "says, with who says it"),
    (" held against ", "compared with, or checked"),
    (" some twenty ", "about 20"),
    (" some eighty ", "about 80"),
    (" some hundred ", "about 100"),
];

/// The words that may surround `is no` and similar phrases.
const IDIOMS: [&str; 8] = [
    "there is",
    "there are",
    "no longer",
    "no more",
    "no other",
    "no better",
    "no exception",
    "told apart",
];

#[test]
fn sentences_are_plain() {
    assert_tidy(sources().iter().filter_map(prose).flat_map(|it| odd_sentences(&it)).collect());
}

/// Returns the prose of a file, with blank lines for everything else. Returns `None` if the file is
/// not checked.
fn prose(source: &Source) -> Option<Source> {
    let path = source.path.to_str()?;
    let is_generated = path.contains("staff/zoo/results/");
    if source.is("md") && !path.starts_with("docs/zh") && !is_generated {
        return Some(Source::new(path, &source.text));
    }
    if !source.is("rs") || !CALLED.iter().any(|it| path.starts_with(it)) || path.contains("test") {
        return None;
    }
    let comment = |line: &str| {
        let line = line.trim_start();
        let text = line.strip_prefix("///").or_else(|| line.strip_prefix("//!"));
        text.unwrap_or_default().trim_start().to_owned()
    };
    let lines: Vec<String> = source.text.lines().map(comment).collect();
    Some(Source::new(path, &lines.join("\n")))
}

fn odd_sentences(page: &Source) -> Vec<String> {
    let found = sentences(page).into_iter().filter_map(|(line, sentence)| {
        Some(page.finding(line, format!("{}: {sentence}", why_odd(&sentence)?)))
    });
    found.collect()
}

/// Returns the sentences of a page, each with its first line. Headings and tables have none.
fn sentences(page: &Source) -> Vec<(usize, String)> {
    let mut sentences: Vec<(usize, String)> = Vec::new();
    let mut is_open = false;
    for (number, line) in page.text_lines() {
        let line = line.trim_start();
        let item = line.trim_start_matches(['-', '>', ' ']);
        is_open &= !line.is_empty() && item == line;
        for word in item.split_whitespace().filter(|_| !line.starts_with(['#', '|'])) {
            if !is_open {
                sentences.push((number, String::new()));
            }
            let (_, sentence) = sentences.last_mut().expect("the list has a sentence");
            sentence.push_str(word);
            sentence.push(' ');
            is_open = !word.ends_with(['.', '?', '!', ':']);
        }
    }
    sentences
}

/// Returns what is wrong with a sentence, which ends with a space.
fn why_odd(sentence: &str) -> Option<String> {
    let is_question = sentence.ends_with("? ");
    if !is_question && OPENINGS.iter().any(|opening| sentence.starts_with(opening)) {
        return Some("begin with the subject".to_owned());
    }
    let text = sentence.to_lowercase();
    let (phrase, plain) = PHRASES.iter().find(|(phrase, _)| text.contains(phrase))?;
    let is_idiom = IDIOMS.iter().any(|idiom| text.contains(idiom));
    (!is_idiom).then(|| format!("write \"{plain}\" for \"{}\"", phrase.trim()))
}

#[test]
fn an_odd_sentence_is_found_with_its_line() {
    let odd = |text: &str| odd_sentences(&Source::new("docs/a.md", text));
    for (text, line) in [
        ("# What it is\n\nIt runs. What fails is\nreported.", 3),
        ("It runs.\n- Whose it is, nobody knows.", 2),
        ("Such a server\nis no leader.", 1),
        ("The file has\nsome eighty lines.", 1),
        ("It is told once.", 1),
    ] {
        let found = odd(text);
        let is_there = |it: &String| it.starts_with(&format!("docs/a.md:{line}: "));
        assert!(found.len() == 1 && found.iter().all(is_there), "{text}: {found:?}");
    }
    for text in [
        "What is this? There is no leader, and it is no longer there.",
        "```\nWhat fails is code.\n```\n| What | it is |",
        "It knows what fails.",
    ] {
        assert_tidy(odd(text));
    }
}

#[test]
fn a_doc_comment_is_judged_where_students_call() {
    let text = "/// Whose it is.\nfn a() {} // What\n";
    let found = |path| prose(&Source::new(path, text)).map(|it| odd_sentences(&it).len());
    assert_eq!((found("labrpc/src/a.rs"), found("kit/lab/src/a.rs")), (Some(1), None));
}
