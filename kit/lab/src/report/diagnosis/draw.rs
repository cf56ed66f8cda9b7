//! Draws a diagnosis in the compiler's form, with as much of it as fits on the screen.

use super::{Diagnosis, Label, Quote, Reason, Row, Section, source};
use crate::report::color::Colors;
use crate::report::language::say;
use crate::report::screen::Screen;
use crate::report::text::{padded, printable_up_to, wrapped};
use annotate_snippets::{
    Annotation, AnnotationKind, Element, Group, Level, Origin, Renderer, Snippet,
};
use course::sorted;
use textwrap::core::display_width;

/// A longer text is truncated. Only the values of a solution make one that long.
const MAX_CHARACTERS: usize = 900;

/// Every screen has the harm, so it gets only about two rows.
const MAX_HARM_CHARACTERS: usize = 170;

/// The terminal wraps a long line of code, because its end may be the faulty part. A line that is
/// wider than this was not written by hand, and is cut.
const MAX_CODE_WIDTH: usize = 200;

/// The name of a function and the text of a quote fit beside its line up to this width.
const MAX_LABEL: usize = 46;

/// The lines between two causes are shown too, if there are at most this many.
const MAX_LINES_BETWEEN: usize = 3;

/// How many items of each list of a diagnosis are drawn. A section's heading counts as a row.
#[derive(Clone, Copy, Default)]
struct Shown {
    remarks: usize,
    quotes: usize,
    rows: usize,
}

impl Diagnosis {
    /// Returns the text. Even a screen that is too small gets the headline, the harm, the first
    /// quote and the commands.
    pub(crate) fn draw(&self, colors: Colors, screen: Screen) -> String {
        let fits = |text: &str| screen.rows(text) <= screen.height;
        let compact = |shown| without_rows_of("|", &self.text(shown, colors, screen));
        // A race or a deadlock makes no sense with only one of its two lines.
        let quotes = if self.has_cause() || self.has_path { 2 } else { 1 };
        let mut shown = Shown { quotes, ..Shown::default() };
        // The lists take turns, so that a long one cannot push out the others.
        let remark = |shown: Shown| Shown { remarks: shown.remarks + 1, ..shown };
        let quote = |shown: Shown| Shown { quotes: shown.quotes + 1, ..shown };
        let row = |shown: Shown| Shown { rows: shown.rows + 1, ..shown };
        let rows = self.row_count();
        let all = Shown { remarks: self.remarks.len(), quotes: self.quotes.len(), rows };
        // The last row may need less room than the note on its absence.
        if fits(&compact(all)) {
            shown = all;
        }
        for _ in 0..rows.max(self.remarks.len()).max(self.quotes.len()) {
            for grow in [remark, quote, row, row] {
                if fits(&compact(grow(shown))) {
                    shown = grow(shown);
                }
            }
        }
        let spacious = self.text(shown, colors, screen);
        if fits(&spacious) && !self.quotes.is_empty() { spacious } else { compact(shown) }
    }

    fn row_count(&self) -> usize {
        self.sections.iter().map(|section| 1 + section.rows.len()).sum()
    }

    fn note_on_cut(&self, shown: Shown) -> Option<String> {
        let is_whole = shown.remarks >= self.remarks.len()
            && shown.quotes >= self.quotes.len()
            && shown.rows >= self.row_count();
        (!is_whole && self.again.is_some()).then(|| {
            say!(
                "not all rows fit here; `again` prints the whole report",
                "这里放不下所有的行；`again` 会打印完整的报告"
            )
        })
    }

