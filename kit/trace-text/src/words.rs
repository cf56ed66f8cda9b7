//! The words of a line. Code that understands a word takes it, so the words that are left were not
//! understood.

use std::str::FromStr;

#[derive(Clone)]
pub(crate) struct Words<'t>(Vec<&'t str>);

impl<'t> Words<'t> {
    pub(crate) fn of(line: &'t str) -> Words<'t> {
        Words(line.split_whitespace().collect())
    }

    pub(crate) fn first(&self) -> &'t str {
        self.0.first().copied().unwrap_or_default()
    }

    pub(crate) fn next(&mut self) -> Result<&'t str, String> {
        if self.0.is_empty() { Err("missing word".to_owned()) } else { Ok(self.0.remove(0)) }
    }

    /// Takes this word, if it is there.
    pub(crate) fn take(&mut self, word: &str) -> bool {
        let place = self.0.iter().position(|it| *it == word);
        place.map(|place| self.0.remove(place)).is_some()
    }

    /// Takes the word after this one: `commit 7`.
    pub(crate) fn take_after(&mut self, word: &str) -> Option<&'t str> {
        let place = self.0.iter().position(|it| *it == word)?;
        self.0.remove(place);
        (place < self.0.len()).then(|| self.0.remove(place))
    }

    /// Takes the number after this letter: `t7`.
    pub(crate) fn take_prefixed_number(&mut self, letter: char) -> Option<u64> {
        let of = |it: &&str| it.strip_prefix(letter)?.parse().ok();
        let place = self.0.iter().position(|it| of(it).is_some())?;
        of(&self.0.remove(place))
    }

    /// Takes a list of numbers, such as `[3,3,4]` or `[3x2,4]`. A missing list is empty.
    pub(crate) fn list(&mut self) -> Result<Vec<u64>, String> {
        let Some(place) = self.0.iter().position(|it| it.starts_with('[')) else {
            return Ok(Vec::new());
        };
        let mut list = Vec::new();
        for item in self.0.remove(place).trim_matches(['[', ']']).split(',') {
            let (value, times) = item.split_once('x').unwrap_or((item, "1"));
            list.extend(vec![number::<u64>(value)?; number(times)?]);
        }
        Ok(list)
    }

    /// Splits the line before the first match of `words`, and returns the part from there on. The
    /// first word of the line never matches.
    pub(crate) fn split_before(&mut self, words: &[&str]) -> Words<'t> {
        let place = self.0.iter().skip(1).position(|it| words.contains(it));
        Words(self.0.split_off(place.map_or(self.0.len(), |place| place + 1)))
    }

    pub(crate) fn rest(self) -> impl Iterator<Item = &'t str> {
        self.0.into_iter()
    }

    /// Refuses the line if a word is left.
    pub(crate) fn end(&self) -> Result<(), String> {
        match self.0.first() {
            Some(word) => Err(format!("{word:?} is not understood here")),
            None => Ok(()),
        }
    }
}

pub(crate) fn number<N: FromStr>(word: &str) -> Result<N, String> {
    word.parse().map_err(|_| format!("{word:?} is not a number"))
}

/// Reads an entry: `7(t3)` has index 7 and term 3.
pub(crate) fn entry(word: &str) -> Result<(u64, u64), String> {
    let parts = word.strip_suffix(')').and_then(|word| word.split_once("(t"));
    let (index, term) = parts.ok_or_else(|| format!("{word:?} is not an entry such as 7(t3)"))?;
    Ok((number(index)?, number(term)?))
}
