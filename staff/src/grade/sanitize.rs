//! Prepares text from a submission or its tests for a grade, which students and staff read.

/// Replaces control characters, except for line breaks and tabs, with escapes such as `\u{1b}`.
pub fn escape_control_characters(text: &str) -> String {
    let escaped = |it: char| match it.is_control() && !matches!(it, '\n' | '\t') {
        true => it.escape_debug().to_string(),
        false => it.to_string(),
    };
    text.chars().map(escaped).collect()
}

/// Replaces each number or range after the word "seed" or "seeds" with `#`. The value of a number
/// must not matter. Otherwise, a submission could print many numbers and see which are masked.
pub fn mask_seeds(text: &str) -> String {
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
