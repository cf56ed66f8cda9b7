//! Reads the hints on a part's page. A hint is a bullet below a step, or a point of the section
//! `hints`, as in a bare workspace. It may end with a comment such as `<!-- hint 3: step_6_a -->`.

use crate::points;
use crate::stored::split_hint_numbers;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Hint {
    /// The Markdown, as one line and without the comment.
    pub text: String,
    /// The step under which it stands.
    pub step: Option<usize>,
    /// Whether the text is that of the step itself, which states the rule.
    pub is_step_text: bool,
    /// The labels by which the catalogue's mistakes cite it.
    pub numbers: Vec<usize>,
    /// The tests that it is about. A word such as `step_9` names only a step.
    pub tests: Vec<String>,
}

impl Hint {
    /// Returns the hints in the order of the page.
    pub fn all_on(page: &str) -> Vec<Hint> {
        let mut listed = Vec::new();
        for point in points(page, "hints") {
            let mut hint = Hint::read(point.without_number(), None);
            if hint.numbers.is_empty() {
                hint.numbers.push(point.number);
            }
            listed.push(hint);
        }
        let mut hints = Vec::new();
        for step in points(page, "steps") {
            let own = Hint::read(step.without_number(), Some(step.number));
            if !own.numbers.is_empty() || !own.tests.is_empty() {
                hints.push(Hint { is_step_text: true, ..own });
            }
            for bullet in &step.bullets {
                let (numbers, text) = split_hint_numbers(bullet);
                for hint in listed.iter_mut().filter(|hint| hint.is_among(&numbers)) {
                    hint.tests.push(format!("step_{}", step.number));
                }
                hints.push(Hint::read(text, Some(step.number)));
            }
        }
        hints.extend(listed);
        hints.retain(|hint| !hint.text.is_empty());
        hints
    }

    fn read(text: &str, step: Option<usize>) -> Hint {
        let mut pieces = text.split("<!-- hint");
        let mut text = pieces.next().unwrap_or_default().to_owned();
        let mut hint = Hint { step, ..Hint::default() };
        for (comment, after) in pieces.filter_map(|piece| piece.split_once("-->")) {
            for word in comment.replace(':', " ").split_whitespace() {
                match word.parse() {
                    Ok(number) => hint.numbers.push(number),
                    Err(_) => hint.tests.push(word.to_owned()),
                }
            }
            text += after;
        }
        Hint { text: text.trim().to_owned(), ..hint }
    }

    pub fn is_among(&self, numbers: &[usize]) -> bool {
        self.numbers.iter().any(|number| numbers.contains(number))
    }

    /// The name of a unit test may begin with its modules.
    pub fn is_about(&self, test: &str) -> bool {
        let function = test.rsplit("::").next().unwrap_or(test);
        self.tests.iter().any(|name| name == function)
    }

    /// Whether it stands under this step, or names the step or one of its unit tests.
    pub fn helps_with(&self, step: usize) -> bool {
        let step_of = |name: &str| name.strip_prefix("step_")?.split('_').next()?.parse().ok();
        self.step == Some(step) || self.tests.iter().any(|name| step_of(name) == Some(step))
    }
}

#[cfg(test)]
mod tests {
    use super::Hint;

    const PAGE: &str = "<!-- steps -->
1. Vote.
   <!-- hint 7 -->

   <details><summary>Hints</summary>

   - Only
     once.
     <!-- hint 3 4: step_1_once
     step_12_again step_3 -->
   - Hints are free.

   </details>

2. Count.
";

    fn texts(page: &str, is_meant: impl Fn(&Hint) -> bool) -> Vec<String> {
        Hint::all_on(page).into_iter().filter(is_meant).map(|hint| hint.text).collect()
    }

    #[test]
    fn a_comment_connects_a_hint_with_tests_steps_and_mistakes() {
        assert_eq!(texts(PAGE, |it| it.helps_with(1)), ["Vote.", "Only once.", "Hints are free."]);
        assert_eq!(texts(PAGE, |it| it.is_about("steps::part_2a::step_1_once")), ["Only once."]);
        assert_eq!(texts(PAGE, |it| it.helps_with(3) && it.helps_with(12)), ["Only once."]);
        assert_eq!(texts(PAGE, |it| it.is_among(&[4, 7])), ["Vote.", "Only once."]);
        assert!(texts(PAGE, |it| it.helps_with(2) || it.is_about("step_1_on")).is_empty());
        assert_eq!(Hint::all_on(&PAGE.replace('\n', "\r\n")), Hint::all_on(PAGE));
    }

    #[test]
    fn the_steps_of_an_older_page_refer_to_numbered_hints() {
        let page = "<!-- steps -->\n1. A.\n   - Hints 1 and 3. Own.\n2. B.\n   - 提示 2。\n\
                    ## Hints\n<!-- hints -->\n1. One.\n2. Two.\n3. Three.\n";
        assert_eq!(texts(page, |it| it.helps_with(1)), ["Own.", "One.", "Three."]);
        assert_eq!(texts(page, |it| it.helps_with(2)), ["Two."]);
        assert_eq!(texts(page, |it| it.is_among(&[3])), ["Three."]);
    }
}
