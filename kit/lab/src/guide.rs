//! Finds the passages of a part's page that `lab hint` prints. They are marked with ids in HTML
//! comments, which readers do not see and which are the same in every language.
//!
//! A heading is followed by the id of its section, such as `<!-- hints -->`.

use course::{Part, edition};
use explain::Language;
use std::env;

/// Returns the language of the user's locale.
pub fn language_of_user() -> Language {
    let mut locales = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().flat_map(env::var);
    match locales.find(|locale| !locale.is_empty()) {
        Some(locale) if locale.starts_with("zh") => Language::Chinese,
        None if labos::terminal::is_chinese_by_default() => Language::Chinese,
        _ => Language::English,
    }
}

#[derive(Debug)]
pub struct Page {
    /// The path relative to the workspace: `docs/2a-leader-election.md`.
    pub path: String,
    /// The name of the page's part.
    pub part: String,
    text: String,
}

/// A row of a table.
#[derive(Debug)]
pub struct Row {
    pub cells: Vec<String>,
}

impl Page {
    /// Returns the English page of a part.
    pub fn of(part: &Part) -> Option<Page> {
        Page::in_folder("docs", part)
    }

    /// Returns the page of a part in a language, or in English if it is not translated.
    pub fn translated(part: &Part, language: Language) -> Option<Page> {
        let chinese = (language == Language::Chinese).then(|| Page::in_folder("docs/zh", part));
        chinese.flatten().or_else(|| Page::of(part))
    }

    /// A part beyond the course shares the page of the part that it extends.
    fn in_folder(folder: &str, part: &Part) -> Option<Page> {
        let path = edition().page_of(part, folder)?;
        let text = edition().read_page(&path).inspect_err(|why| eprintln!("NOTICE: {why}")).ok()?;
        let text = course::advised(&text);
        Some(Page { path: path.display().to_string(), part: part.in_course().to_owned(), text })
    }

    /// Returns the paragraph above the numbered points of a section.
    pub fn introduction(&self, section: &str) -> Option<String> {
        let mut lines = course::section(&self.text, section);
        lines.truncate(lines.iter().position(|line| line.starts_with("1. "))?);
        Some(strip_markdown(&lines.join(" "))).filter(|text| !text.is_empty())
    }

    /// Returns the rows of the tables in a section, without the header rows.
    fn rows(&self, section: &str) -> Vec<Row> {
        let mut rows = Vec::new();
        for line in course::section(&self.text, section).iter().filter(|line| line.starts_with('|'))
        {
            if line.starts_with("|--") || line.starts_with("|:-") {
                // The row before this line was the header.
                rows.pop();
                continue;
            }
            // A bar inside code is escaped with a backslash.
            let cells = line.trim_matches('|').replace("\\|", "\0");
            let cells = cells.split('|').map(|cell| strip_markdown(&cell.replace('\0', "|")));
            rows.push(Row { cells: cells.collect() });
        }
        rows
    }

    /// Returns the row that explains a test.
    pub fn row_of_test(&self, part: &Part, test: &str) -> Option<Row> {
        let rows = self.rows(if part.is_beyond() { "tests-beyond" } else { "tests" });
        rows.into_iter().find(|row| row.cells[0].contains(&format!("`{test}`")))
    }

    /// Returns the numbered points of a section, each as one line.
    pub fn points(&self, section: &str) -> Vec<String> {
        let points = course::points(&self.text, section);
        points.iter().map(|point| strip_markdown(&point.text)).collect()
    }

    /// Returns the numbers of the page's hints that belong to a step, and the step's own hint. The
    /// bullet below the step has both, as in `Hints 1 and 2. Look at kill.`
    pub fn hints_of_step(&self, number: usize) -> (Vec<usize>, String) {
        let step = course::points(&self.text, "steps").into_iter().nth(number - 1);
        let note = strip_markdown(&step.unwrap_or_default().note);
        match note.split_once(['.', '。']) {
            Some((list, own)) if list.starts_with("Hint") || list.starts_with("提示") => {
                let numbers = list.split(|it: char| !it.is_ascii_digit()).flat_map(str::parse);
                (numbers.collect(), own.trim().to_owned())
            }
            _ => (Vec::new(), note),
        }
    }
}

/// Removes the Markdown markup from text. Only the text of a link remains.
pub fn strip_markdown(text: &str) -> String {
    let text = text.trim().replace("**", "");
    let mut plain = String::new();
    let mut rest = text.as_str();
    while let Some((before, link)) = rest.split_once('[') {
        plain += before;
        match link.split_once("](").and_then(|(words, url)| Some((words, url.split_once(')')?.1))) {
            Some((words, after)) => {
                plain += words;
                rest = after;
            }
            None => {
                plain.push('[');
                rest = link;
            }
        }
    }
    plain + rest
}

#[test]
fn each_page_has_the_hints_that_mistakes_name_in_both_languages() {
    let course = course::Course::load();
    let catalogue = explain::catalogue::Catalogue::get();
    for part in course.parts.iter().filter(|part| !part.is_hunt()) {
        let [english, chinese] = [Language::English, Language::Chinese].map(|language| {
            let page = Page::translated(part, language).expect("the guide has a page");
            for test in &part.tests {
                let cells = page.row_of_test(part, &test.name).map_or(0, |row| row.cells.len());
                assert!(cells >= 3, "{} does not explain {}", page.path, test.name);
            }
            let hints = page.points("hints").len();
            assert!(!page.points("steps").is_empty() && hints >= 3, "{}", page.path);
            let own = catalogue.mistakes().filter(|(_, mistake)| mistake.part == page.part);
            for (id, mistake) in own {
                assert!(mistake.hints.iter().all(|number| (1..=hints).contains(number)), "{id}");
            }
            let mut of_steps = Vec::new();
            for step in 1..=page.points("steps").len() {
                let (numbers, own) = page.hints_of_step(step);
                assert!(!numbers.is_empty() || !own.is_empty(), "{}, step {step}", page.path);
                assert!(numbers.iter().all(|number| (1..=hints).contains(number)), "{}", page.path);
                of_steps.push(numbers);
            }
            (hints, of_steps)
        });
        assert_eq!(english, chinese, "{}", part.name);
    }
}

#[test]
fn marks_of_markdown_are_left_out() {
    assert_eq!(
        strip_markdown(" **See** [the paper](https://a.b) (5.2), `log[i]`"),
        "See the paper (5.2), `log[i]`"
    );
    assert_eq!(strip_markdown("[one](a) and [two](b)"), "one and two");
}
