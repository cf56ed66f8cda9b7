//! The record of a run's scheduling choices, so that another run can follow them.
//!
//! A choice is recorded only if it differs from the *plain order*: a thread runs until it waits,
//! then the thread that has been runnable the longest runs, and waiting threads are woken first
//! come, first served. So a record lists everything that is special about a schedule, and a record
//! with fewer choices describes a simpler one. Each choice names the thread that made it and says
//! how far that thread had got. So if one choice is left out, the others still happen at the same
//! places.

use std::fmt;
use std::panic::Location;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

/// The choices of a run, in the order in which they were made.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Choices {
    /// The threads that the choices refer to.
    pub(super) threads: Arc<Vec<RecordedThread>>,
    pub(super) list: Vec<Choice>,
}

/// A thread, identified by its place in the tree of spawns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct RecordedThread {
    pub(super) identity: u64,
    pub(super) name: String,
}

/// One choice. Two choices are equal if they decide the same thing; their times and source lines
/// are only for display.
#[derive(Debug, Clone, Copy)]
pub(super) struct Choice {
    /// The thread that reached the point of the choice.
    pub(super) thread: u32,
    pub(super) place: ThreadProgress,
    pub(super) kind: ChoiceKind,
    /// The index of the chosen thread or operation, or the lateness in nanoseconds.
    pub(super) value: u64,
    pub(super) elapsed_nanos: u64,
    pub(super) site: Option<&'static Location<'static>>,
}

/// How far a thread has got: the scheduling points that it has passed, and the choices made since
/// the last one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ThreadProgress {
    pub(super) point: u32,
    pub(super) choice_number: u32,
}

/// What a choice decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ChoiceKind {
    /// Which thread interrupts this one at a scheduling point.
    Interrupts,
    /// Which thread runs next when this one waits or has ended.
    Next,
    /// Which of several waiting threads this one wakes.
    Wakes,
    /// Which of several ready operations the thread takes.
    Takes,
    /// How late the thread is.
    Late,
}

impl ChoiceKind {
    const ALL: [(ChoiceKind, &str); 5] = [
        (ChoiceKind::Interrupts, "interrupts"),
        (ChoiceKind::Next, "next"),
        (ChoiceKind::Wakes, "wakes"),
        (ChoiceKind::Takes, "takes"),
        (ChoiceKind::Late, "late"),
    ];

    fn keyword(self) -> &'static str {
        ChoiceKind::ALL.into_iter().find(|(kind, _)| *kind == self).map_or("", |(_, word)| word)
    }

    /// Whether the choice's value is a thread.
    pub(super) fn has_thread_value(self) -> bool {
        matches!(self, ChoiceKind::Interrupts | ChoiceKind::Next | ChoiceKind::Wakes)
    }
}

impl PartialEq for Choice {
    fn eq(&self, other: &Choice) -> bool {
        let known = |it: &Choice| (it.thread, it.place, it.kind, it.value);
        known(self) == known(other)
    }
}

impl Eq for Choice {}

impl Choices {
    /// The number of choices.
    #[must_use]
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Is the record empty, because the whole run followed the plain order?
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// How often a thread was interrupted although it could have gone on.
    #[must_use]
    pub fn preemptions(&self) -> usize {
        self.list.iter().filter(|choice| choice.is_preemption()).count()
    }

    /// How often a thread was late.
    #[must_use]
    pub fn late(&self) -> usize {
        self.list.iter().filter(|choice| choice.kind == ChoiceKind::Late).count()
    }

    /// The indexes of the choices that interrupt a thread or make it late.
    #[doc(hidden)]
    pub fn all_pauses(&self) -> impl Iterator<Item = usize> {
        (0..self.len()).filter(|index| self.list[*index].is_pause())
    }

    /// Whether the choice with this index keeps the thread with this identity from going on.
    pub(crate) fn pauses(&self, index: usize, identity: u64) -> bool {
        self.list.get(index).is_some_and(|choice| {
            self.threads[choice.thread as usize].identity == identity && choice.is_pause()
        })
    }

    /// Only the choices whose index `keep` accepts.
    #[must_use]
    pub fn retain(&self, mut keep: impl FnMut(usize) -> bool) -> Choices {
        let kept = self.list.iter().enumerate().filter(|(number, _)| keep(*number));
        Choices { threads: self.threads.clone(), list: kept.map(|(_, choice)| *choice).collect() }
    }

