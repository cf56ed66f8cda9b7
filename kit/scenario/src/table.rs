//! Turns a table of steps into an enum. The table gives each step its fields, its text and the
//! feature that it needs, so that reading, printing and shrinking cannot disagree.

use crate::argument::{Argument, Words, match_phrase};
use std::iter::Peekable;
use std::str::SplitWhitespace;

macro_rules! steps {
    ($($(#[$doc:meta])* $name:ident { $($field:ident: $type:ty),* }
        $template:literal $($feature:ident)?;)*) => {
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Step {
            $($(#[$doc])* $name { $($field: $type),* }),*
        }

        impl std::fmt::Display for Step {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match self {
                    $(Self::$name { $($field),* } => {
                        write!(formatter, $template, $($field = $field),*)
                    })*
                }
            }
        }

        impl Step {
            /// The text of every step, with its fields in braces.
            pub const TEMPLATES: &[&str] = &[$($template),*];

            /// The result of reading the words as each step that may begin like them.
            pub(crate) fn readings(words: &[&str]) -> Vec<Result<Self, $crate::table::Mismatch>> {
                let mut readings = Vec::new();
                $(if $crate::table::may_begin($template, words) {
                    readings.push($crate::table::Reader::new($template, words).read(|_reader| {
                        Ok(Self::$name { $($field: _reader.argument()?),* })
                    }));
                })*
                readings
            }

            /// The feature without which a part cannot play the step.
            pub fn feature(&self) -> Option<$crate::Feature> {
                match self {
                    $(Self::$name { .. } => None$(.or(Some($crate::Feature::$feature)))?,)*
                }
            }

            /// Copies of the step in which one argument is simpler.
            pub(crate) fn simpler(&self) -> Vec<Self> {
                let mut steps = Vec::new();
                $($(if let Self::$name { $field, .. } = self {
                    for simpler in $crate::argument::Argument::simpler($field) {
                        steps.push(self.clone());
                        if let Some(Self::$name { $field, .. }) = steps.last_mut() {
                            *$field = simpler;
                        }
                    }
                })*)*
                steps
            }

            pub(crate) fn roles_mut(&mut self) -> Vec<&mut $crate::Role> {
                match self {
                    $(Self::$name { $($field),* } => std::iter::empty()
                        $(.chain($crate::argument::Argument::roles_mut($field)))*
                        .collect(),)*
                }
            }
        }
    };
}

pub(crate) use steps;

/// Where a line stops fitting a step's template.
#[derive(Debug)]
pub(crate) struct Mismatch {
    /// The number of words that fit.
    pub(crate) position: usize,
    pub(crate) expected: &'static str,
}

/// Rules most templates out by their first letters, because every command reads all scenario files.
pub(crate) fn may_begin(template: &str, words: Words<'_>) -> bool {
    match (template.as_bytes(), words.first().map(|word| word.as_bytes())) {
        ([b'{', ..], _) => true,
        ([a, b, ..], Some([c, d, ..])) => a.eq_ignore_ascii_case(c) && b.eq_ignore_ascii_case(d),
        _ => false,
    }
}

/// Reads the words of a line along a template.
pub(crate) struct Reader<'w> {
    template: Peekable<SplitWhitespace<'static>>,
    words: Words<'w>,
    position: usize,
}

impl<'w> Reader<'w> {
    pub(crate) fn new(template: &'static str, words: Words<'w>) -> Reader<'w> {
        Reader { template: template.split_whitespace().peekable(), words, position: 0 }
    }

    /// Reads the whole line. `fields` reads the arguments in order.
    pub(crate) fn read<S>(
        mut self,
        fields: impl FnOnce(&mut Self) -> Result<S, Mismatch>,
    ) -> Result<S, Mismatch> {
        let step = fields(&mut self)?;
        self.fixed_words()?;
        let is_complete = self.position == self.words.len();
        is_complete.then_some(step).ok_or(self.mismatch("the end of the line"))
    }

    pub(crate) fn argument<A: Argument>(&mut self) -> Result<A, Mismatch> {
        self.fixed_words()?;
        self.template.next();
        let (argument, length) = A::read(self.rest()).ok_or(self.mismatch(A::EXPECTED))?;
        self.position += length;
        Ok(argument)
    }

    /// Reads the words of the template up to its next argument.
    fn fixed_words(&mut self) -> Result<(), Mismatch> {
        while let Some(word) = self.template.next_if(|word| !word.starts_with('{')) {
            self.position += match_phrase(self.rest(), word).ok_or(self.mismatch(word))?;
        }
        Ok(())
    }

    fn rest(&self) -> Words<'w> {
        &self.words[self.position..]
    }

    fn mismatch(&self, expected: &'static str) -> Mismatch {
        Mismatch { position: self.position, expected }
    }
}
