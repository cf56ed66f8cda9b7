//! The list of the paper's scenarios, from which the learner chooses a film.

use crate::report::language::{language_of_user, say};
use crate::report::picture::captions;
use crate::report::terminal;
use crate::report::text::wrapped;
use crate::run::select::parts_of;
use course::{Course, Test};

/// Returns the films of this part, or else those of the last earlier part that has any.
pub(crate) fn of<'c>(course: &'c Course, part: &str) -> &'c [Test] {
    let parts: Vec<_> = parts_of(course).collect();
    let end = parts.iter().position(|it| it.name == part).map_or(0, |place| place + 1);
    let films = parts[..end].iter().rev().find_map(|part| course.examples(part));
    films.map_or(&[], |films| &films.tests)
}

/// Returns the list, with the question below it.
pub(crate) fn list(films: &[Test]) -> String {
    let mut text = String::new();
    for (film, number) in films.iter().zip(1..) {
        let comments = film.scenario.iter().flat_map(|it| captions::of(it, language_of_user()));
        let about: String = comments.take(1).collect();
        let lines = wrapped(&about, terminal::width().min(100), ["   ", "   "]);
        text += &format!("{number}  {}\n{}\n", film.name, lines.join("\n"));
    }
    text + &say!(
        "\nType a number and Enter to see your code in it, or only Enter to return.\n> ",
        "\n输入编号并回车，就能在那个场景里观看你的代码；只按回车则返回。\n> "
    )
}

pub(crate) fn choose<'f>(films: &'f [Test], word: &str) -> Option<&'f Test> {
    films.get(word.parse::<usize>().ok()?.checked_sub(1)?)
}
