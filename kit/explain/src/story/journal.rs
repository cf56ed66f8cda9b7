//! The stories of the replicated state machine. Its tests have no clients. They submit numbers as
//! commands, and each server's state is the journal of the commands that it has applied.

use super::timeline::Timeline;
use super::{Row, Story};
use crate::sentence;
use course::{Cause, CauseId};
use starts::Start;
use trace::file::Trace;
use trace::{About, Event, Incarnation, JournalStep};

mod divergence;
mod starts;
mod submit;

struct Journals<'j, 't> {
    timeline: &'j Timeline<'t>,
    notes: Vec<Note<'t>>,
    starts: Vec<Start<'t>>,
}

#[derive(Clone, Copy)]
struct Note<'t> {
    event: &'t Event,
    server: Incarnation,
    step: JournalStep,
}

pub(super) fn is_in(trace: &Trace) -> bool {
    trace.about().any(|(_, about)| matches!(about, About::Journal { .. }))
}

pub(super) fn story<'t>(timeline: &Timeline<'t>, cause: &Cause) -> Option<Story<'t>> {
    // These stories also say what has not happened.
    if !viewer::gaps::is_whole(timeline.events) {
        return None;
    }
    let notes = timeline.events.iter().filter_map(Note::of).collect();
    let journals = Journals { timeline, notes, starts: starts::of(timeline) };
    match CauseId::from_id(&cause.id)? {
        CauseId::SubmitReturns => submit::waiting(&journals),
        CauseId::SubmitOwnAnswer => submit::with_foreign_answer(&journals, cause),
        CauseId::MinorityStalls => submit::answered_alone(&journals),
        CauseId::LeaderAnswers => submit::unanswered(&journals),
        CauseId::SameCommands | CauseId::CommandAppliedOnce | CauseId::AnsweredIsApplied => {
            divergence::first_conflict(&journals)
        }
        CauseId::EveryCommandApplied => {
            divergence::first_conflict(&journals).or_else(|| divergence::lagging(&journals))
        }
        _ => None,
    }
}

impl<'t> Note<'t> {
    fn of(event: &'t Event) -> Option<Note<'t>> {
        let About::Journal { server, step } = *event.what.about()? else {
            return None;
        };
        Some(Note { event, server, step })
    }

    fn applied_command(&self) -> Option<u64> {
        if let JournalStep::Applied { command, .. } = self.step { Some(command) } else { None }
    }

    /// Returns the new length of the journal, if this step changes the journal.
    fn length(&self) -> Option<usize> {
        match self.step {
            JournalStep::Applied { position: length, .. } | JournalStep::Restored { length } => {
                Some(length)
            }
            _ => None,
        }
    }
}

impl<'t> Journals<'_, 't> {
    fn starts_of(&self, command: u64) -> Vec<&Start<'t>> {
        self.starts.iter().filter(|start| start.command == command).collect()
    }

    /// Returns the steps that change a server's journal.
    fn changes(&self, server: Incarnation) -> Vec<&Note<'t>> {
        self.notes.iter().filter(|note| note.server == server && note.length().is_some()).collect()
    }

    fn row(&self, note: &Note<'t>) -> Row<'t> {
        let server = note.server.to_string();
        let text = match note.step {
            JournalStep::Submitted { command } | JournalStep::Saved { command } => {
                sentence!("submit-called", server, command)
            }
            JournalStep::Returned { command, answer: None } => {
                sentence!("submit-gives-up", server, command)
            }
            JournalStep::Returned { command, answer: Some(answer) } => {
                sentence!("submit-answers", server, command, answer)
            }
            JournalStep::Applied { command, position } => match self.starts_of(command)[..] {
                [&Start { index, term, .. }] => {
                    sentence!("journal-applies-entry", server, command, position, index, term)
                }
                _ => sentence!("journal-applies", server, command, position),
            },
            JournalStep::Snapshot { length } => sentence!("journal-snapshot", server, length),
            JournalStep::Restored { length } => sentence!("journal-restores", server, length),
        };
        Row { event: note.event, text }
    }
}