    fn text(&self, shown: Shown, colors: Colors, screen: Screen) -> String {
        let width = screen.width;
        let level = if self.is_warning { Level::WARNING } else { Level::ERROR };
        let headline = headline(&self.headline, self.is_warning, screen);
        let mut group = Group::with_title(level.primary_title(headline));
        let quotes = &self.quotes[..shown.quotes.min(self.quotes.len())];
        group = group.elements(snippets(quotes));
        let origin = self.origin.as_deref().filter(|_| quotes.is_empty());
        group = group.elements(origin.map(Origin::path));

        // The column of line numbers is as wide as the largest one, and " = " follows it.
        let last = quotes.iter().map(|quote| *quote.line.statement.end()).max().unwrap_or(0);
        let room = width.saturating_sub(last.to_string().len() + " = ".len());
        let mut rows_left = shown.rows;
        for section in &self.sections {
            let Some(count) = rows_left.checked_sub(1) else { break };
            rows_left = count.saturating_sub(section.rows.len());
            let text = section.lines(count, "", room).join("\n");
            group = group.element(Level::NOTE.no_name().message(text));
        }
        let mut remarks = Vec::from_iter(self.remarks.iter().take(shown.remarks));
        sorted::sort_by_key(&mut remarks, |group| group.first().map(|(label, _)| *label));
        let harm = self.harm.as_ref().map(|text| printable_up_to(text, MAX_HARM_CHARACTERS));
        let harm = harm.map(|text| (Label::Harm, text.into_owned()));
        let cut = self.note_on_cut(shown).map(|text| (Label::Note, text));
        for (label, text) in harm.iter().chain(remarks.into_iter().flatten()).chain(&cut) {
            let room = room.saturating_sub(label.word().len() + ": ".len());
            let text = wrapped(&printable(text), room, ["", ""]).join("\n");
            group = group.element(Level::NOTE.with_name(label.word()).message(text));
        }

        let renderer = if colors.is_enabled() { Renderer::styled() } else { Renderer::plain() };
        let text = renderer.term_width(MAX_CODE_WIDTH).render(&[group]) + "\n";
        // A snippet without a path would follow its location with an empty one.
        let mut text = without_rows_of(":::", &text);
        for (label, command) in [("again", &self.again), ("next", &self.next)] {
            text.extend(command.iter().map(|command| command_line(label, command)));
        }
        text
    }
}

/// Returns a row with a command, as it ends a diagnosis.
pub(crate) fn command_line(label: &str, command: &str) -> String {
    format!("{label:<7}{}\n", printable(command))
}

/// Draws sections that stand outside a diagnosis, each as a note.
pub(crate) fn draw_sections(sections: &[Section], width: usize) -> String {
    let lines = sections.iter().flat_map(|section| section.lines(usize::MAX, "note: ", width));
    lines.map(|line| line + "\n").collect()
}

/// Editors expect the location on the line after the headline, so the headline is one line. In a
/// terminal, spaces fill each row, so that the terminal wraps it between words.
fn headline(text: &str, is_warning: bool, screen: Screen) -> String {
    let text = printable(text);
    let Some(wraps_at) = screen.wraps_at else { return text };
    let indent = " ".repeat(if is_warning { "warning: ".len() } else { "error: ".len() });
    let rows = wrapped(&text, screen.width, [&indent, &indent]);
    let filled = |row: &String| padded(row, display_width(row).next_multiple_of(wraps_at));
    rows.iter().map(filled).collect::<String>().trim().to_owned()
}

/// Returns the location and the lines of each file. The first quote locates the whole diagnosis.
fn snippets(quotes: &[Quote]) -> Vec<Element<'_>> {
    let mut elements = Vec::new();
    for (position, Quote { line, .. }) in quotes.iter().enumerate() {
        let is_in_file = |quote: &&Quote| quote.line.file == line.file;
        if quotes[..position].iter().any(|quote| is_in_file(&quote)) {
            continue;
        }
        let own = Vec::from_iter(quotes.iter().filter(is_in_file));
        let numbers = Vec::from_iter(own.iter().flat_map(|it| lines_to_show(it, &quotes[0])));
        let Some(text) = source::unindented(&line.file, &numbers) else { continue };
        let mut annotations = Vec::new();
        for number in numbers {
            let Some(word) = source::first_word(&text, number) else { continue };
            annotations.push(AnnotationKind::Visible.span(word));
        }
        for quote in own {
            let Some(word) = source::first_word(&text, quote.line.number) else { continue };
            let is_first = quote.line == quotes[0].line;
            let kind = if is_first { AnnotationKind::Primary } else { AnnotationKind::Context };
            annotations.push(kind.span(word).label(label_of(quote, quotes)));
        }
        elements.push(Origin::path(&line.file).line(line.number).char_column(line.column).into());
        elements.push(Snippet::<Annotation>::source(text).annotations(annotations).into());
    }
    elements
}

