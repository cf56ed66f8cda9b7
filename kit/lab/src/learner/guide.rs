//! Finds the passages of a part's page that `lab hint` prints. They are marked with ids in HTML
//! comments, which readers do not see and which are the same in every language.
//!
//! A heading is followed by the id of its section, such as `<!-- steps -->`.

use course::{Hint, Part, Point, StepRow, edition};
use explain::Language;

#[derive(Debug)]
pub(crate) struct Page {
    /// The path relative to the workspace: `docs/2a-leader-election.md`.
    pub path: String,
    /// The name of the page's part.
    pub part: String,
    text: String,
}

/// A row of a table.
#[derive(Debug)]
pub(crate) struct Row {
    pub cells: Vec<String>,
}

impl Page {
    /// Returns the English page of a part.
    pub(crate) fn of(part: &Part) -> Option<Page> {
        Page::in_folder("docs", part)
    }

    /// Returns the page of a part in a language, or in English if it is not translated.
    pub(crate) fn translated(part: &Part, language: Language) -> Option<Page> {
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
    pub(crate) fn introduction(&self, section: &str) -> Option<String> {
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
    pub(crate) fn row_of_test(&self, part: &Part, test: &str) -> Option<Row> {
        let rows = self.rows(if part.is_beyond() { "tests-beyond" } else { "tests" });
        rows.into_iter().find(|row| row.cells[0].contains(&format!("`{test}`")))
    }

    pub(crate) fn hints(&self) -> Vec<Hint> {
        Hint::all_on(&self.text)
    }

    /// Returns the hints that name a test of a step, and then the step's others. If no hint names
    /// the test, all are in the first list.
    pub(crate) fn hints_of_step(
        &self,
        step: &StepRow,
        test: Option<&str>,
    ) -> (Vec<Hint>, Vec<Hint>) {
        let is_about_test = |hint: &Hint| test.is_some_and(|test| hint.is_about(test));
        let mut hints = self.hints();
        hints.sort_by_key(|hint| hint.step != Some(step.number));
        let (first, mut others): (Vec<Hint>, Vec<Hint>) =
            hints.into_iter().partition(is_about_test);
        others.retain(|hint| hint.helps_with(step.number) || hint.is_among(&step.hints));
        if first.is_empty() { (others, Vec::new()) } else { (first, others) }
    }

    /// Returns the sections on the rule that a test of a step checks, or else those of the step.
    pub(crate) fn sections_for(&self, step: &StepRow, test: Option<&str>) -> Vec<String> {
        let (mut hints, _) = self.hints_of_step(step, test);
        hints.retain(|hint| test.is_some_and(|test| hint.is_about(test)));
        let sections = self.sections_of_hints(&hints);
        if sections.is_empty() { self.sections_of_step(step) } else { sections }
    }

    /// Returns the sections that hints link to. If they have no links, those of their steps count.
    pub(crate) fn sections_of_hints(&self, hints: &[Hint]) -> Vec<String> {
        let own = self.sections_in(&String::from_iter(hints.iter().map(|it| it.text.as_str())));
        if !own.is_empty() {
            return own;
        }
        let steps = hints.iter().filter_map(|hint| self.step(hint.step?));
        self.sections_in(&String::from_iter(steps.map(|step| step.text)))
    }

    /// Returns the sections that a step links to, such as `docs/raft.md#snapshots`.
    pub(crate) fn sections_of_step(&self, step: &StepRow) -> Vec<String> {
        self.sections_in(&self.step(step.number).unwrap_or_default().text)
    }

    fn sections_in(&self, words: &str) -> Vec<String> {
        let folder = if self.path.contains("/zh/") { "docs/zh" } else { "docs" };
        let links = words.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        let mut sections = Vec::new();
        for link in links {
            let section = match link.strip_prefix("../") {
                _ if link.contains("://") => link.to_owned(),
                _ if link.starts_with('#') => format!("{}{link}", self.path),
                Some(above) if folder == "docs" => above.to_owned(),
                Some(above) => format!("docs/{above}"),
                None => format!("{folder}/{link}"),
            };
            if !sections.contains(&section) {
                sections.push(section);
            }
        }
        sections
    }

    fn step(&self, number: usize) -> Option<Point> {
        course::points(&self.text, "steps").into_iter().find(|point| point.number == number)
    }
}

/// Returns the words of a step, with its number. If the page lacks them, its places stand in.
pub(crate) fn words_of_step(page: Option<&Page>, step: &StepRow) -> String {
    match page.and_then(|page| page.step(step.number)) {
        Some(point) => strip_markdown(&point.text),
        None => {
            let names = [&step.tasks[..], &step.tests].concat().join(", ");
            format!("{}. {names}. The guide has no words for this step.", step.number)
        }
    }
}

/// Returns the first sentence of a step, without its number.
pub(crate) fn title_of_step(page: Option<&Page>, step: &StepRow) -> String {
    let words = words_of_step(page, step);
    let title = words.split(". ").nth(1).and_then(|text| text.split('。').next());
    title.unwrap_or_default().trim_end_matches('.').to_owned()
}

/// Removes the Markdown markup from text. Only the text of a link remains.
pub(crate) fn strip_markdown(text: &str) -> String {
    let text = without_comments(text).trim().replace("**", "");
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

fn without_comments(text: &str) -> String {
    let mut pieces = text.split("<!--");
    let first = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(first, |kept, piece| kept + piece.split_once("-->").map_or(piece, |it| it.1))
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
            let hints = page.hints();
            let own = catalogue.mistakes().filter(|(_, mistake)| mistake.part == page.part);
            for (id, mistake) in own {
                let exists = |number| hints.iter().any(|hint| hint.numbers.contains(number));
                assert!(mistake.hints.iter().all(exists), "{}: {id}", page.path);
            }
            Vec::from_iter(hints.into_iter().map(|hint| (hint.step, hint.numbers, hint.tests)))
        });
        assert_eq!(english, chinese, "{}", part.name);
    }
}

