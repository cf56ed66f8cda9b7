use super::*;
use crate::tokens;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

const SOURCE: &str = r#"// TODO 2A: choose
impl<F: Fn() -> u8> Drop for a::Shared<F> where F: Send {
    fn old() -> impl Sized { "é" }
    pub fn reply(
        &self,
    ) {
        if a { todo!(
            "2A: a later term \
             wins"
        ) }
        // TODO 2B: update the progress,
        // and commit
        // TODO 2C: save
    }
}
#[derive(Debug)]
pub struct Sent {
    term: Term, // TODO 2B: add
}
fn free() { std::todo! { "2D: cut" } }
"#;

/// These items contain no tasks.
const DECOYS: [&str; 10] = [
    "fn a() { done(); } // todo!(\"2A: no\")",
    "/* todo!(\"2A: no\") /* */\n// TODO 2A: no\n*/",
    "// was: // TODO 2A: no",
    "/// todo!(\"2A: no\") // TODO 2A: no\nfn a() {}",
    "const A: &str = r#\"中 todo!(\"2A: no\")\n// TODO 2A: no\"#;",
    "#[cfg(any())]\nmod old { fn a() { todo!(\"2A: no\") }\n// TODO 2A: no\n}",
    "#[cfg(false)]\nfn a() { todo!(\"2A: no\") }",
    "fn a() { my_todo!(\"2A: no\"); todo(\"2A: no\") }",
    "fn a() { todo!() }",
    "const QUOTE: char = '\"';",
];

fn tasks(text: &str) -> Vec<Task> {
    tasks_in(Path::new("src/a.rs"), text, &tokens(text.as_bytes()))
}

fn described(text: &str) -> Vec<String> {
    tasks(text)
        .iter()
        .map(|it| format!("{} {}: {}", it.part, it.what, it.names.join(" ")))
        .collect()
}

#[test]
fn a_task_has_its_part_words_names_and_line() {
    let expected = [
        "2A choose: a.rs",
        "2A a later term wins: Shared::reply reply a.rs",
        "2B update the progress, and commit: Shared::reply reply a.rs",
        "2C save: Shared::reply reply a.rs",
        "2B add: Sent a.rs",
        "2D cut: free a.rs",
    ];
    assert_eq!(described(SOURCE), expected);
    assert_eq!(tasks(SOURCE).iter().map(|it| it.line).collect::<Vec<_>>(), [1, 7, 11, 13, 18, 20]);
}

#[test]
fn layout_and_text_that_is_not_code_change_no_task() {
    for seed in 0..200 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut pick = |all: &[&'static str]| all[random.random_range(0..all.len())];
        let items = [pick(&DECOYS), pick(&DECOYS), SOURCE, pick(&DECOYS)];
        let text = items.join("\n\n").replace("    ", pick(&["", "\t", "  "]));
        let text = text.replace('\n', pick(&["\n", "\r\n"]));
        assert_eq!(described(&text), described(SOURCE), "seed {seed}");
    }
}

#[test]
fn a_file_in_the_middle_of_an_edit_keeps_its_tasks() {
    let parts = |text: &str| tasks(text).into_iter().map(|task| task.part).collect::<Vec<_>>();
    for (at, _) in SOURCE.match_indices("{\n") {
        for typed in ["{", ")", "\"", "/*", "let x ="] {
            let text = format!("{}{typed}{}", &SOURCE[..at], &SOURCE[at..]);
            assert_eq!(parts(&text), parts(SOURCE), "{text}");
        }
    }
    assert_eq!(tasks("fn a() { done(); // todo!(\"2A: no\")"), []);
}