    /// The choices without those that let a thread go on although it might have been interrupted.
    /// Those are recorded because the run's hash covers them, but they do not change what happens.
    #[must_use]
    pub fn without_idle(&self) -> Choices {
        self.retain(|number| {
            let choice = &self.list[number];
            choice.kind != ChoiceKind::Interrupts || choice.is_preemption()
        })
    }

    /// The time of the last choice, if the run was recorded in this process.
    #[must_use]
    pub fn last_at(&self) -> Option<Duration> {
        self.list.last().map(|choice| Duration::from_nanos(choice.elapsed_nanos))
    }

    /// Describes each choice in words, with its time and source line if it was recorded in this
    /// process.
    pub fn in_words(&self) -> impl Iterator<Item = String> {
        self.list.iter().map(|choice| self.describe_choice(choice))
    }

    fn describe_choice(&self, choice: &Choice) -> String {
        let thread = self.name(choice.thread);
        let site = choice.site.map(|site| format!(" at {}", crate::wait::file_line(site)));
        let (site, value) = (site.unwrap_or_default(), choice.value);
        let other = match choice.kind.has_thread_value() {
            true if self.name(value as u32) == thread => format!("another {thread}"),
            true => self.name(value as u32).to_owned(),
            false => String::new(),
        };
        let what = match choice.kind {
            ChoiceKind::Interrupts => format!("{thread} is interrupted{site}: {other} runs"),
            ChoiceKind::Next => format!("{thread} stops{site}: {other} runs next"),
            ChoiceKind::Wakes => format!("{thread} wakes {other}{site}"),
            ChoiceKind::Takes => format!("{thread} takes ready operation {value}{site}"),
            ChoiceKind::Late => format!("{thread} is late by {:.3} ms{site}", value as f64 / 1e6),
        };
        format!("{:.6} s  {what}", choice.elapsed_nanos as f64 / 1e9)
    }

    pub(super) fn name(&self, thread: u32) -> &str {
        self.threads.get(thread as usize).map_or("?", |named| &named.name)
    }
}

impl Choice {
    fn is_pause(&self) -> bool {
        self.kind == ChoiceKind::Late || self.is_preemption()
    }

    fn is_preemption(&self) -> bool {
        self.kind == ChoiceKind::Interrupts && self.value != u64::from(self.thread)
    }
}

/// A line for each thread, then one for each choice: `interrupts 3 812.0 7`.
impl fmt::Display for Choices {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for RecordedThread { identity, name } in self.threads.iter() {
            writeln!(f, "thread {identity:016x} {name}")?;
        }
        for Choice {
            thread,
            place: ThreadProgress { point, choice_number: turn },
            kind,
            value,
            ..
        } in &self.list
        {
            writeln!(f, "{} {thread} {point}.{turn} {value}", kind.keyword())?;
        }
        Ok(())
    }
}

impl FromStr for Choices {
    /// A message with the invalid line and its number.
    type Err = String;

    fn from_str(text: &str) -> Result<Choices, String> {
        let mut choices = Choices::default();
        for (number, line) in (1..).zip(text.lines()) {
            if choices.parse_line(line).is_none() {
                let shown: String = line.chars().take(60).collect();
                return Err(format!("cannot read line {number} of the choices: {shown:?}"));
            }
        }
        Ok(choices)
    }
}

impl Choices {
    fn parse_line(&mut self, line: &str) -> Option<()> {
        let (word, rest) = line.split_once(' ')?;
        if word == "thread" {
            let (identity, name) = rest.split_once(' ')?;
            let identity = u64::from_str_radix(identity, 16).ok()?;
            Arc::make_mut(&mut self.threads)
                .push(RecordedThread { identity, name: name.to_owned() });
            return Some(());
        }
        let (kind, _) = ChoiceKind::ALL.into_iter().find(|(_, its)| *its == word)?;
        let mut words = rest.split(' ');
        let thread: u32 = words.next()?.parse().ok()?;
        let (point, turn) = words.next()?.split_once('.')?;
        let place =
            ThreadProgress { point: point.parse().ok()?, choice_number: turn.parse().ok()? };
        let value: u64 = words.next()?.parse().ok()?;
        let known = |thread: u64| thread < self.threads.len() as u64;
        let is_whole = words.next().is_none() && known(thread.into());
        if !is_whole || kind.has_thread_value() && !known(value) {
            return None;
        }
        self.list.push(Choice { thread, place, kind, value, elapsed_nanos: 0, site: None });
        Some(())
    }
}

#[cfg(test)]
mod tests;
