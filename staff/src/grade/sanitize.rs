//! Prepares text from a submission or its tests for a grade, which students and staff read.

/// Replaces control characters, except for line breaks and tabs, with escapes such as `\u{1b}`.
pub(crate) fn escape_control_characters(text: &str) -> String {
    let escaped = |it: char| match it.is_control() && !matches!(it, '\n' | '\t') {
        true => it.escape_debug().to_string(),
        false => it.to_string(),
    };
    text.chars().map(escaped).collect()
}

/// Services such as Gradescope limit the size of a result.
const MAX_BLOCK_CHARS: usize = 30_000;

const REPORT_WIDTH: usize = 100;

/// A wrapped line continues to the right of a report's labels.
const REPORT_INDENT: usize = 11;

/// Prepares several lines that keep their layout.
pub(super) fn block(text: &str) -> String {
    let text = escape_control_characters(text.trim_end());
    match text.char_indices().nth(MAX_BLOCK_CHARS) {
        Some((end, _)) => format!("{}\n... the rest is left out", &text[..end]),
        None => text,
    }
}

/// Prepares the runner's report, whose lines are not wrapped yet.
pub(super) fn report(text: &str) -> String {
    let indent = " ".repeat(REPORT_INDENT);
    let options = textwrap::Options::new(REPORT_WIDTH)
        .subsequent_indent(&indent)
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false);
    let text = block(&mask_seeds(text));
    let lines: Vec<String> = text.lines().map(|line| textwrap::fill(line, &options)).collect();
    lines.join("\n")
}

/// The length of the longest line that [`one_line`] returns, in characters.
const MAX_LINE_CHARS: usize = 300;

/// Returns the line of a program's output that best says why it failed: the first error with its
/// last cause, or else the last line.
pub(super) fn one_line(said: &str) -> String {
    let lines: Vec<&str> = said.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let error = lines.iter().find(|line| line.starts_with("error"));
    // The last line of make names only the target.
    let last = lines.iter().rfind(|line| !line.starts_with("make: ***")).or(lines.last());
    let cause = lines.windows(2).rfind(|pair| pair[0] == "Caused by:").map(|pair| pair[1]);
    let mut line = (*error.or(last).unwrap_or(&"no reason was given")).to_owned();
    if let Some(cause) = cause.filter(|_| error.is_some()) {
        line += &format!(": {}", without_command_line(cause));
    }
    match line.char_indices().nth(MAX_LINE_CHARS) {
        Some((end, _)) => format!("{}...", &line[..end]),
        None => line,
    }
}

/// Removes the compiler's command line, which Cargo quotes in full.
fn without_command_line(cause: &str) -> String {
    let before = cause.split_once(" `").map(|(before, _)| before);
    let after = cause.rsplit_once('`').map(|(_, after)| after);
    match before.zip(after).filter(|_| cause.len() > MAX_LINE_CHARS / 2) {
        Some((before, after)) => format!("{before}{after}"),
        None => cause.to_owned(),
    }
}

/// Replaces each number or range after the word "seed" or "seeds" with `#`. The value of a number
/// must not matter. Otherwise, a submission could print many numbers and see which are masked.
pub(crate) fn mask_seeds(text: &str) -> String {
    let mut masked = String::new();
    let mut rest = text;
    while let Some(at) = rest.as_bytes().windows(4).position(|it| it.eq_ignore_ascii_case(b"seed"))
    {
        let after = rest[at + "seed".len()..].trim_start_matches(['s', 'S']);
        let after = after.trim_start_matches([' ', '=', '-', ':', '(']);
        masked += &rest[..rest.len() - after.len()];
        rest = after;
        if let Some(after) = strip_number(rest) {
            masked.push('#');
            rest = after.strip_prefix("..").and_then(strip_number).unwrap_or(after);
        }
    }
    masked + rest
}

/// Returns the rest of a text that begins with a number.
fn strip_number(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(|it: char| it.is_ascii_digit());
    (rest.len() < text.len()).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_log_becomes_its_most_telling_line() {
        let killed = format!(
            "warning: x\nerror: could not compile `raft`\n\nCaused by:\n  it ended: `rustc {}` \
             (signal: 9)\n",
            "-L target/deps ".repeat(99)
        );
        assert_eq!(one_line(&killed), "error: could not compile `raft`: it ended: (signal: 9)");
        assert_eq!(one_line("3 tests\nKilled\nmake: *** [test] Error 137\n"), "Killed");
        assert_eq!(one_line(""), "no reason was given");
        assert_eq!(one_line(&"张".repeat(999)).chars().count(), MAX_LINE_CHARS + 3);
    }

    #[test]
    fn only_seeds_are_masked() {
        for (text, expected) in [
            ("overflowed 256 KiB (seed 7001): why?", "overflowed 256 KiB (seed #): why?"),
            ("LAB_SEED=7001 SEEDS=7000..8000 RUNS=5", "LAB_SEED=# SEEDS=# RUNS=5"),
            ("see 测试_2a-seed-7001/log.txt, seed 7.", "see 测试_2a-seed-#/log.txt, seed #."),
        ] {
            assert_eq!(mask_seeds(text), expected);
        }
        for text in ["not yet implemented: 2A", "S1 has \"x\" at 7001", "the same seed", "seeded 3"]
        {
            assert_eq!(mask_seeds(text), text);
        }
    }
}
