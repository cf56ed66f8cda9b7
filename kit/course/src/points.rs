//! Reads the numbered lists on a part's page, such as its steps and its hints.

/// An item of a numbered list, with its lines joined.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Point {
    pub number: usize,
    /// The text, with its number.
    pub text: String,
    /// The bullets below it. For a step, these are its hints.
    pub bullets: Vec<String>,
}

impl Point {
    pub(crate) fn without_number(&self) -> &str {
        self.text.split_once(". ").map_or(&self.text, |(_, words)| words)
    }
}

/// Returns the lines after the id of a section, such as `<!-- hints -->`, up to the next section.
pub fn section<'p>(page: &'p str, id: &str) -> Vec<&'p str> {
    let mark = format!("<!-- {id} -->");
    let below = page.lines().skip_while(|line| *line != mark).skip(1);
    below.take_while(|line| !line.starts_with("## ")).collect()
}

pub fn points(page: &str, id: &str) -> Vec<Point> {
    let mut points: Vec<Point> = Vec::new();
    let is_fold = |line: &str| ["<details>", "</details>"].iter().any(|it| line.starts_with(it));
    for line in section(page, id).into_iter().filter(|line| !is_fold(line.trim())) {
        // A learner may tick off a point, as in `- [x] 1.`
        let text = line.trim_start_matches(|it: char| !it.is_alphanumeric() || "xX".contains(it));
        let number = text.split_once(". ").and_then(|(number, _)| number.parse().ok());
        if let Some(number) = number.filter(|_| !line.starts_with([' ', '|', '#'])) {
            // In Markdown, all items may have the same number.
            let number = points.last().map_or(0, |last| last.number + 1).max(number);
            points.push(Point { number, text: text.to_owned(), bullets: Vec::new() });
        } else if let Some(point) = points.last_mut().filter(|_| line.starts_with(' ')) {
            if let Some(bullet) = line.trim().strip_prefix("- ") {
                point.bullets.push(bullet.to_owned());
            } else {
                let text = point.bullets.last_mut().unwrap_or(&mut point.text);
                *text = format!("{text} {}", line.trim()).trim().to_owned();
            }
        }
    }
    points
}

#[test]
fn a_point_has_its_lines_and_its_bullet() {
    let page = "1. no\n<!-- a -->\nText.\n1. one\n   more\n   - Hint\n     2.\n2. two\n## B\n3. no";
    let point = |number, text: &str, bullets| Point { number, text: text.into(), bullets };
    let expected = [point(1, "1. one more", vec!["Hint 2.".into()]), point(2, "2. two", vec![])];
    assert_eq!(points(page, "a"), expected);
    assert_eq!(points(&page.replace("1. one", "- [x] 1. one"), "a"), expected);
    assert_eq!(points(&page.replace('\n', "\r\n"), "a"), expected);
}
