//! Writes a task's sentence for the student: as a `todo!` in a function's body, as a comment
//! elsewhere.

use textwrap::{Options, WordSplitter};

/// The maximum length of a line, as in `rustfmt.toml`.
const MAX_LINE_WIDTH: usize = 100;

/// Returns a task as the lines of a comment.
pub(crate) fn task_as_comment(task: &str, indent: usize) -> Vec<String> {
    let begin = format!("{}// ", " ".repeat(indent));
    let lines = wrapped(&format!("TODO {task}"), MAX_LINE_WIDTH.saturating_sub(begin.len()));
    lines.iter().map(|line| format!("{begin}{line}")).collect()
}

/// Returns a task as the lines of a `todo!`.
pub(crate) fn task_as_todo(task: &str, indent: usize) -> Vec<String> {
    let indentation = " ".repeat(indent);
    // The text becomes a string literal, which `todo!` treats as a format string.
    let mut text = task.to_owned();
    for (sign, escaped) in [("\\", "\\\\"), ("\"", "\\\""), ("{", "{{"), ("}", "}}")] {
        text = text.replace(sign, escaped);
    }
    let one_line = format!("{indentation}todo!(\"{text}\")");
    if one_line.len() <= MAX_LINE_WIDTH {
        return vec![one_line];
    }
    // Inside the parentheses, a line also needs room for its indentation, a quote and ` \`.
    let width = MAX_LINE_WIDTH.saturating_sub(indentation.len() + 8);
    let text = wrapped(&text, width).join(&format!(" \\\n{indentation}     "));
    let todo = format!("{indentation}todo!(\n{indentation}    \"{text}\"\n{indentation})");
    todo.lines().map(str::to_owned).collect()
}

/// Breaks text at spaces into lines of at most `width` columns.
fn wrapped(text: &str, width: usize) -> Vec<String> {
    let options = Options::new(width).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    textwrap::wrap(text, options).into_iter().map(String::from).collect()
}

/// Joins lines into a file. The file does not begin with a blank line, and never has two blank
/// lines in a row.
pub(crate) fn join_collapsing_blanks<'l>(lines: impl IntoIterator<Item = &'l str>) -> String {
    let mut text = String::new();
    let mut was_blank = true;
    for line in lines {
        let is_blank = line.trim().is_empty();
        if !(is_blank && was_blank) {
            text.push_str(line);
            text.push('\n');
        }
        was_blank = is_blank;
    }
    while text.ends_with("\n\n") {
        text.pop();
    }
    text
}
