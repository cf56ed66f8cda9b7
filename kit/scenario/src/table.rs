//! Turns a table of steps into an enum. The table gives each step its fields, its text and the
//! feature that it needs, so that reading, printing and shrinking cannot disagree.

use crate::argument::{Argument, Words, match_phrase};
use std::iter::Peekable;
use std::str::SplitWhitespace;

/// With `around Other`, the enum has a variant of that name for the steps of another table.
macro_rules! steps {
    ($(#[$attribute:meta])* enum $enum:ident $(around $inner:ident)?;
        $($(#[$doc:meta])* $name:ident { $($field:ident: $type:ty),* }
        $template:literal $($feature:ident)?;)*) => {
        $(#[$attribute])*
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum $enum {
            $($inner($inner),)?
            $($(#[$doc])* $name { $($field: $type),* }),*
        }

        impl std::fmt::Display for $enum {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match self {
                    $(Self::$inner(step) => step.fmt(formatter),)?
                    $(Self::$name { $($field),* } => {
                        write!(formatter, $template, $($field = $field),*)
                    })*
                }
            }
        }

        impl $enum {
            /// The text of every step that this type adds, with its fields in braces.
            pub const TEMPLATES: &[&str] = &[$($template),*];

            /// The result of reading the words as each of the steps.
            pub(crate) fn readings(words: &[&str]) -> Vec<Result<Self, $crate::table::Mismatch>> {
                let own = [$($crate::table::Reader::new($template, words).read(|_reader| {
                    Ok(Self::$name { $($field: _reader.argument()?),* })
                })),*];
                own.into_iter()
                    $(.chain($inner::readings(words).into_iter().map(|it| it.map(Self::$inner))))?
                    .collect()
            }

            /// The feature without which a part cannot play the step.
            pub fn feature(&self) -> Option<$crate::Feature> {
                match self {
                    $(Self::$inner(step) => step.feature(),)?
                    $(Self::$name { .. } => None$(.or(Some($crate::Feature::$feature)))?,)*
                }
            }

            /// Copies of the step in which one argument is simpler.
            pub(crate) fn simpler(&self) -> Vec<Self> {
                let mut steps = Vec::new();
                $(if let Self::$inner(step) = self {
                    steps.extend(step.simpler().into_iter().map(Self::$inner));
                })?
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
                    $(Self::$inner(step) => step.roles_mut(),)?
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
