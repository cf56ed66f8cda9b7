//! Reads the file of an answer. It begins with `//!` lines that say why the code is as it is, and
//! continues with sections:
//!
//! ```text
//! // ---- FILE                                   whole items follow
//! // ---- FILE, at the task in NAME              the lines for the TODO comment in a given item
//! // ---- FILE, from the reference: NAME, NAME   items that are plain in the reference
//! // ---- FILE, assumes: NAME, NAME              given items that older trees lack
//! ```

use course::Result;
const HEADING: &str = "// ---- ";

#[derive(Debug, PartialEq)]
pub(super) struct StoredAnswer<'t> {
    pub why: String,
    pub sections: Vec<Section<'t>>,
}

#[derive(Debug, PartialEq)]
pub(super) struct Section<'t> {
    pub file: &'t str,
    pub contents: Contents<'t>,
}

#[derive(Debug, PartialEq)]
pub(super) enum Contents<'t> {
    Items(String),
    AtTask { item: &'t str, lines: String },
    FromReference(Vec<&'t str>),
    Assumes(Vec<&'t str>),
}

pub(super) fn read(text: &str) -> Result<StoredAnswer<'_>> {
    let lines: Vec<&str> = text.lines().collect();
    let first = lines.iter().position(|line| line.starts_with(HEADING)).unwrap_or(lines.len());
    let (head, rest) = lines.split_at(first);
    let mut why = Vec::new();
    for line in head.iter().filter(|line| !line.trim().is_empty()) {
        let outside = || format!("{line:?} is in no section: put `{HEADING}FILE` above it");
        why.push(line.strip_prefix("//!").ok_or_else(outside)?.trim());
    }
    let sections = rest.chunk_by(|_, next| !next.starts_with(HEADING)).map(section);
    Ok(StoredAnswer { why: why.join(" "), sections: sections.collect::<Result<_, _>>()? })
}

fn section<'t>(lines: &[&'t str]) -> Result<Section<'t>> {
    let heading = lines[0][HEADING.len()..].trim_end();
    let code = lines[1..].join("\n").trim_matches('\n').to_owned();
    let (file, how) = heading.split_once(", ").unwrap_or((heading, ""));
    let names = |prefix| {
        let names = how.strip_prefix(prefix).filter(|_| code.is_empty())?;
        Some(names.split(", ").collect())
    };
    let contents = if how.is_empty() {
        Contents::Items(code)
    } else if let Some(item) = how.strip_prefix("at the task in ") {
        Contents::AtTask { item, lines: code }
    } else if let Some(names) = names("from the reference: ") {
        Contents::FromReference(names)
    } else if let Some(names) = names("assumes: ") {
        Contents::Assumes(names)
    } else {
        return Err(format!(
            "cannot read the section {heading:?}: after the file, write `at the task in NAME` \
             above code, or `from the reference: NAMES` or `assumes: NAMES` without code"
        )
        .into());
    };
    Ok(Section { file, contents })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const SECTIONS: [&str; 4] = [
        "// ---- a.rs\nfn a() {}\n\nfn b() {}\n",
        "// ---- b.rs, at the task in B::new\nstart();\n",
        "// ---- c.rs, from the reference: C::tick, C\n",
        "// ---- d.rs, assumes: D\n",
    ];

    fn expected(file: &str) -> Contents<'static> {
        match file {
            "a.rs" => Contents::Items("fn a() {}\n\nfn b() {}".into()),
            "b.rs" => Contents::AtTask { item: "B::new", lines: "start();".into() },
            "c.rs" => Contents::FromReference(vec!["C::tick", "C"]),
            _ => Contents::Assumes(vec!["D"]),
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]
        #[test]
        fn sections_are_read_in_any_order_and_with_any_end_of_line(
            order in Just(SECTIONS).prop_shuffle(),
            end in "\r?\n",
            cut in 0..200_usize,
        ) {
            let text = format!("//! One\n//! reason.\n\n{}", order.join("\n")).replace('\n', &end);
            let answer = read(&text).expect("a valid answer");
            prop_assert_eq!(answer.why, "One reason.");
            prop_assert_eq!(answer.sections.len(), order.len());
            for section in answer.sections {
                prop_assert_eq!(section.contents, expected(section.file));
            }
            // A file that is cut off may be refused, but causes no panic.
            let _ = read(&text[..cut.min(text.len())]);
        }
    }

    #[test]
    fn code_that_would_be_dropped_is_refused() {
        assert!(read("fn a() {}\n").unwrap_err().message.contains("is in no section"));
        for text in ["// ---- a.rs, assumes: A\nfn a() {}\n", "// ---- a.rs, assume: A\n"] {
            assert!(read(text).unwrap_err().message.starts_with("cannot read the section"));
        }
    }
}
