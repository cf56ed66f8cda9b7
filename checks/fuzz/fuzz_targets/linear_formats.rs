//! Fuzzes the parsers of linear's formats: any text is either parsed as a history or refused with a
//! line number; a history is the same after printing and parsing it again, in every format that can
//! represent it; and checking it does not panic.
#![no_main]

use libfuzzer_sys::fuzz_target;
use linear::Limits;
use linear::format::{FailedCas, File, Format};

/// Enough for small histories; a hard one is left undecided.
const LIMITS: Limits<'static> =
    Limits { steps: 2_000, dead_ends: 1_000, report_steps: 2_000, ..Limits::DEFAULT };

fuzz_target!(|input: &[u8]| {
    match File::read(input, FailedCas::Compared) {
        Ok(file) => {
            file.view(&file.check(&LIMITS));
            check(&file);
        }
        Err(malformed) => {
            let ends = input.iter().filter(|byte| b"\r\n".contains(byte)).count() as u64;
            assert!((1..=ends + 1).contains(&malformed.line), "{malformed}");
        }
    }
});

fn check(history: &File) {
    let json = printed(history, Format::Json).expect("JSON represents every history");
    let parsed = parsed(&json);
    assert_eq!(printed(&parsed, Format::Json), Some(json));
    assert_eq!(verdict(&parsed), verdict(history));
    for format in [Format::Porcupine, Format::Jepsen] {
        survives(history, format);
    }
}

/// A format that uses line numbers as times changes them on the first printing. Printing the result
/// again gives the same text.
fn survives(history: &File, format: Format) {
    let Some(text) = printed(history, format) else { return };
    if !text.is_empty() {
        assert_eq!(printed(&parsed(&text), format), Some(text));
    }
}

fn printed(history: &File, format: Format) -> Option<String> {
    history.write(format).ok()
}

fn parsed(text: &str) -> File {
    File::read(text.as_bytes(), FailedCas::Compared)
        .unwrap_or_else(|malformed| panic!("{malformed}, of\n{text}"))
}

fn verdict(history: &File) -> (&'static str, u64) {
    let checked = history.check(&LIMITS);
    (checked.verdict.name(), checked.steps)
}