/// Returns the lines of a quote's statement, and those up to a nearby first cause.
fn lines_to_show(quote: &Quote, first: &Quote) -> impl Iterator<Item = usize> + use<> {
    let (own, other) = (&quote.line, &first.line);
    let is_near = quote.reason == Reason::Cause
        && own.file == other.file
        && own.number.abs_diff(other.number) <= MAX_LINES_BETWEEN + 1;
    let reached = if is_near { other.number } else { own.number };
    reached.min(*own.statement.start())..=reached.max(*own.statement.end())
}

fn label_of(quote: &Quote, all: &[Quote]) -> String {
    let mut label = String::from(quote.reason.word());
    // The upper one of two lines in a function has named it already.
    let is_named = all
        .iter()
        .map(|other| &other.line)
        .any(|other| other.number < quote.line.number && other.has_function_of(&quote.line));
    let has_room = |function: &&String| function.len() + display_width(&quote.text) <= MAX_LABEL;
    if let Some(function) = quote.line.function.as_ref().filter(|_| !is_named).filter(has_room) {
        label += &format!(", in `{function}`");
    }
    if !quote.text.is_empty() {
        label += &format!(": {}", printable(&quote.text));
    }
    label
}

/// Removes the rows that contain nothing but this mark.
fn without_rows_of(mark: &str, text: &str) -> String {
    // `display_width` skips the codes of colors.
    let is_empty = |row: &str| {
        row.contains(mark) && display_width(&row.replace([' ', '\n'], "")) == mark.len()
    };
    text.split_inclusive('\n').filter(|row| !is_empty(row)).collect()
}

pub(super) fn printable(text: &str) -> String {
    printable_up_to(text, MAX_CHARACTERS).into_owned()
}

impl Section {
    /// Returns the heading, and the `count` most important rows in their order.
    fn lines(&self, count: usize, label: &str, width: usize) -> Vec<String> {
        let indent = " ".repeat(label.len());
        let mut lines = wrapped(&printable(&self.heading), width, [label, &indent]);
        let mut chosen = Vec::from_iter(self.rows.iter().enumerate());
        sorted::sort_by_key(&mut chosen, |(_, row)| row.rank);
        chosen.truncate(count);
        sorted::sort_by_key(&mut chosen, |(position, _)| *position);
        for (_, Row { margin, text, is_to_copy, .. }) in chosen {
            let first = format!("  {margin}");
            let others = " ".repeat(display_width(&first) + 2);
            let width = if *is_to_copy { usize::MAX } else { width };
            lines.extend(wrapped(&printable(text), width, [&first, &others]));
        }
        lines
    }
}

impl Label {
    pub(super) fn word(self) -> &'static str {
        match self {
            Label::Harm => "harm",
            Label::Yours => "yours",
            Label::Expected => "expected",
            Label::Step => "step",
            Label::Note => "note",
        }
    }
}

impl Reason {
    pub(super) fn word(self) -> &'static str {
        match self {
            Reason::Cause => "cause",
            Reason::Guess => "guess",
            Reason::Seen => "seen",
            Reason::Harm => "harm",
        }
    }
}

#[test]
fn a_headline_is_filled_only_for_a_terminal_and_to_its_width() {
    let file = Screen::new(20, None);
    assert_eq!(headline("the first and the second", false, file), "the first and the second");
    let terminal = Screen { wraps_at: Some(30), ..file };
    let line = format!("error: {}", headline("the first and the second", false, terminal));
    assert_eq!(line, format!("{:30}       the second", "error: the first and"));
}
