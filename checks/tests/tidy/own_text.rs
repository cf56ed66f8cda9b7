//! No code reads the kit's own messages. The parts pass values, so that a message can be reworded
//! or translated, and a student's `println!` cannot change a report.

use checks::tree::{Source, assert_tidy, sources};

/// The code that lies between a failure and its report.
const CHECKED: [&str; 11] = [
    "kit/cluster/src",
    "kit/course/src",
    "kit/explain/src",
    "kit/harness/src",
    "kit/hunt/src",
    "kit/lab/src",
    "kit/labrt/src/wait",
    "kit/labrt/src/world",
    "kit/rules/src",
    "kit/step-rules/src",
    "kit/viewer/src",
];

/// The starts of the paths whose code may search text, each with the text that it reads.
const READERS: &[(&str, &str)] = &[
    ("kit/cluster/src/appends.rs", "the values that clients append"),
    ("kit/course/src/advice.rs", "the guide and the pages of help"),
    ("kit/course/src/cause.rs", "the message of std's `todo!`"),
    ("kit/course/src/edition/", "tables, pages and scenarios"),
    ("kit/course/src/hints.rs", "the guide"),
    ("kit/course/src/legacy.rs", "the files of earlier releases"),
    ("kit/course/src/points.rs", "the guide"),
    ("kit/course/src/record_file.rs", "the first bytes of a record"),
    ("kit/course/src/solutions.rs", "the first bytes of the solutions' file"),
    ("kit/course/src/table.rs", "course.toml, and the names of parts"),
    ("kit/explain/src/solution", "the student's source code"),
    ("kit/explain/src/story/contents", "the contents of the student's messages"),
    ("kit/harness/src/earlier.rs", "the source code of tests"),
    ("kit/harness/src/graded/parent.rs", "std's message about a failed allocation"),
    ("kit/harness/src/panics.rs", "std's backtraces"),
    ("kit/harness/src/students_code.rs", "std's backtraces"),
    ("kit/lab/src/book", "the guide, and the pages that mdbook builds"),
    ("kit/lab/src/cli/help.rs", "the pages of help"),
    ("kit/lab/src/cli/mits_targets.rs", "the targets in course.toml"),
    ("kit/lab/src/cli/place.rs", "the name of a unit test on the command line"),
    ("kit/lab/src/events/verdict.rs", "the failures in files of events, which have no id"),
    ("kit/lab/src/guide.rs", "the guide"),
    ("kit/lab/src/log/follow.rs", "the names of folders"),
    ("kit/lab/src/log_topics.rs", "the student's source code"),
    ("kit/lab/src/printed.rs", "the columns of log.txt"),
    ("kit/lab/src/progress/tracked.rs", "the first line of progress.txt"),
    ("kit/lab/src/run/artifacts.rs", "the line between the two parts of report.txt"),
    ("kit/lab/src/run/build_error.rs", "Cargo's output"),
    ("kit/lab/src/run/contract.rs", "the comments of signatures.rs"),
    ("kit/lab/src/run/unit_tests", "the output of Rust's test runner"),
    ("kit/lab/src/run/verdict.rs", "the last output of a process that could not report"),
    ("kit/lab/src/sources.rs", "the student's source code"),
    ("kit/lab/src/scenario_files.rs", "the names of files"),
    ("kit/lab/src/steps.rs", "the output of a step's unit tests"),
    ("kit/lab/src/sources/code_version.rs", "the names of files"),
    ("kit/lab/src/text.rs", "std's backtraces"),
    ("kit/labrt/src/wait/names.rs", "the names that students give to threads"),
    ("kit/rules/src/testing.rs", "the cases of unit tests"),
    ("kit/viewer/src/entry.rs", "the columns of log.txt"),
    ("kit/viewer/src/picture/page.rs", "the template of the page"),
    ("kit/viewer/src/shards.rs", "the templates of its sentences"),
    ("kit/viewer/src/words.rs", "the contents of the student's messages"),
];

/// The methods that search or cut text.
const SEARCHES: [&str; 16] = [
    "contains",
    "ends_with",
    "find",
    "matches",
    "replace",
    "replacen",
    "rfind",
    "rsplit",
    "rsplit_once",
    "split",
    "split_once",
    "starts_with",
    "strip_prefix",
    "strip_suffix",
    "trim_end_matches",
    "trim_start_matches",
];

#[test]
fn no_code_reads_the_kits_own_messages() {
    assert_tidy(sources().iter().flat_map(searches_for_words).collect());
}

fn searches_for_words(source: &Source) -> Vec<String> {
    let path = source.path.to_string_lossy();
    let is_checked = source.is("rs") && CHECKED.iter().any(|start| path.starts_with(start));
    let is_test = source.path.iter().any(|part| part == "tests" || part == "tests.rs");
    if !is_checked || is_test || READERS.iter().any(|(start, _)| path.starts_with(start)) {
        return Vec::new();
    }
    let begins_tests = |line: &str| line == "#[test]" || line == "mod tests {";
    let code = source.lines().take_while(|(_, line)| !begins_tests(line));
    let code = code.filter(|(_, line)| !line.trim_start().starts_with("//"));
    let what = "this searches for words: pass a value instead, or list the file in READERS if \
                the text is not a message of the kit";
    let found = code.filter(|(_, line)| has_search_for_words(line));
    found.map(|(number, _)| source.finding(number, what)).collect()
}

fn has_search_for_words(line: &str) -> bool {
    SEARCHES.iter().any(|method| line.split(&format!(".{method}(")).skip(1).any(is_words))
}

/// Whether an argument is text with a space, formatted text, or a constant.
fn is_words(argument: &str) -> bool {
    if let Some(literal) = argument.strip_prefix('"') {
        return literal.split('"').next().is_some_and(|text| text.contains(' '));
    }
    let path = argument.split([')', ',']).next().unwrap_or_default();
    let name = path.rsplit("::").next().unwrap_or_default();
    let is_constant =
        name.len() > 1 && name.chars().all(|letter| letter.is_ascii_uppercase() || letter == '_');
    is_constant || argument.starts_with("&format!")
}

#[test]
fn a_search_for_the_kits_words_is_found() {
    let found = |path: &str, code: &str| searches_for_words(&Source::new(path, code)).len();
    for code in [
        r#"lines.take_while(|line| !line.contains(" FAILED: "))"#,
        r#"row.starts_with("    ")"#,
        "note.strip_prefix(Run::MISSING_FACTS)",
        r#"what.strip_prefix(&format!("{headline}: "))"#,
    ] {
        assert_eq!(found("kit/lab/src/report/failure.rs", code), 1, "{code}");
        assert_eq!(found("kit/course/src/legacy.rs", code), 0);
        assert_eq!(found("kit/lab/src/report/failure/tests.rs", code), 0);
        assert_eq!(found("kit/lab/src/report.rs", &format!("#[test]\n{code}")), 0);
    }
    for code in [r#"name.ends_with(".txt")"#, "servers.contains(&server)", "text.split_once('/')"] {
        assert_eq!(found("kit/lab/src/report/failure.rs", code), 0, "{code}");
    }
}