#[test]
fn each_step_names_a_section_and_each_hint_stands_alone() {
    let back_references = ["the same", "all of these", "that test", "likewise", "同上", "以上"];
    let refers_back = |text: &String| {
        let text = text.trim_start_matches(|sign: char| !sign.is_alphabetic()).to_lowercase();
        back_references.iter().any(|words| text.starts_with(words))
    };
    for part in course::Course::load().parts.iter().filter(|part| !part.is_beyond()) {
        for language in [Language::English, Language::Chinese] {
            let page = Page::translated(part, language).expect("the guide has a page");
            for step in part.steps() {
                assert!(!page.sections_of_step(&step).is_empty(), "{}: {step:?}", page.path);
            }
            let rows = ["tests", "tests-beyond"].into_iter().flat_map(|id| page.rows(id));
            let mut hints: Vec<String> = rows.flat_map(|row| row.cells).collect();
            hints.extend(page.hints().into_iter().map(|hint| hint.text));
            hints.retain(refers_back);
            assert!(hints.is_empty(), "{}: {hints:?}", page.path);
        }
    }
}

#[test]
fn marks_of_markdown_are_left_out() {
    assert_eq!(
        strip_markdown(" **See** [the paper](https://a.b) (5.2), `log[i]`"),
        "See the paper (5.2), `log[i]`"
    );
    assert_eq!(strip_markdown("[one](a) and [two](b)"), "one and two");
    assert_eq!(strip_markdown("a <!-- guided -->b<!-- /guided --> <!-- hint 1 -->"), "a b");
}

#[test]
fn a_test_chooses_its_hints_and_their_reading() {
    let text = "<!-- steps -->\n1. [A](a.md)\n   - One <!-- hint 5: step_2_early -->\n\
                2. [B](b.md)\n   - Two\n   - [Three](c.md) <!-- hint: step_2_own -->\n3. C\n";
    let page = Page { path: "docs/2a.md".into(), part: "2A".into(), text: text.into() };
    let texts = |hints: Vec<Hint>| Vec::from_iter(hints.iter().map(|it| strip_markdown(&it.text)));
    let step = StepRow { number: 2, ..StepRow::default() };
    for (test, expected, section) in [
        (Some("step_2_own"), ["Three", "Two One"], "docs/c.md"),
        (Some("step_2_early"), ["One", "Two Three"], "docs/a.md"),
        (Some("step_2_of_the_learner"), ["Two Three One", ""], "docs/b.md"),
        (None, ["Two Three One", ""], "docs/b.md"),
    ] {
        let (first, later) = page.hints_of_step(&step, test);
        assert_eq!([first, later].map(|hints| texts(hints).join(" ")), expected);
        assert_eq!(page.sections_for(&step, test), [section]);
    }
    let of_older_table = StepRow { number: 3, hints: vec![5], ..StepRow::default() };
    assert_eq!(texts(page.hints_of_step(&of_older_table, None).0), ["One"]);
}

#[test]
fn a_page_supplies_only_the_words_of_a_step() {
    let part = course::edition().course.first_part();
    let titles = |old, new| {
        let mut page = Page::of(part).expect("2A has a page");
        page.text = page.text.replace(old, new);
        [0, 1].map(|at| title_of_step(Some(&page), &part.steps()[at]))
    };
    assert_eq!(titles("\n1. ", "\n- [x] 1. "), ["The deadline", "The ticker"]);
    assert_eq!(
        titles("\n1. ", "\nDone: "),
        ["timing.rs, State::reset_election_timer", "The ticker"]
    );
}
