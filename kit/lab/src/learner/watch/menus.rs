//! The two lists from which the learner chooses by typing a word: the parts, and the films.

use super::parts::{self, Choice};
use super::program::Purpose;
use super::screen::{self, Screen};
use super::{Watch, films};
use crate::report::language::say;
use course::Result;
use std::slice::from_ref;

impl Watch<'_> {
    /// Shows the list of parts until the learner chooses one, or returns.
    pub(super) fn choose_part(&mut self, screen: &Screen) -> Result<()> {
        self.stop()?;
        let mut message = String::new();
        loop {
            screen::replace(&(message + &parts::list(self.course, &self.part())))?;
            let word = screen.read_word()?;
            if word.is_empty() {
                return Ok(());
            }
            message = match parts::choose(self.course, &word) {
                Ok(Choice::Part(part)) => {
                    let is_open = parts::go_to(self.course, part)?;
                    self.words = if is_open { Vec::new() } else { vec![part.name.clone()] };
                    return Ok(());
                }
                Ok(Choice::Taken(report)) => report + "\n",
                Err(error) => format!("error: {}\n\n", error.message),
            };
        }
    }

    pub(super) fn choose_film(&mut self, screen: &Screen) -> Result<()> {
        let part = self.part();
        let films = films::of(self.course, &part);
        if films.is_empty() {
            let notice =
                say!("\n{part} has no scenarios to play.\n", "\n{part} 没有可播放的场景。\n");
            self.shows_build_note = false;
            let keys = if self.running.is_none() { self.keys() } else { String::new() };
            return Ok(screen::add(&(notice + &keys))?);
        }
        self.stop()?;
        screen::replace(&films::list(films))?;
        match films::choose(films, &screen.read_word()?) {
            Some(film) => self.start(Purpose::Show, &["picture", "--open"], from_ref(&film.name)),
            None => self.check(),
        }
    }
}
