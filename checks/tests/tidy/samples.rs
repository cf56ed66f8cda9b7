//! Each sample of the runner's output in a page is an excerpt of a stored report
//! ([`checks::reports`]).

use checks::reports::{self, REWRITE, StoredReport};
use checks::tree::{Source, assert_tidy, sources};

/// The starts of lines that only the runner prints.
const OUTPUT: [&str; 9] = [
    "FAIL  ",
    "PASS  ",
    "PANIC  ",
    "HANG  ",
    "TIMEOUT  ",
    "  ... Passed --",
    "error: ",
    "warning: ",
    "again  ",
];

#[test]
fn samples_come_from_stored_reports() {
    let stored = reports::read_all().expect("the stored reports can be read");
    let sources = sources();
    // The check `loop` compares the screens of "Start here" with the watch.
    let pages =
        sources.iter().filter(|page| page.is("md") && !page.path.ends_with("start-here.md"));
    assert_tidy(pages.flat_map(|page| false_samples(page, &stored)).collect());
}

fn false_samples(page: &Source, stored: &[StoredReport]) -> Vec<String> {
    let lines: Vec<&str> = page.text.lines().collect();
    let mut findings = Vec::new();
    for (fence, code) in page.code_blocks() {
        let is_output = code.iter().any(|line| OUTPUT.iter().any(|start| line.starts_with(start)));
        let above = lines[..fence - 1].iter().rfind(|line| !reports::begins_hidden_passage(line));
        let is_marked = above.is_some_and(|line| reports::is_marker(line));
        if is_output && !is_marked {
            let what = "this sample names no stored report: see checks/src/reports.rs";
            findings.push(page.finding(fence, what));
        }
    }
    match reports::with_samples(page, stored) {
        Ok(text) if text == page.text => {}
        Ok(text) => {
            let same = text.lines().zip(&lines).take_while(|(new, old)| new == *old).count();
            let what = format!("this sample differs from its stored report: run `{REWRITE}`");
            findings.push(page.finding(same + 1, what));
        }
        Err(finding) => findings.push(finding.message),
    }
    findings
}

#[test]
fn a_sample_that_was_typed_or_edited_is_found() {
    let text = "Command: make sim\nScreen: 80x24\n\nerror: lost\n";
    let stored = [StoredReport::parse("lost", text).expect("a stored report")];
    let found = |text: &str| false_samples(&Source::new("docs/a.md", text), &stored);
    assert_tidy(found("<!-- report lost: error -->\n```text\nerror: lost\n```\n"));
    let hidden = "<!-- only 2026\n```text\nerror: lost\n```\n-->\n";
    assert_tidy(found(&format!("<!-- report lost: error -->\n{hidden}")));
    for (page, line) in [
        (hidden, 2),
        ("Text.\n```text\nerror: lost\n```\n", 2),
        ("<!-- report lost: error -->\n```text\nerror: found\n```\n", 3),
        ("<!-- report other: error -->\n```text\nerror: lost\n```\n", 1),
    ] {
        let found = found(page);
        assert!(
            found.len() == 1 && found[0].starts_with(&format!("docs/a.md:{line}: ")),
            "{found:?}"
        );
    }
}
