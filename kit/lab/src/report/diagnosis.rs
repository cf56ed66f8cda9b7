//! What the kit says about one failure, as a value. Every command builds one of these, and
//! [`Diagnosis::draw`] prints it like an error of the compiler. The picture shows the same value.

mod draw;
mod page;
mod source;
#[cfg(test)]
mod tests;

pub(crate) use draw::{command_line, draw_sections};
pub(crate) use source::SourceLine;

use serde::{Deserialize, Serialize};
use viewer::diagnosis::{Moment, Pause};

/// Each list begins with its most important item. A small screen shows only the first ones.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Diagnosis {
    /// A warning changes no verdict. Everything else is an error.
    pub is_warning: bool,
    /// The best-supported cause, or else what went wrong.
    pub headline: String,
    /// The moment that the headline describes.
    #[serde(default)]
    pub moment: Moment,
    /// The pause that the quotes describe, if it is one of this run.
    pub pause: Option<Pause>,
    /// What went wrong, if the headline is its cause.
    pub harm: Option<String>,
    pub quotes: Vec<Quote>,
    /// Whether it shows lines that have run on the way to the failure.
    #[serde(skip)]
    pub has_path: bool,
    /// Where the headline points to if no line is quoted, as `file:line:column`.
    pub origin: Option<String>,
    /// The events that decide the case.
    pub sections: Vec<Section>,
    /// The remarks of one group are shown together, or not at all.
    pub remarks: Vec<Vec<(Label, String)>>,
    /// The command that repeats the failure.
    pub again: Option<String>,
    /// The command that helps most.
    pub next: Option<String>,
}

/// A line of the learner's code.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Quote {
    pub line: SourceLine,
    pub reason: Reason,
    /// What happened at this line, in a few words. It may be empty.
    pub text: String,
    #[serde(default)]
    pub moment: Moment,
}

/// Why a line is quoted. The strongest reason comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Reason {
    /// The kit has observed that the failure needs this line.
    Cause,
    Guess,
    /// The line has run on the way to the failure, and may be correct.
    Seen,
    /// The failure showed here, but the line may be correct.
    Harm,
}

/// The labels of remarks, in the order in which their groups are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Label {
    Harm,
    Yours,
    Expected,
    Step,
    Note,
}

/// A sentence, and the rows that belong to it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Section {
    pub heading: String,
    pub moment: Option<Moment>,
    pub rows: Vec<Row>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Row {
    /// What stands to the left of the text, such as its time.
    pub margin: String,
    pub text: String,
    /// A small screen leaves out the rows with the highest ranks.
    pub rank: usize,
    /// A command or a path is never wrapped.
    pub is_to_copy: bool,
    pub moment: Option<Moment>,
}

impl Diagnosis {
    pub(crate) fn new(headline: impl Into<String>) -> Diagnosis {
        Diagnosis { headline: headline.into(), ..Diagnosis::default() }
    }

    /// Makes a cause the headline. The earlier headline becomes its harm.
    pub(crate) fn lead_with(&mut self, cause: String) {
        self.harm = Some(std::mem::replace(&mut self.headline, cause));
    }

    pub(crate) fn remark(&mut self, label: Label, text: impl Into<String>) {
        self.remarks.push(vec![(label, text.into())]);
    }

    /// Quotes the line at `file:line`, unless it is quoted already or is not the learner's.
    pub(crate) fn quote(&mut self, place: &str, reason: Reason, text: impl Into<String>) {
        self.quote_at(Moment::Failure, place, reason, text);
    }

    /// Quotes a line that ran before the failure.
    pub(crate) fn quote_at(
        &mut self,
        moment: Moment,
        place: &str,
        reason: Reason,
        text: impl Into<String>,
    ) {
        if let Some(line) = SourceLine::at(place) {
            self.add_quote(Quote { line, reason, text: text.into(), moment });
        }
    }

    pub(crate) fn quote_line(&mut self, line: SourceLine, reason: Reason, text: String) {
        self.add_quote(Quote { line, reason, text, moment: Moment::Failure });
    }

    fn add_quote(&mut self, quote: Quote) {
        if self.quotes.iter().all(|known| known.line != quote.line) {
            self.quotes.push(quote);
        }
    }

    /// Whether the kit has observed that the failure needs a quoted line.
    pub(crate) fn has_cause(&self) -> bool {
        self.quotes.iter().any(|quote| quote.reason == Reason::Cause)
    }

    /// Whether a quoted line is a cause, or at least a guess.
    pub(crate) fn has_suspect(&self) -> bool {
        self.quotes.iter().any(|quote| quote.reason <= Reason::Guess)
    }
}

impl Section {
    pub(crate) fn new(heading: impl Into<String>) -> Section {
        Section { heading: heading.into(), ..Section::default() }
    }

    /// Adds a row that matters less than the earlier ones.
    pub(crate) fn add(&mut self, margin: impl Into<String>, text: impl Into<String>) {
        let rank = self.rows.len();
        self.rows.push(Row { margin: margin.into(), text: text.into(), rank, ..Row::default() });
    }

    /// Adds a row for each line, with that line's indentation.
    pub(crate) fn with_lines<T: AsRef<str>>(
        mut self,
        lines: impl IntoIterator<Item = T>,
    ) -> Section {
        for line in lines {
            let line = line.as_ref();
            let text = line.trim_start();
            self.add(" ".repeat(line.len() - text.len()), text);
        }
        self
    }

    pub(crate) fn with_text_to_copy(mut self, text: String) -> Section {
        self.rows.push(Row { text, is_to_copy: true, ..Row::default() });
        self
    }
}
