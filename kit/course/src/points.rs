//! Reads the numbered lists on a part's page, such as its steps and its hints.

/// An item of a numbered list, with its lines joined.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Point {
    pub number: usize,
    /// The text, with its number.
    pub text: String,
    /// The bullet below it. For a step, this contains its hints.
    pub note: String,
}

impl Point {
    /// Splits a note such as `Hints 1 and 2. Look at kill.` into the reference and its own words.
    pub fn split_note(&self) -> (&str, &str) {
        match self.note.split_once(['.', '。']) {
            Some((list, own)) if list.starts_with("Hint") || list.starts_with("提示") => {
                (list, own)
            }
            _ => ("", &self.note),
        }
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
    for line in section(page, id) {
        // A learner may tick off a point, as in `- [x] 1.`
        let text = line.trim_start_matches(|it: char| !it.is_alphanumeric() || "xX".contains(it));
        let number = text.split_once(". ").and_then(|(number, _)| number.parse().ok());
        if let Some(number) = number.filter(|_| !line.starts_with([' ', '|', '#'])) {
            // In Markdown, all items may have the same number.
            let number = points.last().map_or(0, |last| last.number + 1).max(number);
            points.push(Point { number, text: text.to_owned(), note: String::new() });
        } else if let Some(point) = points.last_mut().filter(|_| line.starts_with(' ')) {
            let bullet = line.trim().strip_prefix("- ");
            let is_note = bullet.is_some() || !point.note.is_empty();
            let text = if is_note { &mut point.note } else { &mut point.text };
            *text = format!("{text} {}", bullet.unwrap_or(line.trim())).trim().to_owned();
        }
    }
    points
}

#[test]
fn a_point_has_its_lines_and_its_bullet() {
    let page = "1. no\n<!-- a -->\nText.\n1. one\n   more\n   - Hint\n     2.\n2. two\n## B\n3. no";
    let point =
        |number, text: &str, note: &str| Point { number, text: text.into(), note: note.into() };
    let expected = [point(1, "1. one more", "Hint 2."), point(2, "2. two", "")];
    assert_eq!(points(page, "a"), expected);
    assert_eq!(points(&page.replace("1. one", "- [x] 1. one"), "a"), expected);
    assert_eq!(points(&page.replace('\n', "\r\n"), "a"), expected);
}
