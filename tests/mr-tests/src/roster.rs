//! What the runtime and the report must know about the jobs of a test. The report reads it when
//! the test's world has ended, so nothing here belongs to that world.

use crate::journal::{Act, Entry, Site, Who};
use crate::story::{self, Focus};
use course::{Note, NoteId, ToldStory};
use labrt::record::atomic::Flag;
use labrt::record::{Mutex, off_the_record};
use labrt::source::{Owner, owner_of};
use labrt::thread;
use labrt::world::{self, Failure, FailureKind, Processes};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A job with more entries has no story. A worker may poll the folder without a pause.
const MAX_ENTRIES: usize = 50_000;

#[derive(Default)]
pub struct Roster {
    /// The machines of all jobs, by their labels.
    members: Mutex<BTreeMap<String, Arc<Member>>>,
    /// The job of the first check that has failed.
    failed: Mutex<Option<(Arc<JobRecord>, Focus)>>,
    panics: Mutex<Vec<Note>>,
}

#[derive(Default)]
pub struct JobRecord {
    /// Only jobs that run side by side have a number.
    number: Option<usize>,
    pub has_had_fault: Flag,
    pub is_done: Flag,
    entries: Mutex<Vec<Entry>>,
}

/// One machine.
pub struct Member {
    pub job: Arc<JobRecord>,
    pub who: Who,
    /// The server of its threads, such as `W0` or `J7.W0`.
    pub label: String,
    /// Whether its threads wait at their next step.
    pub is_held: Flag,
    /// Whether it has crashed, panicked or returned.
    pub is_gone: Flag,
}

impl JobRecord {
    pub fn new(number: Option<usize>) -> Arc<JobRecord> {
        Arc::new(JobRecord { number, ..JobRecord::default() })
    }

    pub fn label(&self, who: Who) -> String {
        self.number.map_or(who.to_string(), |number| format!("J{number}.{who}"))
    }
}

impl Member {
    pub fn note(&self, act: Act) {
        self.note_with(act, |entry| entry);
    }

    /// Adds an act to the journal and the log. `complete` adds the details.
    pub(crate) fn note_with(&self, act: Act, complete: impl FnOnce(Entry) -> Entry) {
        off_the_record(|| {
            if world::failed() {
                return;
            }
            let entry = complete(Entry::now(self.who, act));
            if harness::log::logs_steps() {
                let write = || log::info!(target: entry.topic(), "{}", entry.deed());
                thread::for_server(&*self.label, write);
            }
            let mut entries = self.job.entries.lock();
            if entries.len() == MAX_ENTRIES {
                return;
            }
            // The worker never got this reply.
            if let Act::Loses { reply: Some(_), .. } = entry.act {
                let is_reply = |other: &Entry| {
                    other.thread == entry.thread && matches!(other.act, Act::Gets { .. })
                };
                if let Some(reply) = entries.iter().rposition(is_reply) {
                    entries.remove(reply);
                }
            }
            entries.push(entry);
        });
    }
}

impl Roster {
    pub fn add(&self, job: &Arc<JobRecord>, who: Who) -> Arc<Member> {
        let label = job.label(who);
        let member = Arc::new(Member {
            job: job.clone(),
            who,
            label: label.clone(),
            is_held: Flag::default(),
            is_gone: Flag::default(),
        });
        self.members.lock().insert(label, member.clone());
        member
    }

    pub(crate) fn set_failed(&self, job: &Arc<JobRecord>, focus: Focus) {
        self.failed.lock().get_or_insert((job.clone(), focus));
    }

    /// Adds the notes on panics. A failed test gets none, because they may be of other jobs.
    pub(crate) fn note_panics(&self) {
        let panics = self.panics.lock().clone();
        panics.into_iter().for_each(harness::note_once);
    }

    /// Adds to a job's journal the threads that the solution has started, and that have not ended.
    pub(crate) fn note_running_threads(&self, job: &Arc<JobRecord>) {
        off_the_record(|| {
            let mut counts: BTreeMap<(Arc<str>, Site), usize> = BTreeMap::new();
            for thread in world::server_thread_details() {
                let is_own = |site: &Site| owner_of(site.file().as_ref()) == Owner::User;
                if let Some(site) = thread.spawned_at.filter(is_own) {
                    *counts.entry((thread.server, site)).or_default() += 1;
                }
            }
            for ((label, site), threads) in counts {
                let member = self.member(&label).filter(|it| Arc::ptr_eq(&it.job, job));
                if let Some(member) = member.filter(|it| !it.is_gone.get()) {
                    let with_site = |entry| Entry { site: Some(site), ..entry };
                    member.note_with(Act::StillRuns { threads }, with_site);
                }
            }
        });
    }

    pub(crate) fn story_of(&self, failure: &Failure) -> Option<ToldStory> {
        let of_check = self.failed.lock().clone().filter(|_| failure.kind != FailureKind::Panic);
        let (job, focus) = of_check.or_else(|| {
            let member = self.member(failure.server.as_deref()?)?;
            Some((member.job.clone(), Focus::LastActOf(member.who)))
        })?;
        let mut members = Vec::from_iter(self.members.lock().values().cloned());
        members.retain(|member| Arc::ptr_eq(&member.job, &job));
        members.sort_by_key(|member| member.who);
        let entries = job.entries.lock();
        let entries = if entries.len() < MAX_ENTRIES { &entries[..] } else { &[] };
        let mut story = story::tell(entries, &focus);
        if let Some(number) = job.number {
            story.heading = format!("in job J{number}: {}", story.heading);
        }
        story.servers = members.iter().map(|member| member.label.clone()).collect();
        Some(story)
    }

    fn member(&self, label: &str) -> Option<Arc<Member>> {
        self.members.lock().get(label).cloned()
    }
}

impl Processes for Roster {
    fn may_panic(&self, server: &str) -> bool {
        let Some(member) = self.member(server) else { return false };
        member.job.is_done.get() || member.who != Who::Coordinator && member.job.has_had_fault.get()
    }

    fn on_panic(&self, server: &str, message: String, place: Option<String>) {
        let Some(member) = self.member(server) else { return };
        if member.is_gone.swap(true) {
            return;
        }
        let message = message.lines().next().unwrap_or_default();
        let message = format!("{message}, at {}", place.as_deref().unwrap_or("an unknown line"));
        let text = format!("a panic counted as a crash: {message}");
        self.panics.lock().push(Note::new(NoteId::PanicAsCrash, text).at(place));
        member.note(Act::Panics { message });
    }

    fn is_suspect(&self, server: &str) -> bool {
        let Some(member) = self.member(server) else { return false };
        let is_stuck = match &*self.failed.lock() {
            Some((job, Focus::NoEnd(_))) => Arc::ptr_eq(job, &member.job),
            Some(_) => false,
            None => true,
        };
        is_stuck && !member.is_held.get()
    }
}
